package sh.crit.e2d.brain.internal.recovery;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.QuorumLossState;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.brain.internal.bootstrap.LeftOutNodes;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.EventMemory;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.RecoveryBallot;

/**
 * Recovers a cluster that has lost its majority, using the freshest remaining data (situation 11 in
 * the manual).
 *
 * <p>The loss must have been certain for {@code healthCheckTimeout}. A few seconds are enough if
 * the survivors have all acknowledged writes (see {@link QuorumLossDetector}) or the volumes of the
 * majority cannot come back. Then the survivors stop their etcds, which serve no client without a
 * quorum, so that each log can be read completely. As in Raft, the freshest log is the one whose
 * last entry has the highest term, then the highest index. The node with that log is the candidate,
 * and proposes itself in a {@link RecoveryBallot}. As in Paxos, a node votes for a ballot with a
 * promise. The candidate acts when its ballot is the last promise of every reachable node, itself
 * included, and its data still matches the ballot.
 *
 * <p><b>Two candidates never both act.</b> Each needs the promise of the other. Let A act on ballot
 * n and B on ballot m, with n below m. For m, B needs A's promise.
 *
 * <ul>
 *   <li>If A promised m before it acted, its last promise was not n, so it did not act on n.
 *   <li>If A acted first, from then on its log is ahead of B's and it has a quorum on its own, so
 *       it never promises m.
 * </ul>
 *
 * <p>A node that restarts forgets its promises. But each ballot identifies the e2d process that
 * proposed it, so an old promise does not count for a new ballot. In a recovery after a change of
 * addresses, a node does save which candidate got its promise, see {@link #awaitCandidate}.
 *
 * <p>The freshest data is used even if an earlier comparison found that it differs from the other
 * members' data.
 */
public final class Recovery {
  private static final List<ErrorCode> OUT_OF_REACH =
      List.of(ErrorCode.UNREACHABLE, ErrorCode.WRONG_KEY);

  private Recovery() {}

  /** Returns the memory, updated with the state of the quorum loss and with this node's promise. */
  public static Memory update(RuleContext context) {
    Memory memory = context.memory();
    if (QuorumLossDetector.isImpossible(context)) {
      return memory.withQuorumLoss(QuorumLossState.NONE);
    }
    QuorumLossDetector loss = QuorumLossDetector.of(context);
    if (!loss.isCertain()) {
      boolean reading = !QuorumLossDetector.unread(context).isEmpty();
      return memory.withQuorumLoss(
          reading
              ? new QuorumLossState(memory.quorumLoss().sinceNanos(), Optional.empty(), false)
              : QuorumLossState.NONE);
    }
    long now = context.nowNanos();
    boolean slept =
        now - memory.memberFailures().lookedNanos() > context.spec().presence().toNanos();
    QuorumLossState before = slept ? QuorumLossState.NONE : memory.quorumLoss();
    long since = before.sinceNanos().orElse(now);
    boolean ripe =
        isDue(context, loss, since) && loss.survivors().stream().noneMatch(s -> s.running());
    RuleContext settled =
        context.with(isOverdue(context, since) ? withoutUnreadable(context) : memory);
    Optional<RecoveryBallot> promise = ripe ? promise(settled, loss, before) : Optional.empty();
    boolean binding =
        loss.separated()
            && context.data().isIntact()
            && promise.filter(b -> !b.peerUrl().equals(context.self().peerUrl())).isPresent();
    return settled
        .memory()
        .withQuorumLoss(new QuorumLossState(OptionalLong.of(since), promise, binding));
  }

  /**
   * Returns the memory with a backup marked as rejected, if the last step could not verify that
   * backup because its store was unreachable or the encryption key was wrong.
   */
  private static Memory withoutUnreadable(RuleContext context) {
    Memory memory = context.memory();
    return context
        .seen()
        .lastStep()
        .filter(r -> r.step() instanceof Step.Prove)
        .filter(r -> r.failure().filter(OUT_OF_REACH::contains).isPresent())
        .flatMap(r -> EventMemory.backup(r.step()))
        .map(b -> memory.withRestoreProgress(memory.restoreProgress().withRejected(b)))
        .orElse(memory);
  }

  /**
   * Whether the recovery is due. If recovery is left to the operator, it is never due, so that no
   * node proposes or promises anything.
   */
  private static boolean isDue(RuleContext context, QuorumLossDetector loss, long since) {
    Duration timeout =
        skipsTimeout(context, loss)
            ? context.spec().presence().multipliedBy(2)
            : context.spec().healthTimeout();
    return !context.spec().operatorRecovers() && context.nowNanos() - since > timeout.toNanos();
  }

