package sh.crit.e2d.ownership.node;

import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.OwnerInfo.State;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Finding;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.OwnerState.Neighbour;
import sh.crit.e2d.ownership.node.OwnerState.Outdated;
import sh.crit.e2d.ownership.node.OwnerState.Outsider;
import sh.crit.e2d.ownership.node.OwnerState.Replaced;
import sh.crit.e2d.ownership.node.OwnerState.ServedThrough;
import sh.crit.e2d.ownership.node.OwnerState.Stopped;
import sh.crit.e2d.ownership.node.OwnerState.TakenOver;
import sh.crit.e2d.ownership.node.Participant.Intent;
import sh.crit.e2d.ownership.node.Participant.Mark;
import sh.crit.e2d.ownership.node.Participant.Role;
import sh.crit.e2d.ownership.start.StartVerdict;

/**
 * All that a node knows about the ownership of its backup store, apart from the store's last
 * answer.
 *
 * @param store a digest of the store's URL; empty without a store
 * @param cluster the cluster ID of the node's data; 0 without data
 * @param unlisted whether etcd was started on the owner's record alone, before the backups had been
 *     listed
 * @param directoryStart when etcd last started without a running quorum, if the store is a
 *     directory. The time is kept after the start is confirmed; see {@link EtcdStart.OnDirectory}
 * @param servedBeside the other clusters whose nodes were reachable while this cluster served as
 *     the owner
 */
