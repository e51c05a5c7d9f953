package sh.crit.e2d.core.internal.engine.owner;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.observe.MemberNodes;
import sh.crit.e2d.core.internal.state.OwnerMemory.Content;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.OwnerInfo.State;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Finding;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Mark;

/**
 * What a node knows about whether another cluster has replaced its own as the owner of the backup
 * store. The store names its owner in an owner record. This type is immutable: the method for each
 * event returns the updated knowledge.
 *
 * @param saved the part that survives a restart
 * @param unlisted whether etcd was started based on the owner record alone, before the store's
 *     backups had been listed
 * @param outdated whether this node has found that it started after its cluster was replaced
 */
record OwnerKnowledge(Content saved, boolean unlisted, boolean outdated) {
  /**
   * A placeholder for a new member's home (its address and machine fingerprint). It stays until the
   * store confirms the member's cluster, which may be a clone of the real owner.
   */
  private static final String JOINED = "joined";

  static OwnerKnowledge of(Content saved) {
    return new OwnerKnowledge(saved, false, false);
  }

  private OwnerKnowledge with(Content next) {
    return new OwnerKnowledge(next, unlisted, outdated);
  }

  /** Whether both the owner record and the listing of backups show this cluster as the owner. */
  static boolean isOwner(Ownership ownership) {
    return ownership.verdict() == Verdict.OWNER && ownership.finding() != Finding.UNLISTED;
  }

  boolean isReplaced() {
    return !saved.replacedBy().isEmpty();
  }

  boolean isUnchecked() {
    return saved.startedMillis() != 0;
  }

  /**
   * Returns when etcd started without a quorum, or 0. The time shows whether the cluster had
   * already been replaced.
   */
  long startMillis() {
    return isUnchecked() ? saved.startedMillis() : saved.coldStartMillis();
  }

  /**
   * Returns fresh knowledge after the backup store or the cluster ID has changed. The home (address
   * and fingerprint) is kept for the same store, because a node on a cloned disk is still a clone
   * after an in-place restore.
   */
  OwnerKnowledge startingOver(String store, long cluster) {
    boolean keepsHome =
        store.equals(saved.store())
            && cluster != 0
            && (saved.cluster() != 0 || saved.home().equals(JOINED));
    return of(Content.of(store, cluster, keepsHome ? saved.home() : ""));
  }

  OwnerKnowledge joining() {
    return at(JOINED);
  }

  OwnerKnowledge at(String home) {
    return with(saved.servedAt(home, saved.outranked()));
  }

  /** Returns the knowledge after a round of the protocol that decides who owns the store. */
  OwnerKnowledge after(Ownership ownership) {
    if (isOwner(ownership)) {
      return cleared();
    }
    if (saved.cluster() == 0 || saved.stopped()) {
      return this;
    }
    if (ownership.verdict() == Verdict.VACANT) {
      return of(saved.withTimes(0, 0));
    }
    if (ownership.verdict() == Verdict.TAKEN && !isReplaced()) {
      return with(saved.withSuccessor(ownership.owner(), false));
    }
    return switch (ownership.finding()) {
      case SERVED_THROUGH -> of(saved.withTimes(Long.MAX_VALUE, 0).withColdStart(0));
      case OUTDATED -> new OwnerKnowledge(saved, unlisted, startMillis() != 0);
      case CLONE -> cleared();
      case NONE, UNLISTED -> this;
    };
  }

  /** Returns the knowledge after the store or the operator has allowed this cluster to run. */
  OwnerKnowledge cleared() {
    return of(saved.cleared());
  }

  /** Returns the knowledge after the operator has made this cluster the store's owner. */
  OwnerKnowledge ordered() {
    return of(saved.cleared().withColdStart(0));
  }

  /** Whether the engine's decision starts etcd while the cluster has no running quorum. */
  boolean startsCold(EngineState at, MemberNodes nodes) {
    return at.decision()
            .step()
            .filter(s -> s instanceof Step.StartExisting || s instanceof Step.Recover)
            .isPresent()
        && at.seen().cluster().value().isEmpty()
        && nodes.others().noneMatch(node -> node.status() == NodeStatus.RUNNING)
        && !saved.hasServedThrough();
  }