  private static boolean skipsTimeout(RuleContext context, QuorumLossDetector loss) {
    return loss.separated()
        || areVolumesLost(context, loss)
        || InterruptedBootstrap.explains(context, loss);
  }

  private static boolean areVolumesLost(RuleContext context, QuorumLossDetector loss) {
    return (isLossByTermination(context, loss) && !mayKeepVolumes(context))
        || areLongGone(context, loss);
  }

  /**
   * Whether the platform has confirmed that the machines of all missing voters are gone. A machine
   * that has come back without data does not count, because it may be waiting for its disk.
   */
  private static boolean isLossByTermination(RuleContext context, QuorumLossDetector loss) {
    DataDescriptor freshest = loss.freshest().data();
    List<Long> surviving = loss.survivors().stream().map(s -> s.data().memberId()).toList();
    return VotersGone.isMajorityGone(context, freshest)
        && freshest.members().stream()
            .filter(m -> !m.learner() && !surviving.contains(m.id()))
            .allMatch(context.goneMachines()::has);
  }

  /**
   * Whether this node or a reachable peer may have {@code cluster.keepVolumes} enabled. That
   * includes a peer that does not report the setting.
   */
  private static boolean mayKeepVolumes(RuleContext context) {
    return context.spec().keepsVolume()
        || context.clusterPeers().stream()
            .anyMatch(p -> p.machine().filter(MachineInfo::losesVolume).isEmpty());
  }

  /**
   * Whether the missing voters' machines were terminated so long ago that their volumes will not
   * come back. A replacement node started too late to measure that time, so it relies on the
   * survivor that proposes a recovery.
   */
  private static boolean areLongGone(RuleContext context, QuorumLossDetector loss) {
    return context.hasHeld(Turnover.Condition.MAJORITY_GONE, context.spec().healthTimeout())
        || (context.clusterPeers().stream().anyMatch(p -> p.recovery().isPresent())
            && loss.freshest().data().members().stream().anyMatch(context.goneMachines()::has));
  }

  /**
   * Returns the ballot that this node promises, which is that of the node with the freshest data.
   * That may be this node.
   */
  private static Optional<RecoveryBallot> promise(
      RuleContext context, QuorumLossDetector loss, QuorumLossState before) {
    QuorumLossDetector.Survivor best = loss.freshest();
    Optional<RecoveryBallot> own = before.promise();
    if (!best.peerUrl().equals(context.self().peerUrl())) {
      return context.clusterPeers().stream()
          .filter(p -> p.peerUrl().equals(best.peerUrl()))
          .flatMap(p -> p.recovery().stream())
          .filter(b -> describes(b, best))
          .filter(b -> b.restores() == fresherBackup(context, loss).isPresent())
          .filter(b -> b.number() >= own.map(RecoveryBallot::number).orElse(0L))
          .findFirst()
          .or(() -> own)
          .or(() -> invitation(loss));
    }
    if (!loss.separated()
        && awaitsStore(context, loss, before.sinceNanos().orElse(context.nowNanos()))) {
      return own;
    }
    long highest = ballots(context).mapToLong(RecoveryBallot::number).max().orElse(0);
    Optional<BackupState.Offer> fresher = fresherBackup(context, loss);
    if (fresher.filter(b -> !FresherBackup.isVerified(context, b)).isPresent()) {
      return Optional.empty();
    }
    String backup = fresher.map(BackupState.Offer::id).orElse("");
    boolean stands =
        own.filter(b -> describes(b, best) && b.backup().equals(backup))
            .filter(b -> b.number() >= highest)
            .isPresent();
    return stands ? own : Optional.of(proposal(context, best, highest + 1, backup));
  }

  /**
   * Returns a placeholder ballot, which informs the node with the freshest data that etcd has run
   * here without finding a quorum. That node may have started later, and so cannot know this. It
   * then proposes a real ballot with a higher number.
   */
  private static Optional<RecoveryBallot> invitation(QuorumLossDetector loss) {
    QuorumLossDetector.Survivor best = loss.freshest();
    return loss.separated()
        ? Optional.of(
            new RecoveryBallot(
                0,
                "",
                best.name(),
                best.peerUrl(),
                best.data().clusterId(),
                best.data().lastTerm(),
                best.data().index(),
                ""))
        : Optional.empty();
  }

