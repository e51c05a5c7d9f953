package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.observe.Endpoints;
import sh.crit.e2d.core.internal.engine.observe.JoiningVersion;
import sh.crit.e2d.core.internal.engine.observe.MemberNames;
import sh.crit.e2d.core.internal.engine.observe.MemberProbe;
import sh.crit.e2d.core.internal.engine.observe.StaleMemberCheck;
import sh.crit.e2d.core.internal.engine.observe.TlsMembers;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Carries out membership changes. Each change reads the cluster again right before it acts. A
 * joining node does not take the cluster's lock, so that its start never waits. This is safe
 * although it may remove a stale member at its address, because no other change relies on such a
 * member.
 */
final class MembershipSteps {
  private static final Duration READ_DEADLINE = Duration.ofSeconds(5);
  private static final Duration USELESS_DEADLINE = Duration.ofSeconds(2);
  private static final Duration CHANGE_DEADLINE = Duration.ofSeconds(10);

  private final EngineParts parts;
  private final PreRemovalBackup preRemovalBackup;
  private final ClusterChangeLock lock;
  private final Turn turn;

  MembershipSteps(EngineParts parts, Turn turn) {
    this.turn = turn;
    this.parts = parts;
    this.preRemovalBackup = new PreRemovalBackup(parts.preChangeBackup(), parts.scheduler());
    this.lock = new ClusterChangeLock(parts.lock(), parts.scheduler());
  }

  void addTo(StepTable table) {
    table.on(Step.AddLearner.class, (step, run) -> run.noteAdded(addLearner(step)));
    table.on(Step.UpdateAddress.class, (step, run) -> updateAddress(step));
    table.on(Step.Promote.class, (step, run) -> promote(step));
    table.on(Step.MoveLeader.class, (step, run) -> moveLeader(step));
    table.on(Step.RemoveStale.class, (step, run) -> removeStale(step));
    table.on(Step.Leave.class, locked((step, run) -> leave(step)));
    StepTable.Action<Step.RemoveMember> eviction = locked((step, run) -> evict(step));
    table.on(Step.RemoveGone.class, (step, run) -> eviction.perform(step.removal(), run));
    StepTable.Action<Step.RemoveMember> removal = afterBackup(eviction);
    table.on(Step.RemoveMember.class, removal);
    table.on(
        Step.RemoveUseless.class,
        (step, run) -> {
          confirmUseless(step);
          removal.perform(step.removal(), run);
        });
  }

  /**
   * Wraps an action so that it runs under the cluster's lock. Otherwise an automatic removal and an
   * operator's command could overlap, each assuming that the other's voter stays.
   */
  private <S extends Step.MembershipChange> StepTable.Action<S> locked(StepTable.Action<S> action) {
    return (step, run) ->
        lock.whileHeld(
            endpoints(step),
            run.name(),
            step.describe(),
            ClusterChangeLock.A_CHANGE,
            lease ->
                turn.during(() -> {
                  if (lease.equals(ClusterChangeLock.NO_LEASE)) {
                    turn.requireFree(parts.reachable(), staying(step), false);
                  }
                  action.perform(step, run);
                  return step;
                }));
  }

  private static List<Member> staying(Step.MembershipChange change) {
    return change.basis().members().stream()
        .filter(m -> !(change instanceof Step.RemoveMember evict && evict.member().equals(m)))
        .toList();
  }

  private StepTable.Action<Step.RemoveMember> afterBackup(
      StepTable.Action<Step.RemoveMember> action) {
    return (step, run) -> {
      preRemovalBackup.before(step);
      action.perform(step, run);
    };
  }

  private Member addLearner(Step.AddLearner add) throws E2dException {
    parts.discovery().confirmAddress();
    List<Member> members = confirm(add).members();
    TlsMembers.require(parts.cluster(), add.peerUrl(), members);
    MemberNames.require(parts.questions(), add.peerUrl(), members, parts.reachable());
    JoiningVersion.require(
        parts.cluster(), parts.process().binaryManager()::versionToJoin, members);
    return parts.cluster().addLearner(endpoints(add), add.peerUrl(), CHANGE_DEADLINE);
  }

