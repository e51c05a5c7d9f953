package sh.crit.e2d.ownership.record;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership.Finding;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.EtcdStart;
import sh.crit.e2d.ownership.node.OwnerState;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Mark;
import sh.crit.e2d.ownership.node.Participant.Role;
import sh.crit.e2d.ownership.record.OwnerRecord.Reason;

/**
 * Decides which cluster owns a backup store, and whether a node's cluster may serve. The decision
 * is a pure function of the store's owner record and the node's state. A node finds out whether the
 * owner is alive by writing a question into that record, where the owner answers.
 */
record OwnerRule(OwnerRecord record, Participant me) {
  /**
   * The number of a store's first timeline, which is the sequence of backups of its first owner.
   * Lower numbers belong to backups that were written without a timeline.
   */
  private static final long FIRST_TIMELINE = 2;

  /**
   * The extended time that an owner has to answer if it may be unable to read the record. The owner
   * needs longer, because it lists the store before it replaces an unreadable record.
   */
  private static final Duration TIME_TO_REWRITE = Duration.ofSeconds(90);

  /** Two sites' clocks are trusted to differ by less than this, if they cannot be compared. */
  private static final Duration CLOCK_ERROR = Duration.ofMinutes(10);

  /** The result of asking the owner. */
  enum Answer {
    PENDING,
    ALIVE,
    SILENT
  }

  /**
   * The decision.
   *
   * @param claim why the store may be claimed; present if the verdict is FREE
   */
  record Ruling(Verdict verdict, Optional<Reason> claim, Finding finding) {
    static final Ruling CLONE = of(Verdict.APART).with(Finding.CLONE);

    static Ruling of(Verdict verdict) {
      return new Ruling(verdict, Optional.empty(), Finding.NONE);
    }

    static Ruling free(Reason why) {
      return new Ruling(Verdict.FREE, Optional.of(why), Finding.NONE);
    }

    Ruling with(Finding other) {
      return new Ruling(verdict, claim, other);
    }
  }

  /** Decides what the store's ownership means for this node. */
  Ruling decide(OwnerRecord.History history, Answer answer, OwnerInquiry inquiry) {
    if (me.intent() == Participant.Intent.ORDER) {
      return Ruling.free(Reason.ORDER);
    }
    if (isOwner()) {
      return Ruling.of(Verdict.OWNER);
    }
    if (isClone()) {
      return me.role() == Role.EMPTY ? Ruling.of(Verdict.TAKEN) : Ruling.CLONE;
    }
    return switch (me.role()) {
      case EMPTY -> ofEmpty(answer);
      case DOWN -> ofDown(answer);
      case SERVING ->
          isPreviousOwner(history) ? ofPreviousOwner(history, answer, inquiry) : ofServing(answer);
    };
  }

  OwnerMachines machines() {
    return new OwnerMachines(record, me);
  }

  /** Whether the record has this node's cluster as the owner. */
  boolean isOwner() {
    if (record.owner().cluster().isEmpty()) {
      return isOwnClaim();
    }
    if (knowsSuccessor() && record.reason() == Reason.TIMELINE) {
      // This cluster was replaced, and is listed as the owner only because the successor's record
      // was lost before the successor's first backup.
      return false;
    }
    return hasOwnersData()
        && machines().areOwn()
        && (!me.isKnownClone() || me.role() == Role.SERVING);
  }

  /**
   * Whether a claim without a cluster ID is this node's. Nodes without data write such a claim, and
   * it belongs to the cluster that they restore.
   */
  private boolean isOwnClaim() {
    return isOnMachineOf(record.owner())
        && !me.asOwner().isAmong(record.replaced())
        && (me.role() != Role.SERVING || me.past().restored())
        && (!me.isKnownClone() || machines().areOwn());
  }

  private boolean knowsSuccessor() {
    return me.past().state().replacedBy().isPresent();
  }

  /** Whether this node's cluster is the owner or a clone of it. */
  boolean hasOwnersData() {
    return record.owner().isSame(me.asOwner());
  }

  boolean isClone() {
    return me.isKnownClone() || me.has(Mark.CLONE);
  }

  /**
   * Whether only nodes with a quorum are asked. This is the case after a recovery from quorum loss,
   * which has abandoned the members without a quorum, so their answers do not count.
   */
  boolean asksQuorum() {
    return !isClone() && me.instance().isRecoveredFrom(record.owner()) && machines().areOwn();
  }

