package sh.crit.e2d.ownership.record;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Finding;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.RestoreTrace;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Intent;
import sh.crit.e2d.ownership.node.Participant.Role;
import sh.crit.e2d.ownership.record.OwnerRecord.Exchange;
import sh.crit.e2d.ownership.record.OwnerRecord.History;

/**
 * One node's side of the protocol that decides which cluster owns the backup store. It carries out
 * what {@link OwnerRule} decides. Nodes ask whether the owner is alive by writing a question into
 * the store's owner record, where the owner answers. The class has no threads and never waits, so
 * that the simulator can run it. Not thread-safe.
 *
 * <p>Nodes without data ask before they choose a backup, because a live owner keeps storing
 * backups. They claim the store only when their data is ready, so an owner that returns during a
 * download keeps its store.
 */
public final class OwnerProtocol {
  /**
   * The maximum attempts per call of {@code turn}. An attempt is repeated if another node has
   * written the record first.
   */
  private static final int ATTEMPTS = 5;

  /**
   * A rival is a running cluster that uses this store without owning it. It counts as gone if it
   * has not asked a question for this long.
   */
  private static final Duration RIVAL = Duration.ofSeconds(90);

  /**
   * The Raft term in the record is updated after this many ordinary elections, so that their sum is
   * never mistaken for the term jump of a recovery from quorum loss.
   */
  private static final long TERMS = 1000;

  private final LongSupplier nanos;
  private final LongSupplier millis;
  private final QuorumProbe probe = new QuorumProbe();
  private OwnerInquiry inquiry = new OwnerInquiry();
  private List<Object> subject = List.of();

  /**
   * This node's cluster as it was when the node last asked the owner while serving. Cleared when
   * the cluster owns the store.
   */
  private Optional<ClusterInstance> askedAs = Optional.empty();

  private volatile Optional<Partner.Sighting> seen = Optional.empty();

  private long lastQuestion = -1;
  private long lastQuestionNanos;

  /** Access to the owner's record in a store. */
  public interface Ledger {
    /** Reads the record; empty if it is missing, damaged or not authentic. */
    Optional<OwnerRecord> read() throws E2dException;

    /**
     * Returns the history that restores use; empty if the store has no backup of a known cluster.
     */
    Optional<History> history() throws E2dException;

    /**
     * Replaces the record that was read last.
     *
     * @throws E2dException PRECONDITION_FAILED if another node has written the record since
     */
    void write(OwnerRecord next) throws E2dException;
  }

  /** Creates the protocol with a monotonic clock and a wall clock. */
  public OwnerProtocol(LongSupplier nanos, LongSupplier millis) {
    this.nanos = nanos;
    this.millis = millis;
  }

  /**
   * Returns the result of the last turn, for the protocol of the node's other store. May be called
   * from any thread.
   */
  public Optional<Partner.Sighting> seen() {
    return seen;
  }

  /** See {@link StoreOwnership#turn}. */
  public Ownership turn(Ledger ledger, Participant me, Partner partner) throws E2dException {
    for (int attempt = 1; ; attempt++) {
      try {
        return attempt(ledger, me, partner);
      } catch (E2dException e) {
        if (e.code() != ErrorCode.PRECONDITION_FAILED || attempt == ATTEMPTS) {
          probe.restart();
          seen = seen.map(Partner.Sighting::failed);
          // A cluster that is down but has its data does not restart its wait for an answer, so
          // that an intermittently failing store cannot keep it down forever.
          if (me.role() != Role.DOWN) {
            inquiry.restart();
          }
          throw e;
        }
      }
    }
  }

  /**
   * Answers open questions if this node's cluster is the owner, without waiting for the listing of
   * backups. It never claims the store.
   *
   * @return empty unless the record is readable and has this node's cluster as the owner
   */
  public Optional<Ownership> answer(Ledger ledger, Participant me) throws E2dException {
    Optional<OwnerRecord> own =
        ledger
            .read()
            .filter(any -> me.intent() != Intent.PROBE && me.intent() != Intent.ORDER)
            .filter(r -> !r.owner().cluster().isEmpty() && new OwnerRule(r, me).isOwner());
    if (own.isEmpty()) {
      return Optional.empty();
    }
    OwnerRecord next = answered(own.get(), me);
    try {
      if (!next.equals(own.get())) {
        writeIfAllowed(ledger, next);
      }
    } catch (E2dException e) {
      if (e.code() != ErrorCode.PRECONDITION_FAILED) {
        throw e;
      }
      // Another node has written the record first, and may have claimed the store.
      return Optional.empty();
    }
    return Optional.of(ownership(Verdict.OWNER, next, RestoreTrace.NONE).with(Finding.UNLISTED));
  }