public record NodeOwnership(
    String store,
    long cluster,
    OwnerState state,
    EtcdStart start,
    boolean unlisted,
    OptionalLong directoryStart,
    HomeMachine home,
    Set<Long> servedBeside) {

  private static final OwnerState CURRENT = new OwnerState.Current();
  private static final EtcdStart CONFIRMED = new EtcdStart.Confirmed();

  public static final NodeOwnership NONE = fresh("", 0, HomeMachine.UNKNOWN);

  private static NodeOwnership fresh(String store, long cluster, HomeMachine home) {
    return new NodeOwnership(
        store, cluster, CURRENT, CONFIRMED, false, OptionalLong.empty(), home, Set.of());
  }

  /** Returns the digest by which a node saves and gossips the URL of its store. */
  public static String digest(String url) {
    return url.isEmpty() ? "" : Integer.toHexString(url.hashCode());
  }

  /** Returns the knowledge after an event. */
  public NodeOwnership next(NodeEvent event) {
    return switch (event) {
      case NodeEvent.Inspected found -> inspected(found);
      case NodeEvent.ClusterFound found ->
          in(new Neighbour(HexId.format(found.cluster())))
              .at(found.joins() ? new HomeMachine.Joined() : home, servedBeside);
      case NodeEvent.Ordered _ -> confirmed(new TakenOver()).dated(OptionalLong.empty());
      case NodeEvent.Answered(Ownership answer, boolean owned) when isTakenOver() ->
          owned && answer.verdict() == Verdict.TAKEN ? in(CURRENT).answered(answer) : this;
      case NodeEvent.Answered answer -> answered(answer.ownership());
      case NodeEvent.Started started -> started(started);
      case NodeEvent.StartedEarly _ -> unchecked(new EtcdStart.Undated(), true);
      case NodeEvent.Redated(long millis) ->
          with(state, start.isUnchecked() ? new EtcdStart.Unchecked(millis) : start, unlisted)
              .dated(directoryStart.isPresent() ? OptionalLong.of(millis) : directoryStart);
      case NodeEvent.Gossiped gossip when isTakenOver() ->
          gossip.members().quorum() ? in(CURRENT) : this;
      case NodeEvent.Gossiped gossip -> gossiped(gossip.members(), gossip.ownership());
      case NodeEvent.Served served -> served(served);
    };
  }

  /**
   * Starts over if the store or the cluster has changed. The home machine is kept for the same
   * store, because a node on a cloned disk is still a clone after an in-place restore.
   */
  private NodeOwnership inspected(NodeEvent.Inspected found) {
    boolean sameStore = found.store().equals(store);
    boolean keepsHome =
        sameStore && found.cluster() != 0 && (cluster != 0 || home instanceof HomeMachine.Joined);
    NodeOwnership next =
        sameStore && found.cluster() == cluster
            ? this
            : fresh(found.store(), found.cluster(), keepsHome ? home : HomeMachine.UNKNOWN);
    return next.home instanceof HomeMachine.Unknown && !next.store.isEmpty()
        ? next.at(found.here(), next.servedBeside)
        : next;
  }

  private NodeOwnership answered(Ownership answer) {
    if (answer.isOwner()) {
      return confirmed(CURRENT);
    }
    if (cluster == 0) {
      return answeredWithoutData(answer);
    }
    if (state instanceof Stopped) {
      return this;
    }
    boolean replaced = state instanceof Replaced;
    if (answer.verdict() == Verdict.VACANT) {
      return confirmed(replaced ? state.saved() : CURRENT);
    }
    if (answer.verdict() == Verdict.TAKEN && !replaced) {
      return in(new Replaced(answer.owner(), isOutdated()));
    }
    return switch (answer.finding()) {
      case SERVED_THROUGH ->
          confirmed(replaced ? state.saved() : new ServedThrough()).dated(OptionalLong.empty());
      case OUTDATED ->
          lastStart() instanceof EtcdStart.Confirmed
              ? this
              : in(
                  state instanceof Replaced by
                      ? new Replaced(by.successor(), true)
                      : new Outdated());
      case CLONE -> confirmed(CURRENT);
      case NONE, UNLISTED, NEIGHBOUR, OUTSIDER, OTHER_PAIR -> this;
    };
  }

  /** A claim without a cluster ID may come to nothing, so it is no new owner yet. */
  private NodeOwnership answeredWithoutData(Ownership answer) {
    return switch (answer.ownerId().isEmpty() ? Finding.NONE : answer.finding()) {
      case NEIGHBOUR -> in(new Neighbour(answer.ownerId()));
      case OUTSIDER -> in(new Outsider(answer.ownerId()));
      default -> this;
    };
  }

  private NodeOwnership started(NodeEvent.Started event) {
    NodeOwnership next =
        dated(event.directory() ? OptionalLong.of(event.millis()) : OptionalLong.empty());
    return event.ownership().filter(answer -> answer.finding() != Finding.UNLISTED).isPresent()
        ? next
        : next.unchecked(new EtcdStart.Unchecked(event.millis()), event.ownership().isPresent());
  }

  /**
   * The cluster is stopped only if a majority finds it outdated, because a single node may have
   * restarted while the others served.
   */
  private NodeOwnership gossiped(MemberStates members, Optional<Ownership> answer) {
    if (answer.filter(Ownership::isOwner).isPresent()) {
      return this;
    }
    if (members.isMajority(announced(answer), State.OUTDATED)) {
      Optional<String> successor = answer.map(Ownership::owner).filter(name -> !name.isEmpty());
      return state instanceof Stopped ? this : in(new Stopped(successor.orElse("another cluster")));
    }
    if (state instanceof Stopped) {
      // If a majority owns the store, this node has missed the operator's takeover, and accepts it.
      return members.isMajority(State.NONE, State.OWNER)
          ? confirmed(CURRENT).dated(OptionalLong.empty())
          : this;
    }
    NodeOwnership next = hasJoinedUnchecked(members) ? dated(OptionalLong.empty()) : this;
    return members.quorum() && state instanceof Replaced
        ? next.in(isOutdated() ? new Outdated() : CURRENT)
        : next;
  }

  private boolean hasJoinedUnchecked(MemberStates members) {
    return !start.isUnchecked() && members.isMajority(State.NONE, State.UNCHECKED, State.OUTDATED);
  }

  private NodeOwnership served(NodeEvent.Served event) {
    if (event.ownership().isOwner()) {
      Stream<Long> all = Stream.concat(servedBeside.stream(), event.beside().stream());
      return at(event.here(), all.collect(Collectors.toUnmodifiableSet()));
    }
    return event.ownership().verdict() == Verdict.VACANT && home instanceof HomeMachine.Joined
        ? at(event.here(), servedBeside)
        : this;
  }

  /** Returns the knowledge that the node has after a restart. */
  public NodeOwnership saved() {
    return with(state.saved(), start, false);
  }

  public boolean isTakenOver() {
    return state instanceof TakenOver;
  }

  private boolean isOutdated() {
    return state instanceof Outdated || (state instanceof Replaced by && by.outdated());
  }

  /** Whether a start of etcd without a running quorum has to be reported to {@link #next}. */
  public boolean tracksStart() {
    return !isTakenOver() && !(state instanceof ServedThrough);
  }

  /** Returns the start by which the node tells whether its cluster had been replaced before. */
  public EtcdStart lastStart() {
    return start.isUnchecked() || directoryStart.isEmpty()
        ? start
        : new EtcdStart.OnDirectory(directoryStart.getAsLong());
  }

  /** Returns the answer that overrides the store's, after a replacement or a takeover. */
  public Optional<Ownership> overriding() {
    Finding finding = state instanceof Stopped ? Finding.OUTDATED : Finding.NONE;
    return (isTakenOver()
            ? Optional.of(Ownership.of(Verdict.OWNER, ""))
            : state.replacedBy().map(by -> Ownership.of(Verdict.TAKEN, by).with(finding)))
        .map(Ownership::afterAsking);
  }

  /** Returns the state to gossip to the other members, given the store's current answer. */
  public State announced(Optional<Ownership> answer) {
    if (isOutdated() || state instanceof Stopped) {
      return State.OUTDATED;
    }
    if (start.isUnchecked()) {
      return State.UNCHECKED;
    }
    if (answer.filter(Ownership::isOwner).isPresent()) {
      return State.OWNER;
    }
    return answer.filter(a -> a.finding() == Finding.CLONE).isPresent() ? State.COPY : State.NONE;
  }

  /**
   * Describes this node for the protocol.
   *
   * @param verdict the verdict in the node's last decision
   */
  public Participant participant(
      ClusterInstance instance,
      Participant.Place place,
      MemberStates members,
      StartVerdict verdict) {
    Set<Mark> marks = EnumSet.noneOf(Mark.class);
    if (!home.equals(place.machine())) {
      marks.add(Mark.MOVED);
    }
    if (members.anyClone()) {
      marks.add(Mark.CLONE);
    }
    if (unlisted) {
      marks.add(Mark.UNLISTED);
    }
    EtcdStart last = hasJoinedUnchecked(members) ? new EtcdStart.Undated() : lastStart();
    Role idle = cluster == 0 ? Role.EMPTY : Role.DOWN;
    return new Participant(
        instance,
        members.quorum() ? Role.SERVING : idle,
        intent(members.quorum(), verdict),
        place,
        new Participant.Past(false, false, "", state.saved(), last, marks, Optional.empty()));
  }

  /**
   * A node without data asks only if the owner holds it up. If it is about to join a cluster, it
   * could mistake that cluster's answer for a rival's.
   */
  private Intent intent(boolean quorum, StartVerdict verdict) {
    if (state instanceof Stopped) {
      return Intent.WATCH;
    }
    if (quorum || verdict == StartVerdict.CLAIM) {
      return Intent.CLAIM;
    }
    boolean asks =
        cluster == 0
            ? verdict == StartVerdict.AWAIT_OWNER || verdict == StartVerdict.REFUSE
            : !(state instanceof Replaced);
    return asks ? Intent.ASK : Intent.WATCH;
  }

  private NodeOwnership confirmed(OwnerState next) {
    return with(next, CONFIRMED, false);
  }

  private NodeOwnership unchecked(EtcdStart how, boolean onRecord) {
    return with(state instanceof ServedThrough ? CURRENT : state, how, onRecord);
  }

  private NodeOwnership in(OwnerState next) {
    return with(next, start, unlisted);
  }

  private NodeOwnership with(OwnerState next, EtcdStart how, boolean onRecord) {
    return new NodeOwnership(
        store, cluster, next, how, onRecord, directoryStart, home, servedBeside);
  }

  private NodeOwnership dated(OptionalLong millis) {
    return new NodeOwnership(store, cluster, state, start, unlisted, millis, home, servedBeside);
  }

  private NodeOwnership at(HomeMachine here, Set<Long> beside) {
    return new NodeOwnership(store, cluster, state, start, unlisted, directoryStart, here, beside);
  }
}
