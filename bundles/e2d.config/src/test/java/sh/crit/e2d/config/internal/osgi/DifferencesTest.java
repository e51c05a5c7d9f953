package sh.crit.e2d.config.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.config.Loading;
import sh.crit.e2d.config.internal.model.SharedSettings;

/** Nodes warn of a lasting difference, and not of a rolling change. */
class DifferencesTest {
  private static final long LATER = Differences.ROLLING_CHANGE.toNanos();

  private final Differences differences = new Differences();

  private List<String> warnings(String own, String other, long nanos) {
    String told = Differences.text(SharedSettings.of(Loading.valid(other)));
    assertFalse(told.contains("bucket"), told);
    return differences.warnings(
        SharedSettings.of(Loading.valid(own)),
        Map.of("n2", told + "\nof.a.later.version=1"),
        nanos);
  }

  @Test
  void warnsOnlyOnceARollingChangeWouldBeOver() {
    String one = "snapshot: {file: s3://bucket/one}";
    String two = "snapshot: {file: s3://bucket/two}";

    assertEquals(List.of(), warnings(one, two, 0));
    assertEquals(List.of(), warnings(two, two, LATER));
    assertEquals(List.of(), warnings(one, two, 2 * LATER));
    List<String> lines = warnings(one, two, 3 * LATER);

    assertEquals(1, lines.size());
    assertTrue(
        lines.get(0).startsWith("snapshot.file differs between this node and n2,"), lines.get(0));
  }

  @Test
  void eachNodeMayHaveItsOwnDirectory() {
    warnings("snapshot: {file: /a/e}", "snapshot: {file: /b/e}", 0);

    assertEquals(List.of(), warnings("snapshot: {file: /a/e}", "snapshot: {file: /b/e}", LATER));
  }

  @Test
  void theSecondStoreIsComparedOnlyWithNodesThatReportIt() {
    String one = "{apiVersion: e2d.crit.sh/v1beta1, snapshot: {file: s3://bucket/one}}";
    String both = one.replace("}}", ", secondary: s3://bucket/two}}");
    warnings(one, both, 0);
    assertTrue(warnings(one, both, LATER).get(0).startsWith("snapshot.secondary differs"));

    Map<String, String> own = SharedSettings.of(Loading.valid(both));
    String older = Differences.text(own).replaceFirst("snapshot.secondary=.*", "");
    assertEquals(List.of(), differences.warnings(own, Map.of("n2", older), 2 * LATER));
  }
}
