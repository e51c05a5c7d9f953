package sh.crit.e2d.brain.internal.context;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.OwnerInfo;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Finding;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.start.StartVerdict;

/**
 * Keeps a node from restoring or starting a cluster while another cluster owns the backup store
 * (situation 29 in the manual). A node checks for an owner early, but takes ownership only right
 * before its etcd starts. So an owner that returns in the meantime keeps the store.
 */
public final class StoreOwners {
  private static final String COPY =
      "to clone it, set snapshot.restoreFrom to its store"
          + " and snapshot.file to a different one";

  private static final String OWNER_LIVES = "another cluster owns the backup store";

  private StoreOwners() {}

  /**
   * Delays this node's vote for a restore while another cluster may own the store. A node that
   * cannot read the store gets the backup from another node, and leaves the ownership check to that
   * node.
   */
  public static Optional<Decision> beforePromise(RuleContext context) {
    if (context.store().value().isPresent()) {
      return whileOwned(context);
    }
    return context
        .seen()
        .backup()
        .value()
        .filter(own -> own.kind() == BackupState.Kind.HOLDS)
        .map(any -> awaitStore(context));
  }

  /**
   * Delays the start of etcd until this cluster may use the store. This applies while there is no
   * quorum. A store that has failed to answer causes no delay.
   */
  public static Optional<Decision> beforeStart(RuleContext context) {
    if (context.store().isPending()) {
      return Optional.of(awaitStore(context));
    }
    return claim(context).or(() -> whileOwned(context));
  }

  /** If the store is free, waits until this cluster has taken ownership of it. */
  public static Optional<Decision> claim(RuleContext context) {
    return verdict(context) == StartVerdict.CLAIM
        ? Optional.of(
            wait(
                context,
                StartVerdict.CLAIM,
                WaitingState.MOMENT.of("the backup store to record this cluster as its owner")))
        : Optional.empty();
  }

  /** Waits while the store's owner still has time to answer, and refuses if that owner is alive. */
  public static Optional<Decision> whileOwned(RuleContext context) {
    return verdict(context) == StartVerdict.AWAIT_OWNER
        ? Optional.of(
            wait(
                context,
                StartVerdict.AWAIT_OWNER,
                WaitingState.OWNER_ASKED.of(owner(context) + BackupState.TO_ANSWER)))
        : refuse(context);
  }

  /**
   * Stops etcd if another cluster had already replaced this one before it started. The member then
   * stays stopped, even while the other members still have a quorum.
   */
  public static Optional<Decision> stopReplaced(RuleContext context) {
    if (verdict(context) != StartVerdict.STOP) {
      return Optional.empty();
    }
    return Optional.of(
        context.etcd().running()
            ? new DecisionBuilder(context, Situation.STORE_OWNED)
                .step(
                    NodeStatus.DEGRADED,
                    owner(context) + " had replaced this cluster before it started",
                    new Step.StopReplaced())
                .because(StartVerdict.STOP)
            : replacedBy(context, owner(context)));
  }

  /**
   * Refuses to start etcd if another member reports that this cluster has been replaced, and this
   * node's own view of the store shows no owner.
   */
  public static Optional<Decision> refuseForMember(RuleContext context) {
    if (!context.hasStore()
        || (context.store().value().isPresent() && !is(context, Verdict.VACANT))
        || context.store().isPending()) {
      return Optional.empty();
    }
    DataDescriptor own = context.data();
    return context.clusterPeers().stream()
        .filter(p -> own.members().stream().anyMatch(m -> p.data().isOf(own.clusterId(), m.id())))
        .flatMap(p -> successorOf(p).stream())
        .findFirst()
        .map(successor -> replacedBy(context, successor));
  }

  /**
   * Refuses to finish a restore that the other initial members have finished, if their cluster has
   * since been replaced.
   */
  public static Optional<Decision> refuseLateMember(RuleContext context, Ballot ballot) {
    return context.clusterPeers().stream()
        .filter(p ->
            !isOwner(context)
                && ballot.founders().stream().anyMatch(f -> f.peerUrl().equals(p.peerUrl())))
        .flatMap(p -> successorOf(p).stream())
        .findFirst()
        .map(successor -> replacedBy(context, successor));
  }

