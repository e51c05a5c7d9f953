package sh.crit.e2d.core.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.node.EffectiveConfiguration;
import sh.crit.e2d.internal.node.HealthChecksView;

/** The manual lists all health checks, in their order. */
class ChecksPageTest {
  private static final Pattern CHECK = Pattern.compile("(?m)^\\| `([a-z-]+)` \\|");

  @Test
  void manualNamesEveryCheck() throws IOException {
    OperationBench bench = new OperationBench();
    bench.backupUrl = "file:///b";
    bench.certificates =
        List.of(
            new CertificateView("ca", "/ca.crt", "CN=ca", "2030-01-01T00:00:00Z", "", "", true));
    bench.warnings = List.of(EffectiveConfiguration.UNSAVED + "snapshot.file");
    String page = Files.readString(Path.of("../../docs/reference/metrics.md"));

    String checks = page.substring(page.indexOf("\n## Checks"), page.indexOf("\n## Metrics"));
    assertEquals(
        bench.service().healthChecks().checks().stream().map(HealthChecksView.Check::name).toList(),
        CHECK.matcher(checks).results().map(row -> row.group(1)).toList());
  }
}
