package sh.crit.e2d.internal.notice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.standby.StandbyView;

class TriageTest {
  /**
   * Facts are words: +code is a wait, !code a warning, each "up" or "down" a listed member,
   * "stopped" the local member without its etcd, and "paused" such a member on a paused peer.
   */
  private static NodeStatusView status(NodeStatus state, String facts) {
    List<String> words = List.of(facts.split(" ", -1));
    boolean empty = words.contains("empty");
    List<Notice> warnings = notices(words, "!");
    return new NodeStatusView(
        "n1",
        state,
        "",
        empty ? "" : "c1",
        words.contains("single") ? 1 : 3,
        words.stream()
            .filter(List.of("up", "down", "stopped", "paused")::contains)
            .map(TriageTest::member)
            .toList(),
        words.contains("follower") ? "n2" : "n1",
        "",
        empty || words.contains("stopped") ? 0 : 1,
        false,
        "",
        "",
        "",
        true,
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(),
        Notice.messages(warnings),
        facts.contains("!alarm") ? Notice.messages(warnings) : List.of(),
        Optional.of(new StandbyView(StandbyView.Role.STANDBY, "", 0, 0, 0, "", "", false))
            .filter(any -> words.contains("standby")),
        List.of(),
        List.of(),
        Optional.of(CompanionView.NO_RECORDER).filter(any -> words.contains("companion")),
        notices(words, "+"),
        warnings,
        words.contains("storeless") ? BackupHealth.NOT_CONFIGURED : backups(words));
  }

  private static BackupHealth backups(List<String> words) {
    return words.contains("pending") ? BackupHealth.PENDING : BackupHealth.OK;
  }

  private static List<Notice> notices(List<String> words, String mark) {
    return words.stream()
        .filter(word -> word.startsWith(mark))
        .map(word -> new Notice(word.substring(1), "its message"))
        .toList();
  }

  private static MemberView member(String word) {
    return new MemberView(
        word.equals("stopped") ? "n1" : "n2",
        "",
        "",
        "",
        MemberView.Role.VOTER,
        word.equals("up") ? MemberView.Status.HEALTHY : MemberView.Status.UNREACHABLE,
        0,
        0,
        Optional.of(Stance.PAUSED).filter(any -> word.equals("paused")),
        "",
        "");
  }