  private Ownership attempt(Ledger ledger, Participant me, Partner partner) throws E2dException {
    long begun = nanos.getAsLong();
    Optional<OwnerRecord> stored = ledger.read();
    long ended = nanos.getAsLong();
    Optional<History> found = ledger.history();
    if (found.isEmpty()) {
      see(partner, Optional.empty(), Verdict.VACANT, begun);
      return Ownership.VACANT;
    }
    History history = found.get();
    PairRule pair = new PairRule(partner, me, begun);
    stored = carryOver(ledger, pair, stored, history);
    OwnerRule rule = new OwnerRule(pair.inForce(stored, history), me);
    if (me.intent() == Intent.PROBE) {
      return Ownership.of(probe.turn(ledger, rule, begun, nanos), rule.record().owner().describe());
    }
    OwnerRule.Answer answer = listen(rule, begun, ended);
    OwnerRule.Ruling alone =
        pair.ofOtherPair(rule, history).orElseGet(() -> rule.decide(history, answer, inquiry));
    OwnerRule.Ruling ruling = pair.restrict(rule, alone, history);
    Optional<OwnerRecord> owned = owned(rule, ruling, history, partner);
    if (owned.isPresent()) {
      if (!stored.equals(owned)) {
        writeIfAllowed(ledger, owned.get());
      }
      askedAs = Optional.empty();
      see(partner, owned, Verdict.OWNER, begun);
      return ownership(Verdict.OWNER, owned.get(), RestoreTrace.NONE);
    }
    if (ruling.finding() != Finding.OTHER_PAIR) {
      speak(
          ledger,
          rule,
          asks(rule, alone, stored.isPresent()) && inquiry.isDue(exchange(rule), ended));
    }
    see(partner, Optional.of(rule.record()), pair.shown(rule, alone, history), begun);
    RestoreTrace trace =
        ruling.verdict() == Verdict.APART ? RestoreTrace.NONE : trace(rule, history);
    return ownership(ruling.verdict(), rule.record(), trace).with(ruling.finding());
  }

  /** Repeats a later claim of the other store here, and returns the record that is stored then. */
  private static Optional<OwnerRecord> carryOver(
      Ledger ledger, PairRule pair, Optional<OwnerRecord> stored, History history)
      throws E2dException {
    OwnerRecord later = pair.inForce(stored, history);
    if (later.equals(OwnerRecord.inForce(stored, history))) {
      return stored;
    }
    writeIfAllowed(ledger, later);
    return ledger.read();
  }

  /** Answers for the owner, or else asks it. */
  private void speak(Ledger ledger, OwnerRule rule, boolean asks) throws E2dException {
    OwnerRecord record = rule.record();
    if (rule.answersForOwner() && record.exchange().isOpen()) {
      writeIfAllowed(
          ledger,
          record.with(record.exchange().withAnswer("", rule.me().role(), millis.getAsLong())));
    } else if (asks) {
      askIfAllowed(ledger, rule);
    }
  }

  private void see(Partner partner, Optional<OwnerRecord> record, Verdict verdict, long begun) {
    if (partner.exists()) {
      boolean paired = record.filter(partner::isNamedIn).isPresent();
      seen = Optional.of(new Partner.Sighting(record, paired, Optional.of(verdict), begun));
    }
  }

