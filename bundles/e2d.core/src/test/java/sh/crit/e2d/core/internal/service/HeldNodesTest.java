package sh.crit.e2d.core.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.BenchEtcds;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.standby.StandbyView;

/** What a node reports about paused and leaving nodes, and about its own membership. */
class HeldNodesTest {
  private static final Duration NOW = Duration.ZERO;
  private static final Duration LONG_AGO = Duration.ofMinutes(5);

  private final OperationBench bench = new OperationBench();

  @BeforeEach
  void cluster() {
    bench.running = true;
    bench.onDisk = data(1);
    bench.etcds.answering = Set.of(1L, 2L, 3L);
    bench.etcds.reading =
        Optional.of(
            BenchEtcds.cluster(BenchEtcds.voter(1), BenchEtcds.voter(2), BenchEtcds.voter(3)));
  }

  private static DataDescriptor data(int node) {
    DataDescriptor of1 = Observations.intact(false);
    return new DataDescriptor(
        of1.state(),
        of1.clusterId(),
        node,
        "n" + node,
        of1.term(),
        of1.lastTerm(),
        of1.index(),
        of1.revision(),
        of1.members(),
        "");
  }

  private void reachable(int node, Duration ago, Optional<Stance> stance) {
    bench.reachable("n" + node, node, ago, true, data(node), stance);
  }

  private List<Optional<Stance>> members() throws E2dException {
    return bench.service().members().stream().map(MemberView::stance).toList();
  }

