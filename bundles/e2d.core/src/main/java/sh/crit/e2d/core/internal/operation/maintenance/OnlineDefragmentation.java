package sh.crit.e2d.core.internal.operation.maintenance;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock.Lease;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.core.internal.operation.restart.RestartTurn;
import sh.crit.e2d.core.internal.operation.restart.RollingChange;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Defragments a member online if it cannot be stopped. The member blocks its own clients' requests
 * meanwhile, but keeps voting. Leadership is transferred first, because a leader would let leases
 * expire.
 */
public final class OnlineDefragmentation {
  private static final Logger LOG = LoggerFactory.getLogger(OnlineDefragmentation.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  private final NodeControl control;
  private final RollingChange rolling;
  private final RestartTurn turn;

  public OnlineDefragmentation(NodeControl control, RollingChange rolling, RestartTurn turn) {
    this.control = control;
    this.rolling = rolling;
    this.turn = turn;
  }

  /**
   * Returns the voters that answer. Fails if any voter does not answer, unless the database is
   * full, in which case defragmentation cannot wait.
   */
  List<Member> voters(CurrentCluster cluster) throws E2dException {
    List<Member> all = cluster.reading().members().stream().filter(m -> !m.learner()).toList();
    List<Member> answering = all.stream().filter(cluster::answers).toList();
    List<Member> unresponsive = all.stream().filter(m -> !answering.contains(m)).toList();
    if (unresponsive.isEmpty() || (!answering.isEmpty() && isFull(answering.get(0)))) {
      return answering;
    }
    throw NodeControl.refused(
        "no answer from "
            + CurrentCluster.labels(unresponsive)
            + "; wait until all voters are healthy");
  }

  private boolean isFull(Member member) throws E2dException {
    return NodeControl.isFull(control.client().status(url(member), DEADLINE));
  }

  /**
   * Defragments the member, which may be on any node. The caller holds the cluster's lock.
   *
   * @param why the reason why the member cannot be stopped
   * @param progress receives a line about the impact on clients beforehand
   * @return a line with the sizes before and after
   */
  String run(Member member, String why, Lease lease, Consumer<String> progress)
      throws E2dException {
    return turn.during(() -> List.of(inTurn(member, why, lease, progress))).get(0);
  }

  private String inTurn(Member member, String why, Lease lease, Consumer<String> progress)
      throws E2dException {
    CurrentCluster cluster = control.cluster();
    List<Member> others = voters(cluster).stream().filter(m -> m.id() != member.id()).toList();
    turn.requireFree(
        cluster.reading().members().stream()
            .filter(m -> !m.isAt(control.config().peerUrl()))
            .toList(),
        !lease.equals(ClusterChangeLock.NO_LEASE));
    DatabaseFile before = file(member);
    String plan =
        "etcd is defragmented while it runs (" + why + "): " + cost(before, others.isEmpty());
    LOG.info("{}: {}", CurrentCluster.label(member), plan);
    progress.accept(plan);
    if (cluster.reading().leaderId() == member.id() && !others.isEmpty()) {
      long next = rolling.successors(others).get(0).id();
      control.client().moveLeader(cluster.endpoints(), next, DEADLINE);
    }
    Duration longest = before.onlineTimeout();
    control.client().defragment(url(member), longest);
    // Wait for the member to catch up: only then does it answer a quorum read.
    control.client().read(List.of(url(member)), longest);
    return before.size() + " bytes before, " + file(member).size() + " after";
  }

  /** Describes in one line how an online defragmentation affects the clients. */
  static String cost(DatabaseFile file, boolean alone) {
    return "its clients wait for about "
        + file.outage().toSeconds()
        + " s"
        + (alone ? ", and shorter leases may expire" : ", and the other members serve meanwhile");
  }

  /**
   * Whether a member's database still has most of its unused pages after an offline
   * defragmentation. If so, the member has caught up by receiving the leader's database file.
   */
  boolean hasLeadersFile(Member member, DatabaseFile before) throws E2dException {
    DatabaseFile now = file(member);
    return before.isFragmented()
        && now.size() > before.size() - before.free() / 2
        && now.free() > before.free() / 2
        && control.cluster().reading().voters() > 1;
  }

  DatabaseFile file(Member member) throws E2dException {
    return NodeControl.file(control.client().status(url(member), DEADLINE));
  }

  private static String url(Member member) {
    return member.clientUrls().get(0);
  }
}
