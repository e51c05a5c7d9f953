package sh.crit.e2d.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.node.NodeStatusView.Report;
import sh.crit.e2d.internal.node.StoreStatus;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.standby.StandbyView;

class TriageTest {
  /** The header of the scenarios explains the words. */
  private static NodeStatusView status(NodeStatus state, String facts) {
    List<String> words = List.of(facts.split(" +", -1));
    boolean empty = words.contains("empty");
    List<Notice> warnings = marked(words, "!").stream().map(TriageTest::notice).toList();
    List<String> members =
        words.stream()
            .filter(List.of("up", "down", "stopped", "paused", "silent", "sick")::contains)
            .toList();
    return new NodeStatusView(
        words.contains("unread") ? "" : "n1",
        state,
        "",
        empty ? "" : "c1",
        words.contains("single") ? 1 : 3,
        IntStream.range(0, members.size())
            .mapToObj(i -> member("n" + (i + 1), members.get(i)))
            .toList(),
        words.contains("follower") ? "n2" : "n1",
        "",
        empty || words.contains("stopped") ? 0 : 1,
        false,
        "",
        "",
        "",
        true,
        words.contains("alone") ? List.of("n1") : List.of("n1", "n2", "n3"),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(),
        Notice.messages(warnings),
        facts.contains("!alarm") ? Notice.messages(warnings) : List.of(),
        Optional.of(new StandbyView(StandbyView.Role.STANDBY, "", 0, 0, 0, "", "", false))
            .filter(any -> words.contains("standby")),
        marked(words, "~").stream()
            .map(cause ->
                new HealthProblem("n3", HealthProblem.Cause.valueOf(cause), "n3 ails", "mend it"))
            .toList(),
        List.of(),
        Optional.of(CompanionView.NO_RECORDER).filter(any -> words.contains("companion")),
        marked(words, "+").stream().map(TriageTest::notice).toList(),
        warnings,
        words.contains("storeless") ? BackupHealth.NOT_CONFIGURED : backups(words),
        marked(words, "rpo=").stream().map(Long::valueOf).findFirst(),
        marked(words, "n2:").stream().map(cause -> new Report("n2", cause)).toList(),
        List.of());
  }

  private static NodeStatusView withStores(NodeStatus state, String facts) {
    String[] parts = facts.split("/", -1);
    List<StoreStatus> stores = new ArrayList<>();
    for (int i = 1; i < parts.length; i++) {
      NodeStatusView its = status(state, parts[i]);
      stores.add(
          new StoreStatus(
              "s" + i,
              its.lastSnapshot(),
              its.backups(),
              its.rpoSeconds(),
              its.companion(),
              its.codedWarnings(),
              its.reports()));
    }
    return status(state, facts.replace('/', ' ')).withStores(stores);
  }

  private static BackupHealth backups(List<String> words) {
    return words.contains("pending") ? BackupHealth.PENDING : BackupHealth.OK;
  }

  private static List<String> marked(List<String> words, String mark) {
    return words.stream()
        .filter(word -> word.startsWith(mark))
        .map(word -> word.substring(mark.length()))
        .toList();
  }

  private static Notice notice(String code) {
    return new Notice(code, "its message");
  }

  private static MemberView member(String name, String word) {
    MemberView.Status status =
        switch (word) {
          case "up", "silent" -> MemberView.Status.HEALTHY;
          case "sick" -> MemberView.Status.SICK;
          default -> MemberView.Status.UNREACHABLE;
        };
    Optional<Stance> stance =
        Optional.of(word.equals("paused") ? Stance.PAUSED : Stance.ACTIVE)
            .filter(any -> !word.equals("silent"));
    return new MemberView(name, "", "", "", MemberView.Role.VOTER, status, 0, 0, stance, "", "");
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvFileSource(resources = "/scenarios/health.txt", delimiter = '|')
  void judges(
      NodeStatus state,
      String facts,
      ClusterCondition condition,
      Writes writes,
      Risk risk,
      Action action,
      String causes) {
    Judgement found = Triage.judge(withStores(state, facts));
    String problems =
        found.problems().stream()
            .map(each ->
                (each.cause().code() + " " + String.join(",", each.nodes())).strip()
                    + (each.store().isEmpty() ? "" : " in " + each.store()))
            .collect(Collectors.joining("; "));
    assertEquals(
        List.of(condition, writes, risk, action, causes),
        List.of(
            found.condition(),
            found.writes(),
            found.risk(),
            found.advice().action(),
            problems.isEmpty() ? "-" : problems));
  }

  @ParameterizedTest
  @CsvSource({
    "up rpo=0, 0 s: all writes are backed up",
    "up rpo=7, 7 s: the age of the oldest write that is not backed up",
    "up rpo=70 n2:backup-failing, 70 s: the age of the oldest write that is not backed up",
    "up rpo=0 n2:backup-failing, unknown: backups are failing or cannot be relied on",
    "up rpo=7 !store-conflict, unknown: backups are failing or cannot be relied on",
    "rpo=0, unknown: this node cannot compare the backups with the cluster",
    "up pending, unknown: this node knows no backup of this cluster yet",
    "up storeless, unlimited: no backups are configured"
  })
  void givesTheRpoOnlyIfTheBackupsProveIt(String facts, String rpo) {
    assertEquals(rpo, Triage.judge(status(NodeStatus.RUNNING, facts)).assessment().rpo());
  }

  @Test
  void aFailedReadOverridesOnlyThePromiseOfWrites() {
    assertEquals(Writes.READ_FAILED, Triage.judge(status(NodeStatus.RUNNING, "up"), true).writes());
    NodeStatusView spare = status(NodeStatus.WAITING, "empty up +spare");
    assertEquals(Triage.judge(spare), Triage.judge(spare, true));
  }

  @Test
  void doesNotRepeatAWarningThatMayNameKeys() {
    assertFalse(
        Triage.judge(status(NodeStatus.RUNNING, "up !database-space"))
            .toString()
            .contains("its message"));
  }

  @Test
  void aWarningWithoutACodeGetsTheGeneralOne() {
    WarningSource plugin = () -> List.of("too hot");
    assertEquals(List.of(new Notice("other", "too hot")), plugin.notices());
  }
}