  /**
   * Returns a backup that is fresher than the survivors' data; always empty if a majority still has
   * its data.
   */
  private static Optional<BackupState.Offer> fresherBackup(
      RuleContext context, QuorumLossDetector loss) {
    return loss.separated() ? Optional.empty() : FresherBackup.than(context, loss.freshest());
  }

  /**
   * Whether to wait for a backup store that does not answer. The wait is limited, because the
   * cluster can continue with the survivors' data.
   */
  private static boolean awaitsStore(RuleContext context, QuorumLossDetector loss, long since) {
    return FresherBackup.unknown(context, loss.freshest()).isPresent()
        && !isOverdue(context, since);
  }

  private static boolean isOverdue(RuleContext context, long since) {
    return context.nowNanos() - since > 2 * context.spec().healthTimeout().toNanos();
  }

  private static Stream<RecoveryBallot> ballots(RuleContext context) {
    return Stream.concat(
        context.memory().quorumLoss().promise().stream(),
        context.clusterPeers().stream().flatMap(p -> p.recovery().stream()));
  }

  private static boolean describes(RecoveryBallot ballot, QuorumLossDetector.Survivor survivor) {
    return ballot.peerUrl().equals(survivor.peerUrl())
        && ballot.clusterId() == survivor.data().clusterId()
        && ballot.lastTerm() == survivor.data().lastTerm()
        && ballot.lastIndex() == survivor.data().index();
  }

  private static RecoveryBallot proposal(
      RuleContext context, QuorumLossDetector.Survivor best, long number, String backup) {
    return new RecoveryBallot(
        number,
        context.self().instance() + "-" + number,
        best.name(),
        best.peerUrl(),
        best.data().clusterId(),
        best.data().lastTerm(),
        best.data().index(),
        backup);
  }

  /**
   * Keeps a stopped member from starting while other nodes, which have just stopped etcd to compare
   * their data, are still reading their data directories. Otherwise the members would stop and
   * start alternately.
   */
  public static Optional<Decision> awaitReading(RuleContext context) {
    List<Awaited> unread = QuorumLossDetector.unread(context);
    return context.memory().quorumLoss().sinceNanos().stream()
        .filter(since -> !unread.isEmpty() && !isOverdue(context, since))
        .mapToObj(since ->
            new DecisionBuilder(context, Situation.MAJORITY_LOST)
                .wait(NodeStatus.WAITING, "the nodes compare their data", unread))
        .findFirst();
  }

  /**
   * Keeps a member from starting while the candidate that got its promise is unreachable. That
   * candidate may have recovered the cluster without being able to announce it.
   */
  public static Optional<Decision> awaitCandidate(RuleContext context) {
    String candidate = context.state().promisedTo();
    if (candidate.isEmpty()
        || AbandonedCopies.areAllKnown(context)
        || context.clusterPeers().stream()
            .anyMatch(p -> p.name().equals(candidate) && p.data().isIntact())) {
      return Optional.empty();
    }
    return Optional.of(
        new DecisionBuilder(context, Situation.MAJORITY_LOST)
            .wait(
                "node " + candidate + " may have recovered the cluster without this member",
                WaitingState.RECOVERY.of("that node; or, if it is permanently lost")));
  }

  /**
   * Whether a recovery is due because machines are gone, so that a started etcd would be stopped
   * again at once. Counting the voters is not enough, because the outdated member list of a node
   * that has just left may still show a majority.
   */
  public static boolean isDueForGoneMachines(RuleContext context) {
    OptionalLong since = context.memory().quorumLoss().sinceNanos();
    if (since.isEmpty()) {
      return false;
    }
    QuorumLossDetector loss = QuorumLossDetector.of(context);
    return loss.isCertain()
        && areVolumesLost(context, loss)
        && isDue(context, loss, since.getAsLong());
  }

  /** Returns the decision for the next step of the recovery; empty unless the loss is certain. */
  public static Optional<Decision> decide(RuleContext context) {
    QuorumLossState quorumLoss = context.memory().quorumLoss();
    if (quorumLoss.sinceNanos().isEmpty()) {
      return Optional.empty();
    }
    QuorumLossDetector loss = QuorumLossDetector.of(context);
    if (!loss.isCertain()) {
      return Optional.empty();
    }
    DecisionBuilder builder = new DecisionBuilder(context, Situation.MAJORITY_LOST);
    if (context.spec().operatorRecovers()) {
      return Optional.of(
          builder.wait(
              NodeStatus.WAITING,
              loss.describe() + "; recovery is left to the operator",
              List.of(WaitingState.MANUAL_RECOVERY.of(loss.freshest().name()))));
    }
    if (!isDue(context, loss, quorumLoss.sinceNanos().getAsLong())) {
      return Optional.of(
          builder.wait(
              NodeStatus.WAITING,
              loss.describe(),
              List.of(
                  WaitingState.MOMENT.of(
                      (skipsTimeout(context, loss) ? "a few seconds" : "healthCheckTimeout")
                          + " to pass; then the cluster recovers from the data of "
                          + loss.freshest().name()))));
    }
    if (context.etcd().running()) {
      return Optional.of(
          builder.step(
              NodeStatus.DEGRADED,
              loss.describe() + "; the nodes compare their data",
              new Step.Halt(context.self().clientUrl())));
    }
    return Optional.of(agree(context, loss, builder));
  }