  private void updateAddress(Step.UpdateAddress update) throws E2dException {
    ClusterReading now = confirm(update);
    MemberNames.require(parts.questions(), update.peerUrl(), now.members(), parts.reachable());
    parts
        .cluster()
        .readdress(endpoints(update), update.memberId(), update.peerUrl(), CHANGE_DEADLINE);
  }

  private void promote(Step.Promote promote) throws E2dException {
    confirm(promote);
    parts.cluster().promote(endpoints(promote), promote.memberId(), CHANGE_DEADLINE);
  }

  private void moveLeader(Step.MoveLeader move) throws E2dException {
    confirm(move);
    parts.cluster().moveLeader(endpoints(move), move.to().id(), CHANGE_DEADLINE);
  }

  private void removeStale(Step.RemoveStale remove) throws E2dException {
    ClusterReading now = confirm(remove);
    new StaleMemberCheck(MemberProbe.of(parts, now.clusterId()), parts.reachable())
        .confirm(now, remove.member());
    parts.cluster().remove(endpoints(remove), remove.member().id(), CHANGE_DEADLINE);
  }

  private void leave(Step.Leave leave) throws E2dException {
    confirm(leave);
    List<String> others = new ArrayList<>(endpoints(leave));
    others.removeAll(leave.member().clientUrls());
    parts.cluster().remove(others, leave.member().id(), CHANGE_DEADLINE);
  }

  private void evict(Step.RemoveMember evict) throws E2dException {
    confirmEviction(evict, confirm(evict));
    parts.cluster().remove(endpoints(evict), evict.member().id(), CHANGE_DEADLINE);
  }

  /**
   * Returns the endpoints, with a leaving member last. A member that has left hangs briefly, so the
   * lock must not be released through it.
   */
  private static List<String> endpoints(Step.MembershipChange change) {
    return Endpoints.of(change.basis()).stream()
        .sorted(
            Comparator.comparing(
                url -> change instanceof Step.Leave leave && leave.member().isServedAt(url)))
        .toList();
  }

  /**
   * Reads the cluster again, and requires the same cluster with the same members in the same roles.
   * Names are not compared, because a new member may have received its name in the meantime.
   */
  private ClusterReading confirm(Step.MembershipChange change) throws E2dException {
    ClusterReading basis = change.basis();
    ClusterReading now = parts.cluster().read(endpoints(change), READ_DEADLINE);
    if (basis.clusterId() != now.clusterId() || !listedMembers(basis).equals(listedMembers(now))) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "core.confirm",
          HexId.format(basis.clusterId()),
          "the membership has changed since the decision; the node decides again");
    }
    return now;
  }

  /**
   * Checks that a read from the member really fails, because no member is removed based on gossip
   * alone.
   */
  private void confirmUseless(Step.RemoveUseless useless) throws E2dException {
    try {
      parts.cluster().read(useless.member().clientUrls(), USELESS_DEADLINE);
    } catch (E2dException e) {
      return;
    }
    throw doubt(useless.removal(), "the member still serves reads");
  }

  /**
   * Checks that the removal is still justified. The leadership may have moved while this process
   * was suspended, and the member may have come back.
   */
  private void confirmEviction(Step.RemoveMember evict, ClusterReading now) throws E2dException {
    if (now.leaderId() != evict.basis().leaderId()) {
      throw doubt(evict, "another member leads the cluster now");
    }
    if (evict.dead() && isReachable(evict.member(), now.clusterId())) {
      throw doubt(evict, "its node is present again");
    }
    if (evict.dead() && MemberProbe.of(parts, now.clusterId()).answers(evict.member())) {
      throw doubt(evict, "the member answers again");
    }
  }

  /** Whether a reachable node has the member's data, or is at its address and may have it. */
  private boolean isReachable(Member member, long cluster) {
    return parts.reachable().stream()
        .anyMatch(p ->
            p.data().isOf(cluster, member.id())
                || (member.isAt(p.peerUrl()) && (p.etcdRunning() || !p.data().isAbsent())));
  }

  private static E2dException doubt(Step.RemoveMember evict, String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        "core.confirm",
        HexId.format(evict.member().id()),
        why + "; the node decides again");
  }

  private static List<String> listedMembers(ClusterReading reading) {
    return reading.members().stream()
        .sorted(Comparator.comparingLong(Member::id))
        .map(m -> HexId.format(m.id()) + (m.learner() ? " learner" : " voter"))
        .toList();
  }
}