  /** Returns the updated record if this node's cluster keeps or takes the store. */
  private Optional<OwnerRecord> owned(
      OwnerRule rule, OwnerRule.Ruling ruling, History history, Partner partner) {
    OwnerRecord record = rule.record();
    Participant me = rule.me();
    if (ruling.verdict() == Verdict.OWNER) {
      boolean moved = !rule.isOwner();
      OwnerRecord next =
          renewed(moved ? record.withMachines(Map.of(), Map.of()) : record, history, me);
      return Optional.of(
          me.role() == Role.SERVING ? next.pairedAt(me.place().address(), partner.name()) : next);
    }
    return ruling
        .claim()
        .filter(any -> me.intent() == Intent.CLAIM || me.intent() == Intent.ORDER)
        .map(why -> record.claimedBy(me, why, millis.getAsLong(), history.timeline()))
        .map(next -> next.pairedAt(me.place().address(), partner.name()));
  }

  private static Exchange exchange(OwnerRule rule) {
    return rule.asksQuorum() ? rule.record().quorum() : rule.record().exchange();
  }

  private OwnerRule.Answer listen(OwnerRule rule, long begunNanos, long endedNanos) {
    Exchange exchange = exchange(rule);
    if (inquiryInto(rule).isAnsweredIn(exchange)) {
      if (rule.isInconclusive(exchange)) {
        inquiry.restart();
      } else {
        inquiry.compareClocks(exchange, millis.getAsLong());
      }
    }
    return inquiry.read(exchange, rule, begunNanos, endedNanos);
  }

  /**
   * Returns the current inquiry, or a new one if the situation has changed. Answers from another
   * owner, or from before etcd went down, do not count.
   */
  private OwnerInquiry inquiryInto(OwnerRule rule) {
    OwnerRecord record = rule.record();
    Participant me = rule.me();
    List<Object> now =
        List.of(
            record.owner().cluster(),
            record.millis(),
            me.instance().cluster(),
            me.role(),
            me.past().restored(),
            rule.asksQuorum(),
            rule.hasOwnersData() && rule.isOwner());
    if (!now.equals(subject)) {
      subject = now;
      inquiry = new OwnerInquiry();
    }
    return inquiry;
  }

  /**
   * Whether the node should ask the owner. A cluster that serves concurrently with the owner asks
   * too, because that is how the owner learns of it. A clone does not overwrite an unreadable
   * record, because its original may use another encryption key. An outsider needs no further
   * answer, and asks only so that the record keeps a rival.
   */
  private static boolean asks(OwnerRule rule, OwnerRule.Ruling ruling, boolean readable) {
    Verdict verdict = ruling.verdict();
    Participant me = rule.me();
    return me.intent() != Intent.WATCH
        && (readable || !rule.isClone())
        && verdict != Verdict.FREE
        && (ruling.finding() != Finding.OUTSIDER || !rule.record().exchange().rivals().isEmpty())
        && (verdict != Verdict.APART || me.role() == Role.SERVING);
  }