  private HealthChecksView.Check check(String name) {
    return bench.service().healthChecks().checks().stream()
        .filter(c -> c.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private List<String> warnings(String part) {
    return bench.service().nodeStatus().warnings().stream().filter(w -> w.contains(part)).toList();
  }

  @Test
  void aMemberWhoseE2dIsGoneIsReportedOnceThisNodeHasListenedForIt() {
    reachable(2, LONG_AGO, Optional.of(Stance.ACTIVE));
    assertEquals(List.of(), warnings("e2d on"));

    ClusterManagerService service = bench.service();
    bench.scheduler.pass(Duration.ofSeconds(20));
    // An earlier version sends no administrative state, and a restart takes a few seconds.
    reachable(3, Duration.ofSeconds(10), Optional.empty());
    bench.observeAgain();

    var status = service.nodeStatus();
    assertEquals(
        List.of("e2d on n2 is unreachable"),
        status.codedWarnings().stream()
            .filter(each -> each.code().equals("node-silent"))
            .map(each -> each.message().split(",", 2)[0])
            .toList());
  }

  /** Its own view is bad then, and not the cluster. */
  @Test
  void aNodeThatReachesNobodySaysSo() throws E2dException {
    bench.etcds.answering = Set.of(1L);

    String warning = String.join("", laterWarnings(() -> {}));
    assertTrue(warning.contains("had a quorum a moment ago, but this machine"), warning);
    assertFalse(warning.contains("clients cannot write"), warning);
    // An etcd that shuts down looks the same: it refuses clients, but still votes.
    assertTrue(warning.contains("may be shutting down; if this persists, check"), warning);
  }

  /** The assessment says "unknown" here, and the warning must not contradict it. */
  @Test
  void unreachableMembersAreNoProofThatWritesFail() {
    bench.etcds.answering = Set.of(1L);

    String warning = warnings("not answering: n2").get(0);
    assertTrue(warning.endsWith("clients cannot write if the others are down"), warning);
  }

  @Test
  void unreachableMembersOfAStandbyMayStillVote() {
    bench.standby =
        Optional.of(new StandbyView(StandbyView.Role.STANDBY, "", 0, 0, 0, "", "", false));
    bench.etcds.answering = Set.of(1L);

    String warning = String.join("", laterWarnings(() -> {}));
    assertTrue(warning.contains("may still vote; make sure that e2d runs there"), warning);
    assertFalse(warning.contains("firewalls"), warning);
  }

  /** The warnings when etcd has run for a while, and something has changed since the last round. */
  private List<String> laterWarnings(Runnable change) {
    ClusterManagerService service = bench.service();
    bench.scheduler.pass(Duration.ofSeconds(20));
    change.run();
    return service.nodeStatus().warnings();
  }

  @Test
  void theNetworkIsNotBlamedForMembersThatRestart() {
    bench.etcds.answering = Set.of(1L);
    assertEquals(1, warnings("not answering: n2").size());
    assertEquals(List.of(), warnings("firewalls"), "the local etcd has just started");
    String warning = String.join("", laterWarnings(() -> bench.etcds.reading = Optional.empty()));
    assertTrue(warning.contains("not answering: n2") && !warning.contains("firewalls"), warning);
  }

  @Test
  void theNetworkIsNotBlamedOnASingleNode() {
    bench.etcds.reading = Optional.of(BenchEtcds.cluster(BenchEtcds.voter(1)));
    bench.etcds.answering = Set.of();
    String warning = String.join("", laterWarnings(() -> bench.running = false));
    assertTrue(warning.contains("not answering: n1") && !warning.contains("firewalls"), warning);
  }

  @Test
  void allOthersReportAPausedPeer() throws E2dException {
    reachable(2, NOW, Optional.of(Stance.PAUSED));
    reachable(3, NOW, Optional.of(Stance.LEFT));

    assertEquals(
        List.of(Optional.of(Stance.ACTIVE), Optional.of(Stance.PAUSED), Optional.of(Stance.LEFT)),
        members());
    assertEquals(List.of("n2"), bench.service().nodeStatus().paused());
    assertEquals(
        List.of(
            "node n2 at 10.0.0.2:7980 is paused; use e2d resume there to return to normal operation"),
        warnings("paused"));
    assertEquals(
        List.of(
            "node n3 at 10.0.0.3:7980 was asked to leave; use e2d resume there to return to normal operation"),
        warnings("leave"));
    HealthChecksView.Check stance = check("stance");
    assertTrue(stance.passed());
    assertTrue(stance.detail().contains("node n2 at 10.0.0.2:7980 is paused"), stance.detail());
  }

  @Test
  void pausedNodeReportsItself() throws E2dException {
    bench.state = NodeState.NEW.withName("n1").withStance(Stance.PAUSED);
    reachable(2, NOW, Optional.of(Stance.ACTIVE));

    assertEquals(Optional.of(Stance.PAUSED), members().get(0));
    assertEquals(List.of("n1"), bench.service().nodeStatus().paused());
    assertEquals(
        "this node is paused; use e2d resume to return to normal operation",
        check("stance").detail());
  }

  @Test
  void stateOfUnreachableNodesIsUnknown() throws E2dException {
    reachable(2, LONG_AGO, Optional.of(Stance.PAUSED));
    reachable(3, NOW, Optional.empty());

    assertEquals(
        List.of(Optional.of(Stance.ACTIVE), Optional.empty(), Optional.empty()), members());
    assertEquals(List.of(), bench.service().nodeStatus().paused());
    assertEquals("no maintenance mode is set", check("stance").detail());
  }

  @Test
  void newestInstanceOfARestartedNodeCounts() {
    reachable(2, Duration.ofSeconds(2), Optional.of(Stance.PAUSED));
    reachable(2, Duration.ofSeconds(1), Optional.of(Stance.ACTIVE));

    assertEquals(List.of(), bench.service().nodeStatus().paused());
  }

  @Test
  void addressThatDiffersFromTheMemberListIsUnhealthy() {
    assertEquals(List.of(), warnings("peer URL"));
    assertTrue(check("address").passed());

    Member moved =
        new Member(
            1, "n1", List.of("http://10.0.0.9:2380"), List.of(Observations.CLIENT_URL), false);
    bench.etcds.reading =
        Optional.of(BenchEtcds.cluster(moved, BenchEtcds.voter(2), BenchEtcds.voter(3)));

    String said =
        "this node's peer URL is http://10.0.0.1:2380, but the cluster lists its member"
            + " 1 at http://10.0.0.9:2380";
    assertEquals(
        1, warnings(said).size(), () -> bench.service().nodeStatus().warnings().toString());
    HealthChecksView.Check address = check("address");
    assertFalse(address.passed());
    assertTrue(address.detail().startsWith(said), address.detail());

    bench.running = false;
    assertEquals(List.of(), warnings(said), "such data may belong to another node");
  }

  @Test
  void everyNodeNamesAVoterThatDoesNotAnswer() {
    assertEquals(List.of(), warnings("not answering"));

    bench.etcds.answering = Set.of(1L, 2L);

    assertEquals(
        List.of(
            "not answering: n3 (http://10.0.0.3:2380); 2 of 3 voters answer; if one more fails, the cluster loses its quorum"),
        warnings("not answering"));
  }

  @Test
  void aVoterWithoutANameIsCalledNew() {
    Member unstarted = new Member(3, "", List.of("http://10.0.0.3:2380"), List.of(), false);
    bench.etcds.reading =
        Optional.of(BenchEtcds.cluster(BenchEtcds.voter(1), BenchEtcds.voter(2), unstarted));
    bench.etcds.answering = Set.of(1L, 2L);

    assertEquals(1, warnings("not answering: a new member (http://10.0.0.3:2380)").size());
  }
}
