package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Ballot;
import sh.crit.e2d.api.model.ClusterReading;
import sh.crit.e2d.api.model.DataDescriptor;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.api.model.NodeInfo;
import sh.crit.e2d.api.model.RecoveryBallot;
import sh.crit.e2d.api.model.RecoveryRecord;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.spi.etcd.EtcdLaunch;

/**
 * Carries out one step, outside the decision thread. Right before it acts, it checks again the
 * facts that the decision was based on.
 */
final class StepRunner {
  private static final Duration READ_DEADLINE = Duration.ofSeconds(5);
  private static final Duration HEARD = Duration.ofSeconds(6);

  /**
   * Until etcd is killed, which loses nothing. It may wait for peers that are gone, and nobody is
   * served meanwhile.
   */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration CHANGE_DEADLINE = Duration.ofSeconds(10);

  private final EngineParts parts;
  private final RestartPermits permits;
  private final PreRemovalBackup preRemovalBackup;
  private final ClusterChangeLock lock;
  private volatile SavedState last;

  StepRunner(EngineParts parts, RestartPermits permits) {
    this.parts = parts;
    this.permits = permits;
    this.preRemovalBackup = new PreRemovalBackup(parts.preChangeBackup(), parts.scheduler());
    this.lock = new ClusterChangeLock(parts.lock(), parts.scheduler());
  }

  /**
   * The result of a step.
   *
   * @param state what the node must remember now, even if the step failed after saving it
   * @param added the member that was added, if any
   * @param failure null when the step succeeded
   */
  record Outcome(NodeState state, Optional<Member> added, Exception failure) {}

  /** Carries out the step. Failures are part of the outcome. */
  Outcome run(Step step, String name, NodeState state) {
    SavedState saved = new SavedState(parts.store(), state);
    last = saved;
    try {
      if (!(step instanceof Step.MembershipChange) || step instanceof Step.Leave) {
        permits.end();
      }
      Optional<Member> added = perform(step, name, saved);
      return new Outcome(saved.state(), added, null);
    } catch (E2dException | RuntimeException | VirtualMachineError | LinkageError e) {
      return new Outcome(saved.state(), Optional.empty(), EngineErrors.failure(e));
    }
  }

  /** Saves what the node must remember from now on. */
  Outcome save(NodeState state, NodeState next) {
    SavedState saved = new SavedState(parts.store(), state);
    last = saved;
    try {
      permits.end();
      saved.save(next);
      return new Outcome(saved.state(), Optional.empty(), null);
    } catch (E2dException | RuntimeException | VirtualMachineError | LinkageError e) {
      return new Outcome(saved.state(), Optional.empty(), EngineErrors.failure(e));
    }
  }

  private Optional<Member> perform(Step step, String name, SavedState saved) throws E2dException {
    if (step instanceof Step.Vote vote) {
      saved.save(saved.state().withVote(vote.ballot()));
    } else if (step instanceof Step.Found found) {
      found(found.ballot(), name, saved);
    } else if (step instanceof Step.Prepare prepare) {
      parts.restorer().prepare(prepare.ballot(), name);
    } else if (step instanceof Step.Prove prove) {
      parts.restorer().prove(prove.backup().id());
    } else if (step instanceof Step.MarkRestored mark) {
      parts.restorer().mark(endpoints(mark.basis()), mark.ballot(), CHANGE_DEADLINE);
    } else if (step instanceof Step.Uncommit) {
      saved.save(saved.state().withCommitted(false));
    } else if (step instanceof Step.StartExisting) {
      restart(name);
    } else if (step instanceof Step.RestartEtcd renew) {
      new EtcdRestart(parts, STOP_TIMEOUT).run(renew, name);
    } else if (step instanceof Step.Halt) {
      parts.process().stop(STOP_TIMEOUT);
    } else if (step instanceof Step.Recover recover) {
      recoverAlone(name, confirmUnchanged(recover.ballot()), saved);
    } else if (step instanceof Step.GoOnAlone alone) {
      parts.process().stop(STOP_TIMEOUT);
      recoverAlone(name, confirmFreshest(alone), saved);
    } else if (step instanceof Step.Join join) {
      JoiningVersion.require(parts.cluster(), parts.process().version(), join.basis().members());
      mustBeKnown(join);
      saved.save(saved.state().withRewind(Optional.empty()));
      moveLeftoversAside();
      start(new EtcdLaunch(name, EtcdLaunch.Mode.JOIN, join.initialCluster(), ""));
      parts.restorer().tidy();
    } else if (step instanceof Step.MoveAside aside) {
      moveAside(aside, saved);
    } else if (step instanceof Step.MembershipChange change) {
      return change(change, name);
    } else {
      new InPlaceRestoreSteps(parts, STOP_TIMEOUT, this::heard).run(step, saved);
    }
    return Optional.empty();
  }

  /** The outcome of a call that could not return one. What it had saved must not be forgotten. */
  Outcome lost(NodeState before, Exception failure) {
    return new Outcome(last == null ? before : last.state(), Optional.empty(), failure);
  }

