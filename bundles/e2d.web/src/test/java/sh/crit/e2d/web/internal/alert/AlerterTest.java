package sh.crit.e2d.web.internal.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AlerterTest {
  @TempDir Path dir;
  private final Inbox webhook = new Inbox("webhook");
  private final Inbox command = new Inbox("command");
  private long nanos;
  private boolean proven = true;
  private SentAlerts sent;
  private Alerter alerter;

  private static final class Inbox implements Receiver {
    final String key;
    final List<String> taken = new ArrayList<>();
    String problem = "";
    boolean forgets;

    Inbox(String key) {
      this.key = key;
    }

    @Override
    public String key() {
      return key;
    }

    @Override
    public String deliver(Alert alert, Optional<Alert> ended) {
      if (problem.isEmpty()) {
        taken.add(alert.cause() + ended.map(previous -> " ends " + previous.cause()).orElse(""));
      }
      return problem;
    }

    @Override
    public boolean needsRepetition() {
      return forgets;
    }
  }

  @BeforeEach
  void start() {
    sent = new SentAlerts(dir.resolve("alerts.json"), Runnable::run);
    alerter =
        new Alerter(
            List.of(webhook, command), Duration.ofMinutes(1), sent, Runnable::run, () -> nanos);
  }

  static Alert alert(String cause, String summary) {
    return new Alert(
        Alert.CLUSTER,
        cause.equals("fine") ? "fine" : "degraded",
        cause,
        summary,
        "Help.",
        "e2d plan",
        "2026-01-01T00:00:00Z",
        "c1",
        "n1");
  }

  private void pass(int seconds, String cause, boolean sender) {
    for (int i = 0; i < seconds; i++) {
      nanos += 1_000_000_000L;
      alerter.sendDue(List.of(alert(cause, "second " + i)), sender, proven);
    }
  }

  @Test
  void aChangeIsSentOnceWhenItHasLastedAMinute() {
    pass(100, "fine", true);
    pass(59, "lost", true);
    pass(1, "fine", true);
    pass(60, "lost", true);
    assertEquals(List.of(), webhook.taken);

    pass(1, "lost", true);
    assertEquals(List.of("lost"), webhook.taken);
    pass(500, "lost", true);
    pass(500, "fine", true);

    assertEquals(List.of("lost", "fine ends lost"), webhook.taken);
    assertEquals(webhook.taken, command.taken);
  }

  @Test
  void troubleThatKeepsChangingIsSentToo() {
    pass(40, "election", true);
    pass(40, "lost", true);

    assertEquals(List.of("lost"), webhook.taken);
  }

  @Test
  void afterAnAlertAnotherCauseHasToLastByItself() {
    pass(100, "lost", true);
    pass(50, "fine", true);
    pass(20, "silent", true);
    pass(50, "fine", true);

    assertEquals(List.of("lost"), command.taken);
  }

  @Test
  void aNewSenderRenewsForAlertmanagerAlone() {
    webhook.forgets = true;
    sent.hear(new SentAlert(1, alert("lost", "by another node")));

    pass(30, "lost", true);

    assertEquals(List.of("lost"), webhook.taken);
    assertEquals(List.of(), command.taken);
  }

  @Test
  void aPreviousSenderFinishesWhatAReceiverDidNotTake() {
    webhook.problem = "down";
    pass(70, "lost", true);
    webhook.problem = "";

    pass(100, "lost", false);

    assertEquals(List.of("lost"), webhook.taken);
  }

  @Test
  void aRestartRepeatsNothing() {
    pass(100, "lost", true);
    start();
    pass(100, "lost", true);
    pass(100, "fine", true);

    assertEquals(List.of("lost", "fine ends lost"), webhook.taken);
  }

  @Test
  void aNewLeaderHearsWhatWasSentAndResolvesIt() {
    pass(100, "lost", false);
    pass(1, "lost", true);
    sent.hear(new SentAlert(7, alert("lost", "by another node")));
    sent.hear(new SentAlert(6, alert("fine", "by a node that was away")));
    pass(100, "lost", true);
    assertEquals(List.of(), webhook.taken);

    pass(100, "fine", true);

    assertEquals(List.of("fine ends lost"), webhook.taken);
  }

  @Test
  void aReceiverThatFailsIsTriedAgainWithoutTheOthers() {
    webhook.problem = "status 500";
    pass(200, "lost", true);
    assertEquals(
        List.of("webhook did not accept the last alert: status 500; test it with e2d test-alert"),
        alerter.warnings());

    webhook.problem = "";
    pass(200, "lost", true);

    assertEquals(List.of("lost"), webhook.taken);
    assertEquals(List.of("lost"), command.taken);
    assertEquals(List.of(), alerter.warnings());
  }

  @Test
  void aReceiverThatMissedTheEndOfAnAlertGetsItWithTheNext() {
    pass(100, "lost", true);
    webhook.problem = "down";
    pass(100, "fine", true);
    webhook.problem = "";
    pass(100, "fine", true);

    assertEquals(List.of("lost", "fine ends lost"), webhook.taken);
  }

  @Test
  void whatNobodyTookIsNotSent() {
    webhook.problem = "down";
    command.problem = "down";
    pass(200, "lost", true);
    assertEquals(List.of(), sent.all());

    command.problem = "";
    pass(31, "lost", true);

    assertEquals(List.of("lost"), command.taken);
  }

  @Test
  void alertmanagerGetsAFiringAlertEveryMinute() {
    webhook.forgets = true;
    pass(181, "lost", true);
    pass(59, "fine", true);
    pass(300, "fine", true);

    assertEquals(List.of("lost", "lost", "lost", "lost", "fine ends lost"), webhook.taken);
  }

  @Test
  void noNumberOfAPeerOrOfTheFileEndsLaterAlerts() throws IOException {
    SentAlert huge = new SentAlert(Long.MAX_VALUE, alert("fine", "by a broken node"));
    Files.writeString(dir.resolve("alerts.json"), new Gson().toJson(List.of(huge)));
    start();
    for (String cause : List.of("lost", "fine", "silent")) {
      sent.hear(huge);
      sent.hear(new SentAlert(1L << 40, huge.alert()));
      pass(200, cause, true);
    }

    assertEquals(List.of("lost", "fine ends lost", "silent"), command.taken);
  }

  @Test
  void onPlainGossipAPeerThatClaimsTheTurnDelaysAnAlertByTenMinutes() {
    proven = false;
    pass(660, "lost", false);
    assertEquals(List.of(), command.taken);

    pass(1, "lost", false);
    assertEquals(List.of("lost"), command.taken);

    pass(61, "fine", false);
    assertEquals(List.of("lost", "fine ends lost"), command.taken);
  }

  @Test
  void aProvenSenderIsNeverOverruled() {
    pass(2000, "lost", false);

    assertEquals(List.of(), command.taken);
  }

  @Test
  void aDeputySendsOnlyWhatAnUnhealthySenderHasNotSentInTime() {
    alerter.deputize(true);
    pass(90, "sick", false);
    sent.hear(new SentAlert(1, alert("sick", "by the sick node")));
    pass(100, "sick", false);
    assertEquals(List.of(), command.taken);
    pass(500, "worse", false);
    assertEquals(List.of("worse ends sick"), command.taken);
  }

  @Test
  void anEventIsSentAtOnceAndReachesEachReceiverOnce() {
    Alert event = new Alert(Alert.HEALING, "degraded", "data-differs n1", "", "", "", "", "", "n1");
    webhook.problem = "is down";
    alerter.announce(event);
    assertEquals(List.of("data-differs n1"), command.taken);
    pass(100, "fine", false);
    alerter.announce(event);
    webhook.problem = "";
    pass(700, "fine", false);
    assertEquals(List.of("data-differs n1"), command.taken);
    assertEquals(command.taken, webhook.taken);
    alerter.announce(event);
    assertEquals(2, command.taken.size());
  }
}