  private static Optional<String> successorOf(NodeInfo node) {
    return node.owner().map(OwnerInfo::replacedBy).filter(name -> !name.isEmpty());
  }

  private static Decision replacedBy(RuleContext context, String successor) {
    return new DecisionBuilder(context, Situation.STORE_OWNED)
        .refuse(
            OWNER_LIVES,
            List.of(
                "etcd stays stopped, because "
                    + successor
                    + " has replaced this one while it was down"),
            WaitingState.REPLACED.of())
        .because(StartVerdict.REFUSE);
  }

  /** Refuses while another cluster is known to own the store. */
  public static Optional<Decision> refuse(RuleContext context) {
    if (!is(context, Verdict.TAKEN)) {
      return Optional.empty();
    }
    DecisionBuilder builder = new DecisionBuilder(context, Situation.STORE_OWNED);
    if (context.data().isIntact()) {
      return Optional.of(replacedBy(context, owner(context)));
    }

    return Optional.of(
        builder
            .refuse(
                OWNER_LIVES,
                List.of("nothing is restored, because the backups belong to " + owner(context)),
                WaitingState.STORE_TAKEN.of(COPY, otherWayOut(context)))
            .because(StartVerdict.REFUSE));
  }

  private static String otherWayOut(RuleContext context) {
    Ownership store = context.store().value().orElseThrow();
    if (store.rival().isPresent()) {
      return "to get the data of "
          + store.rival().get().describe()
          + ", which shared the store, run e2d restore with its backup afterwards";
    }
    return store.finding() == Finding.OUTSIDER
        ? "without that command, the restore begins only if the cloud reports that cluster's machines as terminated"
        : "the restore also begins when that cluster has not answered for "
            + HumanText.duration(context.spec().healthTimeout());
  }

  /** Whether the store records this node's cluster as its owner. */
  public static boolean isOwner(RuleContext context) {
    return is(context, Verdict.OWNER);
  }

  /** Whether the other node's cluster is known not to have replaced this node's cluster. */
  public static boolean isNoSuccessor(RuleContext context, NodeInfo other) {
    long cluster = other.data().clusterId();
    boolean claims = other.owner().filter(o -> o.state() == OwnerInfo.State.OWNER).isPresent();
    return successorOf(other).isPresent()
        || (!claims && context.seen().peers().signs().servedBeside().contains(cluster))
        || (isOwner(context) && context.store().value().orElseThrow().replaced().contains(cluster));
  }

  /**
   * Whether this node had to ask the store's owner if it is still alive. That owner may have
   * written more backups since the initial members chose the backup to restore.
   */
  public static boolean wasAsked(RuleContext context) {
    return context.store().value().filter(Ownership::asked).isPresent();
  }

  /** Waits for a store that has not answered yet, or whose owner could not be read. */
  public static Decision awaitStore(RuleContext context) {
    String owner = "the backup store to report its owner: " + context.store().problem();
    return wait(
        context,
        StartVerdict.AWAIT_OWNER,
        context.store().isPending()
            ? WaitingState.MOMENT.of(owner)
            : WaitingState.OWNER_UNKNOWN.of(owner, COPY));
  }

  private static Decision wait(RuleContext context, StartVerdict verdict, Awaited what) {
    String reason =
        verdict == StartVerdict.CLAIM
            ? "this cluster is taking the backup store over"
            : "another cluster may own the backup store";
    boolean failed = context.store().value().isEmpty() && !context.store().isPending();
    NodeStatus busy = context.data().isIntact() ? NodeStatus.STARTING : NodeStatus.RESTORING;
    return new DecisionBuilder(context, Situation.STORE_OWNED)
        .wait(failed ? NodeStatus.WAITING : busy, reason, List.of(what))
        .because(verdict);
  }

  private static StartVerdict verdict(RuleContext context) {
    return context.store().value().map(StartVerdict::of).orElse(StartVerdict.PROCEED);
  }

  private static boolean is(RuleContext context, Verdict verdict) {
    return context.store().value().filter(s -> s.verdict() == verdict).isPresent();
  }

  private static String owner(RuleContext context) {
    return context.store().value().orElseThrow().owner();
  }
}