  /**
   * Whether an answer fails to prove that another cluster is running. For example, a node without a
   * quorum may be a member that has yet to join the recovered cluster.
   */
  boolean isInconclusive(OwnerRecord.Exchange answer) {
    return machines().mayBeOwnAnswer(answer)
        || lacksTimestamp(answer)
        || (answer.withoutQuorum()
            && !isClone()
            && me.role() == Role.SERVING
            && me.instance().isRecoveredFrom(record.owner()));
  }

  /**
   * Whether the answer lacks the timestamp that is needed to compare clocks, as in a record written
   * by 1.0.0.
   */
  private boolean lacksTimestamp(OwnerRecord.Exchange answer) {
    return answer.answeredMillis() == 0
        && answer.isOpen()
        && me.role() == Role.SERVING
        && isReplaced();
  }

  /**
   * Whether the owner may have another encryption key. Such an owner cannot read a question, and
   * overwrites it with a record that this node cannot read.
   */
  boolean mayMeetOtherKey() {
    return me.role() == Role.SERVING && me.has(Mark.MOVED) && record.owner().machines().isEmpty();
  }

  Duration timeToAnswer() {
    return mayMeetOtherKey() ? TIME_TO_REWRITE : StoreOwnership.TIME_TO_ANSWER;
  }

  /**
   * Whether this node answers on behalf of the owner. A node on a machine that the record does not
   * list may hold the last copy of the owner's data, so it answers nodes without data. It does not
   * answer a cluster with its own cluster ID, which may be its own cluster.
   */
  boolean answersForOwner() {
    return me.role() == Role.DOWN
        && hasOwnersData()
        && !isClone()
        && !knowsSuccessor()
        && record.exchange().rivals().stream()
            .noneMatch(rival -> rival.cluster().equals(me.instance().cluster()));
  }

  /**
   * Decides for a node without data. If its machine belongs to a rival, a cluster that used the
   * store without owning it, the node must not restore the owner's data.
   */
  private Ruling ofEmpty(Answer answer) {
    boolean ofRival = record.exchange().rivals().stream().anyMatch(this::isOnMachineOf);
    Finding contact = contact(answer);
    return (ofRival && !isOnMachineOf(record.owner()))
            || (contact == Finding.OUTSIDER && !machines().areGone())
        ? Ruling.of(Verdict.TAKEN).with(contact)
        : unlessAlive(answer, Verdict.TAKEN).with(contact);
  }

  /**
   * Decides at the owner's first answer whether a node without data is an outsider. Later, only an
   * ID changes that, because any reboot in a copy of the network leaves one of its addresses
   * unreachable.
   */
  private Finding contact(Answer answer) {
    String owner = record.owner().cluster();
    OwnerState state = me.past().state();
    if (state instanceof OwnerState.Outsider(String heard)
        && (owner.isEmpty() || owner.equals(heard))) {
      return machines().areIdentified() ? Finding.NEIGHBOUR : Finding.OUTSIDER;
    }
    if (answer != Answer.ALIVE || owner.isEmpty()) {
      return Finding.NONE;
    }
    return state.equals(new OwnerState.Neighbour(owner))
            || machines().areIdentified()
            || machines().areDiscovered()
        ? Finding.NEIGHBOUR
        : Finding.OUTSIDER;
  }

  private Ruling ofDown(Answer answer) {
    if (!isReplaced() || me.past().state() instanceof OwnerState.ServedThrough) {
      return Ruling.of(Verdict.APART);
    }
    return hasSuccessorServed() ? Ruling.of(Verdict.TAKEN) : unlessAlive(answer, Verdict.TAKEN);
  }

  boolean isReplaced() {
    return !hasOwnersData() && record.replaced().stream().anyMatch(this::continues);
  }

  /**
   * Whether this node's data descends from the given previous owner's. This includes data that was
   * recovered from that owner, because it is still outdated. A previous owner without a cluster ID
   * is compared by its machines.
   */
  private boolean continues(ClusterInstance previous) {
    ClusterInstance own = me.instance();
    return previous.isSame(own)
        || (own.isRecoveredFrom(previous) && !own.isRecoveredFrom(record.owner()))
        || (isOnMachineOf(previous) && !me.past().restored());
  }

  /**
   * Whether a cluster that replaced this node's has served, in which case the record has its
   * cluster ID. The first cluster of a store does not count, because it is a copy or a standby of
   * the cluster whose data it got.
   */
  private boolean hasSuccessorServed() {
    boolean first = record.reason() == Reason.TIMELINE && record.timeline() <= FIRST_TIMELINE;
    return !first
        && Stream.concat(
                Stream.of(record.owner()),
                record.replaced().stream().takeWhile(previous -> !continues(previous)))
            .anyMatch(later -> !later.cluster().isEmpty());
  }