  /**
   * Saves the commitment before etcd can write anything. This ends an order to found an empty
   * cluster.
   */
  private void found(Ballot ballot, String name, SavedState saved) throws E2dException {
    NodeState before = saved.state();
    saved.save(before.withCommitted(true).withStartEmpty(false).withRewind(Optional.empty()));
    try {
      moveLeftoversAside();
      if (ballot.restores()) {
        parts.restorer().adopt(ballot);
      } else {
        start(new EtcdLaunch(name, EtcdLaunch.Mode.FOUND, ballot.founders(), ballot.token()));
      }
    } catch (E2dException e) {
      saved.save(before);
      throw e;
    }
    if (ballot.restores()) {
      // From here on this node has data, whether or not etcd starts.
      restart(name);
    }
  }

  /**
   * An etcd that stopped before it created its log leaves empty files, on which the next one fails.
   * Moves them aside, after checking again that there is no data.
   */
  private void moveLeftoversAside() throws E2dException {
    DataDescriptor found = parts.data().inspect();
    if (!found.isAbsent()) {
      throw changed("there is member data now; the node decides again");
    }
    try {
      parts.data().moveAside("uninitialised");
    } catch (E2dException e) {
      if (e.code() != ErrorCode.PRECONDITION_FAILED) {
        throw e;
      }
    }
  }

  /**
   * A new etcd takes its member ID from the first member that answers. A member that missed the
   * last changes would give it the ID of a former member at its address, whose acknowledged entries
   * it does not have.
   */
  private void mustBeKnown(Step.Join join) throws E2dException {
    for (Member member : join.basis().members()) {
      for (String url : member.id() == join.memberId() ? List.<String>of() : member.clientUrls()) {
        if (!knows(url, join.memberId())) {
          throw new E2dException(
              ErrorCode.REFUSED_FOR_NOW,
              "core.join",
              url,
              "the member at " + url + " does not list this node yet");
        }
      }
    }
  }

  /** A member that does not answer now is unlikely to be the first to answer the new etcd. */
  private boolean knows(String url, long memberId) throws E2dException {
    try {
      return parts.cluster().known(url, READ_DEADLINE).stream().anyMatch(m -> m.id() == memberId);
    } catch (E2dException e) {
      if (e.code() == ErrorCode.UNREACHABLE) {
        return true;
      }
      throw e;
    }
  }

  /**
   * Saves the members that are given up, and the last entry, before the recovery. If the recovery
   * does not happen, the record does not count, because those members are still in the data.
   */
  private void recoverAlone(String name, DataDescriptor data, SavedState saved)
      throws E2dException {
    List<Long> others =
        data.members().stream().map(Member::id).filter(id -> id != data.memberId()).toList();
    List<RecoveryRecord> records = new ArrayList<>(Recoveries.of(saved.state(), data.clusterId()));
    records.add(new RecoveryRecord(data.clusterId(), data.lastTerm(), data.index(), others));
    saved.save(saved.state().withRecoveries(records));
    start(new EtcdLaunch(name, EtcdLaunch.Mode.RECOVER, List.of(), ""));
  }

  /** All nodes agreed on exactly this data, so no other may be used. */
  private DataDescriptor confirmUnchanged(RecoveryBallot ballot) throws E2dException {
    DataDescriptor now = parts.data().inspect();
    boolean same =
        now.isIntact()
            && now.clusterId() == ballot.clusterId()
            && now.lastTerm() == ballot.lastTerm()
            && now.index() == ballot.lastIndex();
    if (!same) {
      throw changed("the data is not what the nodes agreed on; the node decides again");
    }
    return now;
  }

  /**
   * The end of the log of a running etcd is known only after it has stopped, so the data is
   * compared with that of the other nodes here.
   */
  private DataDescriptor confirmFreshest(Step.GoOnAlone alone) throws E2dException {
    DataDescriptor now = parts.data().inspect();
    if (!now.isIntact() || now.clusterId() != alone.clusterId() || isShorter(now, alone)) {
      throw changed("the data has changed since the order was given; etcd was not started");
    }
    Optional<String> rival = CompetingNodes.fresher(now, alone.peerUrl(), heard());
    if (rival.isPresent()) {
      throw changed(rival.get());
    }
    return now;
  }

  private static boolean isShorter(DataDescriptor now, Step.GoOnAlone alone) {
    boolean sameTerm = alone.lastTerm() == 0 || now.lastTerm() == alone.lastTerm();
    return now.lastTerm() < alone.lastTerm() || (sameTerm && now.index() < alone.lastIndex());
  }