  /**
   * Asks the owner. A node with data ignores an unwritable store. If the record shows that its
   * cluster was replaced and the node cannot ask, it waits for an operator's command.
   */
  private void askIfAllowed(Ledger ledger, OwnerRule rule) throws E2dException {
    try {
      ask(ledger, rule);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.STORAGE_UNUSABLE || rule.me().role() == Role.EMPTY) {
        throw e;
      }
      inquiry.refused();
    }
  }

  private void ask(Ledger ledger, OwnerRule rule) throws E2dException {
    Participant me = rule.me();
    Exchange next = exchange(rule).withQuestion(millis.getAsLong());
    if (me.role() == Role.SERVING && !me.instance().isAmong(next.rivals())) {
      // List this cluster as a rival, but without its machines if it may still turn out to be the
      // owner, because a rival's machines are not allowed to restore.
      boolean undecided =
          !rule.isClone() && me.instance().cluster().equals(rule.record().owner().cluster());
      next = next.withRivals(List.of(undecided ? me.instance().on(Map.of()) : me.instance()));
    }
    if (!next.equals(exchange(rule))) {
      ledger.write(rule.asksQuorum() ? rule.record().withQuorum(next) : rule.record().with(next));
    }
    inquiry.asked(next.asked(), nanos.getAsLong());
    askedAs = Optional.of(me.instance()).filter(any -> me.role() == Role.SERVING);
  }

  /**
   * Returns the owner's next record, which answers open questions, drops a rival that has gone, and
   * lists the current members.
   */
  private OwnerRecord renewed(OwnerRecord record, History history, Participant me) {
    Exchange before = record.exchange();
    if (before.asked() != lastQuestion) {
      lastQuestion = before.asked();
      lastQuestionNanos = nanos.getAsLong();
    }
    // Also drop the rival if it is this node's own cluster, which asked while its etcd was
    // temporarily empty and has its data back.
    boolean alone =
        nanos.getAsLong() - lastQuestionNanos > RIVAL.toNanos()
            || askedAs.filter(previous -> previous.isAmong(before.rivals())).isPresent();
    ClusterInstance owner =
        me.role() == Role.SERVING ? updated(record.owner(), me.asOwner()) : record.owner();
    OwnerRecord next =
        (alone ? record.withoutRivals() : record)
            .with(owner, Math.max(record.timeline(), history.timeline()));
    return answered(
        me.role() == Role.SERVING ? next.servedAt(me.place()).usedAt(me.place()) : next, me);
  }

  private OwnerRecord answered(OwnerRecord record, Participant me) {
    String address = me.place().address();
    long now = millis.getAsLong();
    Exchange exchange = record.exchange().withAnswer(address, me.role(), now);
    OwnerRecord next =
        record.with(
            record.owner().isAmong(exchange.rivals()) ? exchange.withRivals(List.of()) : exchange);
    return me.role() == Role.SERVING
        ? next.withQuorum(record.quorum().withAnswer(address, me.role(), now))
        : next;
  }

  /**
   * Merges this node's view of the cluster into the stored one. Some nodes know more about the
   * machines than others, and they must not keep overwriting each other.
   */
  private static ClusterInstance updated(ClusterInstance stored, ClusterInstance now) {
    Map<String, String> machines =
        new HashMap<>(now.machines().isEmpty() ? stored.machines() : now.machines());
    machines.replaceAll(
        (address, id) -> id.isEmpty() ? stored.machines().getOrDefault(address, "") : id);
    boolean same =
        stored.cluster().equals(now.cluster())
            && stored.machines().equals(machines)
            && (now.term() == 0 || (stored.term() != 0 && now.term() - stored.term() < TERMS));
    return same ? stored : now.on(machines);
  }

  /**
   * Writes the record, but ignores a full or read-only store, which must not stop a node that needs
   * no answer. The owner is then identified by the next timeline (numbered sequence of backups) in
   * the store.
   */
  private static void writeIfAllowed(Ledger ledger, OwnerRecord next) throws E2dException {
    try {
      ledger.write(next);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.STORAGE_UNUSABLE) {
        throw e;
      }
    }
  }

  /**
   * Returns the evidence that this node's cluster was replaced. A node without data has no cluster
   * ID, so it recognizes its replaced claim only by the machines listed in that claim.
   */
  private static RestoreTrace trace(OwnerRule rule, History history) {
    if (rule.machines().areGone()) {
      return RestoreTrace.NONE;
    }
    OwnerRecord record = rule.record();
    Participant me = rule.me();
    boolean claimReplaced =
        me.role() == Role.EMPTY && record.replaced().stream().anyMatch(rule::isOnMachineOf);
    return claimReplaced ? RestoreTrace.BEGUN : record.trace(me.instance(), history);
  }

  private Ownership ownership(Verdict verdict, OwnerRecord record, RestoreTrace trace) {
    List<ClusterInstance> rivals =
        switch (verdict) {
          case OWNER, TAKEN -> record.exchange().rivals();
          case APART -> List.of(record.owner());
          default -> List.of();
        };
    return new Ownership(
        verdict,
        record.owner().describe(),
        record.owner().cluster(),
        trace,
        record.replaced().stream()
            .map(ClusterInstance::cluster)
            .filter(id -> !id.isEmpty())
            .map(HexId::parse)
            .collect(Collectors.toUnmodifiableSet()),
        record.owner().machines().values().stream()
            .filter(id -> !id.isEmpty())
            .collect(Collectors.toUnmodifiableSet()),
        inquiry.hasAsked(),
        rivals.stream().findFirst(),
        Ownership.Finding.NONE);
  }
}