  /**
   * Returns the knowledge after etcd was started while the cluster had no running quorum.
   *
   * @param ownership the store's last answer about its owner
   * @param directory whether the store is a directory
   */
  OwnerKnowledge startedAt(long millis, Optional<Ownership> ownership, boolean directory) {
    long start = Math.max(1, millis);
    Content next = saved.withColdStart(directory ? start : 0);
    return ownership.filter(s -> s.finding() != Finding.UNLISTED).isPresent()
        ? with(next)
        : new OwnerKnowledge(next.withTimes(0, start), ownership.isPresent(), outdated);
  }

  /**
   * Returns the knowledge after e2d's launcher has started etcd ahead of the engine. If the store
   * then shows that the cluster was replaced, etcd is assumed to have started after the
   * replacement.
   */
  OwnerKnowledge startedFirst() {
    return new OwnerKnowledge(saved.withTimes(0, Long.MAX_VALUE), true, outdated);
  }

  /** Returns the knowledge with a corrected start time, after the wall clock was set. */
  OwnerKnowledge redated(long millis) {
    long start = Math.max(1, millis);
    return with(
        saved
            .withTimes(saved.servedMillis(), isUnchecked() ? start : 0)
            .withColdStart(saved.coldStartMillis() == 0 ? 0 : start));
  }

  /**
   * Returns the knowledge, updated from the other members' gossip. The cluster is stopped only if a
   * majority finds it outdated, because a single node may have restarted while the others served.
   */
  OwnerKnowledge afterPeerAnnouncements(MemberNodes nodes, Optional<Ownership> ownership) {
    if (ownership.filter(OwnerKnowledge::isOwner).isPresent()) {
      return this;
    }
    if (nodes.isMajority(Set.of(State.OUTDATED), state(ownership))) {
      String successor =
          ownership.map(Ownership::owner).filter(name -> !name.isEmpty()).orElse("another cluster");
      return saved.stopped()
          ? this
          : with(saved.withTimes(0, saved.startedMillis()).withSuccessor(successor, true));
    }
    if (saved.stopped()) {
      // If a majority reports that the cluster owns the store, this node may have missed the
      // operator's takeover command, and accepts it too.
      return nodes.isMajority(Set.of(State.OWNER), State.NONE) ? ordered() : this;
    }
    Content next = hasJoinedUnchecked(nodes) ? saved.withColdStart(0) : saved;
    return with(nodes.quorum().isPresent() ? next.withSuccessor("", false) : next);
  }

  private boolean hasJoinedUnchecked(MemberNodes nodes) {
    return !isUnchecked() && nodes.isMajority(Set.of(State.UNCHECKED, State.OUTDATED), State.NONE);
  }

  /** Returns the knowledge after a round of the engine in which the cluster has a quorum. */
  OwnerKnowledge servingAt(String home, MemberNodes nodes, Ownership ownership) {
    if (!isOwner(ownership)) {
      return ownership.verdict() == Verdict.VACANT && saved.home().equals(JOINED) ? at(home) : this;
    }
    return with(
        saved.servedAt(
            home,
            Stream.concat(saved.outranked().stream(), nodes.otherClusterIds())
                .collect(Collectors.toUnmodifiableSet())));
  }

  /** Returns the state to announce to the other members, given the store's current answer. */
  State state(Optional<Ownership> ownership) {
    if (outdated || saved.stopped()) {
      return State.OUTDATED;
    }
    if (isUnchecked()) {
      return State.UNCHECKED;
    }
    if (ownership.filter(OwnerKnowledge::isOwner).isPresent()) {
      return State.OWNER;
    }
    return ownership.filter(s -> s.finding() == Finding.CLONE).isPresent()
        ? State.COPY
        : State.NONE;
  }

  /**
   * Returns this node's history for the ownership protocol. If the node joined a majority that had
   * started without checking the store, it does not know their start time. It then assumes the
   * worst: that they started after any replacement.
   */
  Participant.Past past(MemberNodes nodes, String home) {
    Set<Mark> marks = EnumSet.noneOf(Mark.class);
    if (!saved.home().equals(home)) {
      marks.add(Mark.MOVED);
    }
    if (nodes.isAnyOther(State.COPY)) {
      marks.add(Mark.CLONE);
    }
    if (unlisted) {
      marks.add(Mark.UNLISTED);
    }
    if (isReplaced()) {
      marks.add(Mark.REPLACED);
    }
    boolean joined = hasJoinedUnchecked(nodes);
    if (!joined && !isUnchecked()) {
      marks.add(Mark.CHECKED);
    }
    return new Participant.Past(
        false, false, "", saved.servedMillis(), joined ? Long.MAX_VALUE : startMillis(), marks);
  }
}