  private boolean isPreviousOwner(OwnerRecord.History history) {
    return isReplaced() || (!hasOwnersData() && me.instance().isSame(history.cluster()));
  }

  /**
   * Decides for a serving cluster that has been replaced. If it has served without interruption, it
   * is never stopped, and may get its store back.
   */
  private Ruling ofPreviousOwner(OwnerRecord.History history, Answer answer, OwnerInquiry inquiry) {
    long skewMillis = inquiry.skewMillis();
    EtcdStart start = me.past().start();
    OptionalLong replaced =
        record.replacedAt(record.replaced().stream().filter(this::continues).findFirst());
    boolean dated = replaced.isPresent();
    boolean unchecked = start.isUnchecked();
    boolean wasDown = dated ? start.isAfter(replaced.getAsLong() + skewMillis) : unchecked;
    if (wasDown && isReplaced() && hasSuccessorServed()) {
      // While a node is asking, it reads the record every second. Any delay in reading the answer
      // counts as clock skew, and could hide that the cluster started after its replacement.
      boolean muchLater =
          dated
              && start instanceof EtcdStart.Unchecked
              && start.isAfter(replaced.getAsLong() + skewMillis + CLOCK_ERROR.toMillis());
      boolean certain =
          answer == Answer.ALIVE
              ? dated || me.has(Mark.UNLISTED)
              : muchLater && (answer == Answer.SILENT || inquiry.isRefused());
      return Ruling.of(answer == Answer.PENDING && !certain ? Verdict.ASKING : Verdict.APART)
          .with(certain ? Finding.OUTDATED : Finding.NONE);
    }
    boolean mayReturn =
        (me.instance().isAmong(record.mayReturn()) && !wasDown)
            || me.instance().isSame(history.cluster());
    Ruling apart = Ruling.of(Verdict.APART);
    Ruling ruling = mayReturn ? byAnswer(answer, apart, Ruling.free(Reason.RETURN)) : apart;
    boolean settled = !dated || (unchecked ? answer == Answer.ALIVE : answer != Answer.PENDING);
    boolean servedThrough = start instanceof EtcdStart.Confirmed || (!wasDown && settled);
    return servedThrough ? ruling.with(Finding.SERVED_THROUGH) : ruling;
  }

  private Ruling ofServing(Answer answer) {
    if (hasOwnersData()) {
      return machines().areGone()
          ? Ruling.of(Verdict.OWNER)
          : byAnswer(answer, Ruling.CLONE, Ruling.of(Verdict.OWNER));
    }
    if (me.instance().isRecoveredFrom(record.owner())) {
      return unlessClone(
          !me.knowsMachines() || machines().areOthersGone(),
          answer == Answer.SILENT && wasAnsweredByNonMember() ? Answer.ALIVE : answer);
    }
    Participant.Past past = me.past();
    boolean inPlace = !past.instead().isEmpty() && past.instead().equals(record.owner().cluster());
    if (past.restored() && inPlace) {
      return unlessClone(machines().areOwn() || machines().areGone(), answer);
    }
    // Only a cluster that was restored from this store or on the owner's machines may claim the
    // store. Any other has unrelated data, so its backups are kept apart, however long the owner is
    // unresponsive.
    return past.restored() && (past.fromHere() || isOnMachineOf(record.owner()))
        ? unlessAlive(answer, Verdict.APART)
        : Ruling.of(Verdict.APART);
  }

  /**
   * Whether this cluster's question was answered by a node without a quorum, while none of the
   * owner's machines has joined this cluster.
   */
  private boolean wasAnsweredByNonMember() {
    return !machines().areOwn()
        && record.exchange().withoutQuorum()
        && me.instance().isAmong(record.exchange().rivals());
  }

  private static Ruling unlessClone(boolean proven, Answer answer) {
    return proven
        ? Ruling.free(Reason.PROOF)
        : byAnswer(answer, Ruling.CLONE, Ruling.free(Reason.SILENCE));
  }

  private Ruling unlessAlive(Answer answer, Verdict ifAlive) {
    return machines().areGone()
        ? Ruling.free(Reason.PROOF)
        : byAnswer(answer, Ruling.of(ifAlive), Ruling.free(Reason.SILENCE));
  }

  private static Ruling byAnswer(Answer answer, Ruling ifAlive, Ruling ifUnresponsive) {
    return switch (answer) {
      case PENDING -> Ruling.of(Verdict.ASKING);
      case ALIVE -> ifAlive;
      case SILENT -> ifUnresponsive;
    };
  }

  boolean isOnMachineOf(ClusterInstance instance) {
    return instance.machines().containsKey(me.place().address());
  }
}
