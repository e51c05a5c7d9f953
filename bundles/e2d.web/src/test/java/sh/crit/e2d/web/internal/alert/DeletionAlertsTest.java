package sh.crit.e2d.web.internal.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.web.internal.FakeSources;

class DeletionAlertsTest implements Receiver {
  @TempDir Path dir;
  private final NodeStatusView status = new FakeSources().nodeStatus();
  private final List<Alert> received = new ArrayList<>();
  private final List<MassDeletionView> deletions = new ArrayList<>();
  private Instant now = Instant.EPOCH;
  private String problem = "";
  private boolean proven = true;
  private SentAlerts sent;
  private Alerter alerter;
  private DeletionAlerts alerts;

  @Override
  public String key() {
    return "inbox";
  }

  @Override
  public boolean needsRepetition() {
    return true;
  }

  @Override
  public String deliver(Alert alert, Optional<Alert> ended) {
    if (problem.isEmpty()) {
      received.add(alert);
    }
    return problem;
  }

  @BeforeEach
  void start() {
    LongSupplier nanos = () -> Duration.between(Instant.EPOCH, now).toNanos();
    sent = new SentAlerts(dir.resolve("alerts.json"), Runnable::run);
    alerter = new Alerter(List.of(this), Duration.ofMinutes(1), sent, Runnable::run, nanos);
    alerts = new DeletionAlerts(alerter, sent, nanos);
  }

  private void pass(int seconds, int place) {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      alerter.sendDue(List.of(), place == 0, proven);
      alerts.sendDue(deletions, status, place, proven, now);
    }
  }

  private void delete(long before, int keys) {
    deletions.add(0, FakeSources.deletion(before, keys, now, true));
  }

  private void hear(String cause) {
    sent.hear(
        sent.next(
            new Alert(Alert.DELETION, "degraded", cause, "", "", "", now.toString(), "c1", "n3")));
  }

  private void assertSent(long... revisions) {
    assertEquals(
        Arrays.stream(revisions).mapToObj(each -> "mass-deletion " + each).toList(),
        received.stream().map(Alert::cause).toList());
  }

  @Test
  void eachDeletionIsSentOnceAlsoAcrossARestart() throws IOException {
    delete(7, 100);
    pass(200, 0);
    start();
    pass(200, 0);
    delete(107, 100);
    pass(5, 0);

    assertSent(107, 207);
    assertEquals("e2d undelete --namespace shop --at 7", received.get(0).command());
    assertFalse(Files.readString(dir.resolve("alerts.json")).contains("shop"));
    assertFalse(alerts.isPending());
  }

  @Test
  void aLongDeletionIsSentAfterAMinuteAndNotAgainAtItsEnd() {
    deletions.add(FakeSources.deletion(7, 100, now, false));
    pass(60, 0);
    assertSent();
    pass(5, 0);
    deletions.set(0, FakeSources.deletion(7, 900, Instant.EPOCH, true));
    pass(200, 0);
    assertSent(107);
  }

  @Test
  void deletionsAtTheSameTimeShareAnAlert() {
    delete(7, 500);
    delete(600, 100);
    pass(100, 0);
    assertSent(700);
    assertTrue(received.get(0).summary().matches("500 keys .* largest of 2 .*"));
  }

  @Test
  void aNodeStepsInOnlyIfNoOtherHasSent() {
    delete(7, 100);
    pass(40, 1);
    hear("mass-deletion 105");
    pass(100, 0);
    assertSent();
    delete(200, 100);
    pass(50, 1);
    assertSent(300);
  }

  @Test
  void onPlainGossipALaterLeaderDoesNotRepeatIt() {
    proven = false;
    delete(7, 100);
    pass(50, 2);
    pass(100, 0);
    assertSent();
  }

  @Test
  void aReceiverThatFailedGetsWhatNoOtherNodeHasBroughtIt() {
    problem = "status 500";
    delete(7, 100);
    pass(10, 0);
    hear("mass-deletion 107");
    delete(200, 100);
    pass(10, 0);
    delete(400, 100);
    pass(10, 0);
    problem = "";
    pass(100, 0);
    assertSent(300, 500);
    assertFalse(alerts.isPending());
  }

  @Test
  void oldDeletionsAreNoNewsAndOldAlertsDoNotCoverANewCluster() {
    delete(9000, 100);
    hear("mass-deletion 5000");
    now = now.plus(Duration.ofHours(1));
    delete(7, 100);
    pass(10, 0);
    assertSent(107);
  }
}