  private static E2dException changed(String message) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "core.confirm", "data", message);
  }

  /**
   * First saves that there is no data any more. After a crash in between, the data is found again;
   * in the opposite order, the node would wait for data that it had moved aside itself. A node that
   * was removed by a cluster that still exists remembers that, so that it does not found another
   * one.
   */
  private void moveAside(Step.MoveAside aside, SavedState saved) throws E2dException {
    NodeState next =
        aside.clusterGoesOn()
            ? saved.state().withRemovedBy(aside.removedBy())
            : saved.state().withHeldData(false);
    if (!next.equals(saved.state())) {
      saved.save(next);
    }
    parts.data().moveAside(aside.reason());
  }

  private void restart(String name) throws E2dException {
    start(new EtcdLaunch(name, EtcdLaunch.Mode.RESTART, List.of(), ""));
  }

  private void start(EtcdLaunch launch) throws E2dException {
    parts.process().start(launch);
  }

  /** A removal and an operator's order must not both rely on the same voters. */
  private Optional<Member> change(Step.MembershipChange change, String name) throws E2dException {
    if (change instanceof Step.RemoveMember evict) {
      preRemovalBackup.before(evict);
    }
    // Joins take no lock, so that a start never waits. No order relies on a stale member.
    return change instanceof Step.RemoveMember || change instanceof Step.Leave
        ? lock.whileHeld(
            endpoints(change.basis()),
            name,
            change.describe(),
            ClusterChangeLock.A_CHANGE,
            lease -> changeNow(change))
        : changeNow(change);
  }

  private Optional<Member> changeNow(Step.MembershipChange change) throws E2dException {
    List<String> endpoints = endpoints(change.basis());
    ClusterReading now = parts.cluster().read(endpoints, READ_DEADLINE);
    confirm(change.basis(), now);
    if (change instanceof Step.AddLearner add) {
      TlsMembers.require(parts.cluster(), add.peerUrl(), now.members());
      MemberNames.require(parts.questions(), add.peerUrl(), now.members(), heard());
      JoiningVersion.require(parts.cluster(), parts.process().version(), now.members());
      return Optional.of(parts.cluster().addLearner(endpoints, add.peerUrl(), CHANGE_DEADLINE));
    } else if (change instanceof Step.UpdateAddress update) {
      MemberNames.require(parts.questions(), update.peerUrl(), now.members(), heard());
      parts.cluster().readdress(endpoints, update.memberId(), update.peerUrl(), CHANGE_DEADLINE);
    } else if (change instanceof Step.Promote promote) {
      parts.cluster().promote(endpoints, promote.memberId(), CHANGE_DEADLINE);
    } else if (change instanceof Step.RemoveMember evict) {
      confirmEviction(evict, now);
      parts.cluster().remove(endpoints, evict.member().id(), CHANGE_DEADLINE);
    } else if (change instanceof Step.Leave leave) {
      List<String> others = new ArrayList<>(endpoints);
      others.removeAll(leave.member().clientUrls());
      parts.cluster().remove(others, leave.member().id(), CHANGE_DEADLINE);
    } else if (change instanceof Step.MoveLeader move) {
      parts.cluster().moveLeader(endpoints, move.to().id(), CHANGE_DEADLINE);
    } else if (change instanceof Step.RemoveStale remove) {
      new StaleMemberCheck(parts.cluster(), heard()).confirm(now, remove.member());
      parts.cluster().remove(endpoints, remove.member().id(), CHANGE_DEADLINE);
    }
    return Optional.empty();
  }

  private static List<String> endpoints(ClusterReading basis) {
    return Stream.concat(
            Stream.of(basis.endpoint()),
            basis.members().stream().flatMap(m -> m.clientUrls().stream()))
        .distinct()
        .toList();
  }

  /**
   * Whether it is the same cluster with the same members in the same roles. Names may have been
   * added.
   */
  private static void confirm(ClusterReading basis, ClusterReading now) throws E2dException {
    if (basis.clusterId() != now.clusterId() || !listedMembers(basis).equals(listedMembers(now))) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "core.confirm",
          HexId.format(basis.clusterId()),
          "the membership has changed since the decision; the node decides again");
    }
  }

  /** Leadership may have moved while this process was suspended, and the member may be back. */
  private void confirmEviction(Step.RemoveMember evict, ClusterReading now) throws E2dException {
    if (now.leaderId() != evict.basis().leaderId()) {
      throw doubt(evict, "another member leads the cluster now");
    }
    if (evict.dead() && isHeard(evict.member(), now.clusterId())) {
      throw doubt(evict, "its node is present again");
    }
    if (evict.dead() && HeartbeatWatch.answers(parts.cluster(), evict.member())) {
      throw doubt(evict, "the member answers again");
    }
  }

  /**
   * Whether a node in gossip has the member's data, or may have it because it uses the member's
   * address.
   */
  private boolean isHeard(Member member, long cluster) {
    return heard().stream()
        .anyMatch(
            p ->
                p.data().isOf(cluster, member.id())
                    || (member.isAt(p.peerUrl()) && (p.etcdRunning() || !p.data().isAbsent())));
  }

  private List<NodeInfo> heard() {
    long lately = parts.scheduler().nanos() - HEARD.toNanos();
    return CompetingNodes.heardSince(lately, parts.gossip().sightings());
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