  @ParameterizedTest
  @CsvSource({
    "RUNNING, up, Healthy, yes, no known risk, none",
    "RUNNING, up single, Healthy, yes, only one member, none",
    "RUNNING, up storeless, Healthy, yes, no backups are configured, snapshot.file",
    "RUNNING, up pending, Healthy, yes, at risk, none",
    "RUNNING, up pending follower, Healthy, yes, intact; this node knows no backup, none",
    "RUNNING, up pending follower !backup-failed, Degraded, yes, at risk, fix the backups",
    "RUNNING, up !node-silent, Degraded, yes, no known risk, [node-silent]",
    "RUNNING, up follower !node-silent, Degraded, yes, backs up new writes, [node-silent]",
    "RUNNING, up follower !backup-failed !node-silent, Degraded, yes, at risk, [node-silent]",
    "RUNNING, up follower storeless !node-silent, Degraded, yes, no backups are, [node-silent]",
    "RUNNING, up !backup-failed, Degraded, yes, at risk, fix the backups",
    "RUNNING, up up down !member-unreachable, Degraded, yes, fewer replicas, if members stay missing",
    "RUNNING, up down down, Possibly unavailable, unknown, at risk, start",
    "RUNNING, up !alarm-nospace, Unavailable, no:, no known risk, alarm-nospace",
    "RUNNING, up !alarm-corrupt, Unavailable, no:, inconsistent, alarm-corrupt",
    "RUNNING, up !fenced, Unavailable, no:, intact, new primary",
    "RUNNING, up standby, Read-only, no:, no known risk, none",
    "RUNNING, up standby !standby-replication, Read-only, no:, at risk, standby-replication",
    "DEGRADED, +no-quorum, Unavailable, not through this node, at risk, other nodes",
    "DEGRADED, standby +no-quorum, Unavailable, not through this node, in a failover, other nodes",
    "RUNNING, up down down standby !member-unreachable, Read-only, no:, no known risk, start",
    "DEGRADED, +etcd-timeout, Possibly unavailable, unknown, unknown, etcd-timeout",
    "DEGRADED, up +member-unhealthy, Degraded, only through other, no known risk, unhealthy",
    "DEGRADED, up +split-brain, Degraded, yes, split brain, split-brain",
    "DEGRADED, companion, Unavailable, not from this machine, at risk, repair etcd",
    "REFUSED, companion, Possibly unavailable, unknown, unknown, configuration",
    "WAITING, empty +too-few-nodes, Unavailable, not through, no usable data, too-few-nodes",
    "WAITING, empty +backup-needed !store-unreadable, Unavailable, not, cannot get, readable",
    "WAITING, empty up +spare, Healthy, only through other, no known risk, none",
    "RUNNING, up !store-conflict, Degraded, yes, cannot be relied on, store-conflict",
    "RUNNING, up !backup-unusable, Healthy, yes, see the warning, backup-unusable",
    "RUNNING, up storeless !members-missing, Degraded, yes, at risk, snapshot.file",
    "DEGRADED, up up down +member-lost !member-unreachable, Degraded, yes, fewer, member-lost",
    "RUNNING, up up down +paused !member-unreachable, Degraded, yes, fewer, start the missing",
    "WAITING, up up stopped +paused !member-unreachable, Degraded, only through, fewer, [paused]",
    "DEGRADED, single stopped +restarting, Unavailable, not through, intact, [restarting]",
    "DEGRADED, up up stopped +restarting !member-unreachable, Degraded, only, intact, [restarting]",
    "RUNNING, up up down +restarting !member-unreachable, Degraded, yes, intact, [restarting]",
    "RESTORING, stopped down down !member-unreachable, Unavailable, no:, restoring, wait",
    "WAITING, empty down down down +spare, Possibly unavailable, unknown, at risk, network",
    "RUNNING, up up paused !member-unreachable, Degraded, yes, fewer, e2d resume on n2",
    "RUNNING, up up up down paused !member-unreachable, Degraded, yes, fewer, replace",
    "RUNNING, up up up down down +restarting !member-unreachable, Degraded, yes, fewer, replace",
    "RUNNING, up up down +restarting !split-brain, Degraded, yes, split brain, which cluster",
    "DEGRADED, up down stopped +restarting, Unavailable, not through, at risk, other nodes",
    "LEARNER, up, Degraded, only through other, no known risk, wait",
    "WAITING, +in-progress, Unavailable, not through, at risk, its message",
    "WAITING, empty +backup-needed, Unavailable, not through, cannot get a backup, readable",
    "RESTORING, empty, Unavailable, no:, restoring, wait"
  })
  void answersTheThreeQuestions(
      NodeStatus state, String facts, String condition, String writes, String data, String action) {
    Assessment found = Triage.assess(status(state, facts));
    assertEquals(condition, found.condition());
    assertTrue(found.writes().startsWith(writes), found.writes());
    assertTrue(found.data().contains(data), found.data());
    assertTrue(found.action().contains(action), found.action());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "up down stopped", "down down stopped", "up stopped", "up paused"})
  void aPlannedRestartOfOneMemberDoesNotExplainAnOutage(String members) {
    Assessment found = Triage.assess(status(NodeStatus.DEGRADED, members + " +restarting"));
    assertFalse(found.writes().startsWith("yes"), found.writes());
    assertFalse(found.action().contains("its message"), found.action());
  }

  @ParameterizedTest
  @CsvSource({
    "!backup-failed, fix the backups",
    "!store-conflict, [store-conflict]",
    "!disk-space, as [disk-space]",
    "!members-missing, if members stay missing",
    "+other-node, [other-node]",
    "storeless, [restarting]"
  })
  void aPlannedRestartHidesNoOtherProblem(String problem, String action) {
    String restart = " +restarting !member-unreachable " + problem;
    for (NodeStatusView node :
        List.of(
            status(NodeStatus.RUNNING, "up up down" + restart),
            status(NodeStatus.DEGRADED, "up up stopped" + restart))) {
      String found = Triage.assess(node).action();
      assertTrue(found.contains(action), found);
    }
  }

  @Test
  void aFailedReadOverridesOnlyThePromiseOfWrites() {
    assertEquals(
        Triage.POSSIBLY_UNAVAILABLE,
        Triage.assessAfterFailedRead(status(NodeStatus.RUNNING, "up")).condition());
    NodeStatusView spare = status(NodeStatus.WAITING, "empty up +spare");
    assertEquals(Triage.assess(spare), Triage.assessAfterFailedRead(spare));
  }

  @Test
  void doesNotRepeatAWarningThatMayNameKeys() {
    assertFalse(
        Triage.assess(status(NodeStatus.RUNNING, "up !database-space"))
            .toString()
            .contains("its message"));
  }

  @Test
  void aWarningWithoutACodeGetsTheGeneralOne() {
    WarningSource plugin = () -> List.of("too hot");
    assertEquals(List.of(new Notice("other", "too hot")), plugin.notices());
  }
}