  private static Decision agree(
      RuleContext context, QuorumLossDetector loss, DecisionBuilder builder) {
    String reason = loss.describe() + "; the most recent data is on " + loss.freshest().name();
    List<Awaited> running =
        loss.survivors().stream()
            .filter(QuorumLossDetector.Survivor::running)
            .map(s ->
                WaitingState.OTHER_NODE.of(
                    "etcd on " + s.name() + " to stop, so that its log can be read"))
            .toList();
    if (!running.isEmpty()) {
      return builder.wait(NodeStatus.WAITING, reason, running);
    }
    return unproven(context, loss, builder, reason)
        .orElseGet(() -> promised(context, loss, builder, reason));
  }

  /**
   * Decides to verify a fresher backup before this node moves its own data aside to restore it;
   * empty if no verification is needed.
   */
  private static Optional<Decision> unproven(
      RuleContext context, QuorumLossDetector loss, DecisionBuilder builder, String reason) {
    return fresherBackup(context, loss)
        .filter(b -> context.data().isIntact() && !FresherBackup.isVerified(context, b))
        .map(b ->
            builder.step(
                NodeStatus.RESTORING,
                reason + ", and backup " + b.id() + " may be more recent",
                new Step.Prove(b)));
  }

  private static Decision promised(
      RuleContext context, QuorumLossDetector loss, DecisionBuilder builder, String reason) {
    Optional<RecoveryBallot> own = context.memory().quorumLoss().promise();
    boolean candidate = own.filter(b -> b.peerUrl().equals(context.self().peerUrl())).isPresent();
    boolean movesDataAside =
        own.filter(RecoveryBallot::restores).isPresent() && context.data().isIntact();
    if (!candidate && !movesDataAside) {
      return builder.wait(NodeStatus.WAITING, reason, List.of(awaited(context, loss, own)));
    }
    List<Awaited> unreachable =
        context.clusterPeers().stream()
            .filter(p -> !p.recovery().equals(own))
            .map(NodeInfo::name)
            .map(n -> WaitingState.OTHER_NODE.of("the promise of " + n))
            .toList();
    if (!unreachable.isEmpty()) {
      return builder.wait(NodeStatus.WAITING, reason, unreachable);
    }
    List<Awaited> missing =
        movesDataAside ? LeftOutNodes.missing(context, Recovery::willBeEmpty) : List.of();
    if (!missing.isEmpty()) {
      return builder.wait(
          NodeStatus.WAITING,
          reason
              + "; backup "
              + own.get().backup()
              + " is more recent, but too few nodes can restore it",
          missing);
    }
    return movesDataAside
        ? builder.step(
            NodeStatus.RESTORING,
            reason + ", and backup " + own.get().backup() + " is more recent",
            new Step.MoveAside(Step.MoveAside.BEHIND_BACKUP, 0))
        : builder.step(NodeStatus.STARTING, reason, new Step.Recover(own.get()));
  }

  /** Whether the peer can take part in a restore, either at once or after moving its data aside. */
  private static boolean willBeEmpty(NodeInfo peer) {
    return !peer.etcdRunning() && (peer.data().isAbsent() || peer.data().isIntact());
  }

  private static Awaited awaited(
      RuleContext context, QuorumLossDetector loss, Optional<RecoveryBallot> own) {
    String freshest = loss.freshest().name();
    Optional<Awaited> unknown =
        own.isEmpty() && !loss.separated()
            ? FresherBackup.unknown(context, loss.freshest())
            : Optional.empty();
    if (unknown.isPresent()) {
      return unknown.get().with("; without it the cluster recovers from the data of " + freshest);
    }
    return WaitingState.OTHER_NODE.of(
        own.filter(RecoveryBallot::restores).isPresent()
            ? freshest + " to move its data aside for backup " + own.get().backup()
            : freshest + " to recover the cluster from its data");
  }
}
