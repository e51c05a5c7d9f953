package sh.crit.e2d.web.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.core.internal.command.HealthCommand;
import sh.crit.e2d.core.internal.command.StatusText;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.health.ClusterCondition;
import sh.crit.e2d.internal.health.Judgement;
import sh.crit.e2d.internal.health.Risk;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.health.Writes;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.node.StoreStatus;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.shell.internal.command.Json;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.web.internal.alert.Alert;
import sh.crit.e2d.web.internal.monitor.PageViews;

/** Draws the facts of a node, and compares what each view makes of them. */
class AllViewsTest {
  private static final Set<WarningCode> ALARMS =
      Set.of(WarningCode.ALARM_NOSPACE, WarningCode.ALARM_CORRUPT, WarningCode.FENCED);

  private final Random random = new Random(110);

  @Test
  void allViewsAgreeAndNoneIsHealthyBesideARisk() throws IOException {
    Set<Risk> risks = EnumSet.noneOf(Risk.class);
    Set<Writes> writes = EnumSet.of(Writes.READ_FAILED);
    for (int i = 0; i < 4400; i++) {
      NodeStatusView status = i < 4000 ? draw() : withTwoStores(draw());
      Judgement judgement = Triage.judge(status);
      risks.add(judgement.risk());
      writes.add(judgement.writes());
      String text = StatusText.of(status, store -> "", any -> false, TextLayout.PLAIN);
      Assessment json = assessment(status);
      Alert page = PageViews.headline(status);
      List<String> metrics = metrics(judgement);
      String facts = text + "\n" + page + "\n" + status;

      assertTrue(text.startsWith("condition      " + json.condition() + "\n"), facts);
      assertTrue(Stream.of(json.writes(), json.data(), json.rpo()).allMatch(text::contains), facts);
      assertTrue(page.summary().startsWith(json.condition() + ": "), facts);
      assertTrue(page.cause().startsWith(json.cause()), facts);
      assertTrue(
          metrics.contains("e2d_condition{condition=\"" + ClusterCondition.of(json) + "\"} 1.0"),
          facts);
      boolean healthy = json.condition().equals("Healthy");
      boolean fine = page.level().equals(Alert.FINE);
      assertEquals(json.cause().isEmpty(), fine, facts);
      assertTrue(json.condition().equals("Read-only") || healthy == fine, facts);
      assertEquals(healthy, health(json).startsWith("healthy"), facts);

      boolean doubted = json.data().matches(".*(at risk|unknown|fewer|lacks|lost|failing).*");
      assertFalse(fine && (doubted || metrics.contains("e2d_data_at_risk 1.0")), facts);
      Judgement first = judgement.stores().getOrDefault("a", judgement);
      boolean complete = first.assessment().rpo().contains("all writes are backed up");
      assertEquals(complete, Json.of(status).contains("\n  \"rpoSeconds\": 0,"), facts);
      assertEquals(complete, metrics.contains("e2d_backup_rpo_seconds 0.0"), facts);
      NodeStatusView its = status.only("a");
      assertFalse(
          complete && (its.backups() != BackupHealth.OK || its.has("backup-failed")), facts);
    }
    assertEquals(EnumSet.allOf(Risk.class), risks);
    assertEquals(EnumSet.allOf(Writes.class), writes);
  }

  private NodeStatusView withTwoStores(NodeStatusView status) {
    return status.withStores(List.of(store("a", status, status), store("b", draw(), status)));
  }

  private static StoreStatus store(String name, NodeStatusView like, NodeStatusView node) {
    return new StoreStatus(
        name,
        like.lastSnapshot(),
        like.backups() == BackupHealth.NOT_CONFIGURED ? BackupHealth.OK : like.backups(),
        like.rpoSeconds(),
        node.companion(),
        like.codedWarnings().stream().filter(Cause::concernsStore).toList(),
        like.reports().stream().filter(each -> Cause.concernsStore(each.cause())).toList());
  }

  private static Assessment assessment(NodeStatusView status) {
    return ViewJson.read(
        JsonParser.parseString(Json.of(status)).getAsJsonObject().get("assessment").toString(),
        Assessment.class);
  }

  private static String health(Assessment assessment) {
    return HealthCommand.text(
        new HealthChecksView(true, List.of(), "", assessment, List.of()), TextLayout.PLAIN);
  }

  private static List<String> metrics(Judgement judgement) throws IOException {
    MetricsText metrics = new MetricsText();
    Metrics.judgement(metrics, judgement);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(out, metrics.all());
    return out.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private NodeStatusView draw() {
    int size = rarely() ? 1 : 3;
    List<WarningCode> codes = few(List.of(WarningCode.values()));
    List<Notice> warnings = codes.stream().map(code -> code.of("about " + code)).toList();
    List<Notice> waits =
        few(List.of(WaitingState.values())).stream()
            .map(wait -> new Notice(wait.code(), "something"))
            .toList();
    boolean quorum = random.nextInt(3) > 0;
    boolean empty = !quorum && random.nextBoolean();
    return new NodeStatusView(
        !quorum && rarely() ? "" : "n0",
        quorum && !rarely() ? NodeStatus.RUNNING : one(NodeStatus.values()),
        "a reason",
        empty ? "" : "c1",
        size,
        IntStream.range(0, quorum ? size : 0).mapToObj(this::member).toList(),
        "n" + random.nextInt(size),
        "3.6.0",
        empty ? 0 : 1,
        false,
        "",
        "",
        "",
        true,
        rarely() ? List.of("n0") : List.of("n0", "n1", "n2"),
        List.of(),
        Optional.of(new NodeStatusView.SnapshotView(4, "2026-01-02T03:04:05Z", true, 0))
            .filter(any -> !rarely()),
        List.of(),
        Notice.messages(waits),
        Notice.messages(warnings),
        codes.stream().filter(ALARMS::contains).map(code -> "about " + code).toList(),
        Optional.of(new StandbyView(one(StandbyView.Role.values()), "", 0, 0, 0, "", "", false))
            .map(its -> its.role() == StandbyView.Role.STANDBY && rarely() ? refusing() : its)
            .filter(any -> rarely()),
        few(List.of(HealthProblem.Cause.values())).stream()
            .filter(any -> rarely())
            .map(cause -> new HealthProblem("n1", cause, "n1 ails", "mend it"))
            .toList(),
        List.of(),
        Optional.of(CompanionView.NO_RECORDER).filter(any -> rarely()),
        waits,
        warnings,
        rarely() ? one(BackupHealth.values()) : BackupHealth.OK,
        Optional.of(random.nextLong(2) * 40).filter(any -> !rarely()),
        few(Cause.REPORTED).stream()
            .filter(any -> rarely())
            .map(cause -> new NodeStatusView.Report("n1", cause.code()))
            .toList(),
        List.of());
  }

  private static StandbyView refusing() {
    return new StandbyView(StandbyView.Role.STANDBY, "", 0, 0, 0, "", "", true);
  }

  private MemberView member(int number) {
    MemberView.Status status =
        rarely() ? one(MemberView.Status.values()) : MemberView.Status.HEALTHY;
    Optional<Stance> stance = Optional.of(Stance.ACTIVE).filter(any -> !rarely());
    return new MemberView(
        "n" + number, "", "", "", MemberView.Role.VOTER, status, 0, 0, stance, "", "");
  }

  private boolean rarely() {
    return random.nextInt(4) == 0;
  }

  private <T> T one(T[] all) {
    return all[random.nextInt(all.length)];
  }

  private <T> List<T> few(List<T> all) {
    return random.ints(random.nextInt(3), 0, all.size()).mapToObj(all::get).toList();
  }
}
