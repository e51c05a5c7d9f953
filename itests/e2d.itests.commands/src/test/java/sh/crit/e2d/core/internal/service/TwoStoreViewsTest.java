package sh.crit.e2d.core.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.core.internal.command.StatusText;
import sh.crit.e2d.core.internal.service.SharedFacts.OfNode;
import sh.crit.e2d.core.internal.service.SharedFacts.Received;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.StoreStatus;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.shell.internal.FakeSnapshots;
import sh.crit.e2d.shell.internal.SampleViews;
import sh.crit.e2d.shell.internal.command.Json;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.web.internal.alert.Alert;
import sh.crit.e2d.web.internal.monitor.PageViews;

/** What a node knows of two stores, from the backup service to each view. */
class TwoStoreViewsTest {
  private static final String NEAR = "s3://bucket/etcd";
  private static final String FAR = "far://c?token=secret";
  private static final long BACKED_UP = FakeSnapshots.SEALED.revision();

  private final FakeSnapshots near = new FakeSnapshots();
  private final FakeSnapshots far = new FakeSnapshots().at(FAR, "");
  private final BackupReport report = report(near);
  private long nanos;

  TwoStoreViewsTest() {
    near.secondary = Optional.of(far);
  }

  private BackupReport report(Snapshots service) {
    return new BackupReport(
        () -> true, () -> Optional.of(service), () -> nanos, InstantSource.system());
  }

  /** A write every ten seconds for a minute. Only the first store keeps up, one write behind. */
  private void write(BackupReport seeing) {
    for (int i = 0; i <= 6; i++) {
      nanos = Duration.ofSeconds(10L * i).toNanos();
      long cluster = Long.parseUnsignedLong(FakeSnapshots.SEALED.clusterId(), 16);
      seeing.saw(new ClusterReading(cluster, List.of(), 1, 1, BACKED_UP + i, ""), List.of(), nanos);
    }
    near.changesRevision = BACKED_UP + 5;
  }

  private static NodeStatusView status(BackupReport of) {
    return of.addTo(SampleViews.running());
  }

  private static JsonObject json(NodeStatusView status) {
    return JsonParser.parseString(Json.of(status)).getAsJsonObject();
  }

  private static List<String> stores(NodeStatusView status) {
    return json(status).getAsJsonArray("stores").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .map(its ->
            its.get("name").getAsString()
                + " "
                + its.get("backups").getAsString()
                + " "
                + its.get("rpoSeconds"))
        .toList();
  }

  @Test
  void everyViewNamesTheFailingStoreAndKeepsTheRpoOfTheOther() {
    write(report);
    far.at(FAR, "it is full");

    NodeStatusView status = status(report);

    assertEquals(List.of(NEAR + " ok 10", "far://c failing 60"), stores(status));
    assertEquals(10, json(status).get("rpoSeconds").getAsInt());
    assertEquals("ok", json(status).get("backups").getAsString());
    String text = StatusText.of(status, store -> "", any -> false, TextLayout.PLAIN);
    assertTrue(
        text.startsWith("condition      Degraded\ncause          far://c: backups are failing\n"),
        text);
    assertTrue(text.contains("backed up in only one of the two stores"), text);
    assertTrue(
        text.matches(
            "(?s).*\nstore +" + NEAR + "\n.*revision 4721\nRPO +10 s.*\nstore +far://c\n.*"),
        text);
    Alert alert = PageViews.headline(status);
    assertEquals("backup-failing far://c", alert.cause());
    assertEquals("Degraded: far://c: backups are failing (it is full).", alert.summary());
    List<HealthChecksView.Check> checks = report.health(status);
    assertTrue(checks.getFirst().passed());
    assertEquals(
        new HealthChecksView.Check("secondary-backup", false, "far://c: it is full"),
        checks.getLast());
    assertFalse((Json.of(status) + text + alert + checks).contains("secret"));
  }

  @Test
  void aSecondFailureIsANewAlertWithItsOwnError() {
    far.at(FAR, "it is full");
    near.at(NEAR, "it hangs");

    Alert alert = PageViews.headline(status(report));

    assertEquals("backup-failing " + NEAR + "; backup-failing far://c", alert.cause());
    assertEquals(
        "Degraded: "
            + NEAR
            + ": backups are failing (it hangs); far://c: backups are failing (it is full).",
        alert.summary());
    assertTrue(alert.help().contains("at risk if all members are lost"), alert.help());
  }

  @Test
  void aWarningCountsForItsStoreOrElseForBoth() {
    write(report);
    NodeStatusView warned =
        SampleViews.running()
            .only(
                new StoreStatus(
                    "",
                    Optional.empty(),
                    NodeStatusView.BackupHealth.OK,
                    Optional.empty(),
                    Optional.empty(),
                    List.of(WarningCode.BACKUP_FAILED.of("it is full")),
                    List.of()));
    assertEquals(List.of(NEAR + " failing 10", "far://c failing 60"), stores(report.addTo(warned)));

    far.at(FAR, "it is full");
    assertEquals(List.of(NEAR + " ok 10", "far://c failing 60"), stores(report.addTo(warned)));
  }

  private BackupReport followerThatHears(String facts) {
    FakeSnapshots own = new FakeSnapshots();
    own.secondary = Optional.of(new FakeSnapshots().at(FAR, ""));
    BackupReport follower = report(own);
    write(follower);
    follower.heard(
        Map.of("beta", new Received(Gsons.COMPACT.fromJson(facts, OfNode.class), nanos)), "beta");
    return follower;
  }

  @Test
  void aFollowerLearnsOfEachStoreFromTheLeader() {
    write(report);
    far.at(FAR, "it is full").changesRevision = BACKED_UP + 2;

    BackupReport follower = followerThatHears(report.ownFacts(SampleViews.running()).json());

    assertEquals(List.of(NEAR + " ok 10", "far://c failing 40"), stores(status(follower)));
    assertEquals("backup-failing far://c", PageViews.headline(status(follower)).cause());
    assertTrue(follower.notices().getFirst().message().startsWith("far://c: the leader's node"));
    String text = StatusText.of(status(follower), store -> "", any -> false, TextLayout.PLAIN);
    assertTrue(text.contains("beta reports backup-failing in far://c;"), text);
    assertEquals(List.of(), follower.ownFacts(SampleViews.running()).secondary().causes());
  }

  @Test
  void aNodeWithOneStoreSaysNothingOfASecond() {
    write(report);
    near.secondary = Optional.empty();

    String facts = report.ownFacts(SampleViews.running()).json();

    assertFalse(facts.contains("secondary"), facts);
    assertFalse(json(status(report)).has("stores"));
    assertEquals(
        List.of(NEAR + " ok 10", "far://c ok 60"), stores(status(followerThatHears(facts))));
  }
}
