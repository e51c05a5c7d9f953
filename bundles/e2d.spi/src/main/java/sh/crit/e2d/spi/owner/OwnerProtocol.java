package sh.crit.e2d.spi.owner;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.api.model.RestoreTrace;
import sh.crit.e2d.api.model.StoreStanding;
import sh.crit.e2d.api.model.StoreStanding.Verdict;
import sh.crit.e2d.spi.owner.Claimant.Intent;
import sh.crit.e2d.spi.owner.Claimant.Role;
import sh.crit.e2d.spi.owner.OwnerRecord.Exchange;
import sh.crit.e2d.spi.owner.OwnerRecord.History;

/**
 * One node's part in the ownership of a store: it carries out what {@link OwnerRule} decides. It
 * has no threads and never waits, so that the simulator can run it. One thread at a time.
 *
 * <p>Empty nodes ask before they choose a backup, because an owner that lives goes on storing. They
 * claim only when their data is ready, so an owner that returns during a download keeps its store.
 */
public final class OwnerProtocol {
  /** Each lost race means that another node has written the record. */
  private static final int ATTEMPTS = 5;

  /** A rival that has not asked for so long has gone. */
  private static final Duration RIVAL = Duration.ofSeconds(90);

  /** The stored term follows ordinary elections in such steps, so they never add up to a jump. */
  private static final long TERMS = 1000;

  private final LongSupplier nanos;
  private final LongSupplier millis;
  private OwnerInquiry inquiry = new OwnerInquiry();
  private List<Object> subject = List.of();

  /** As whom this node has asked while it served, until it owns the store itself. */
  private Optional<Party> askedAs = Optional.empty();

  private long lastQuestion = -1;
  private long lastQuestionNanos;

  /** The record in a store. */
  @ConsumerType
  public interface Ledger {
    /** Reads the record; empty if it is missing, damaged or not authentic. */
    Optional<OwnerRecord> read() throws E2dException;

    /**
     * Returns the history that restores use; empty if the store has no backup of a known cluster.
     */
    Optional<History> history() throws E2dException;

    /**
     * Replaces what was read last.
     *
     * @throws E2dException PRECONDITION_FAILED if somebody else has written it since
     */
    void write(OwnerRecord next) throws E2dException;
  }

  /** With a monotonic clock and the wall clock. */
  public OwnerProtocol(LongSupplier nanos, LongSupplier millis) {
    this.nanos = nanos;
    this.millis = millis;
  }

  /** See {@link StoreOwnership#turn}. */
  public StoreStanding turn(Ledger ledger, Claimant me) throws E2dException {
    for (int attempt = 1; ; attempt++) {
      try {
        return attempt(ledger, me);
      } catch (E2dException e) {
        if (e.code() != ErrorCode.PRECONDITION_FAILED || attempt == ATTEMPTS) {
          // A store that fails now and then must not keep a cluster with its data down for ever.
          if (me.role() != Role.DOWN) {
            inquiry.restart();
          }
          throw e;
        }
      }
    }
  }

  private StoreStanding attempt(Ledger ledger, Claimant me) throws E2dException {
    long begun = nanos.getAsLong();
    Optional<OwnerRecord> stored = ledger.read();
    long ended = nanos.getAsLong();
    Optional<History> found = ledger.history();
    if (found.isEmpty()) {
      return StoreStanding.VACANT;
    }
    History history = found.get();
    OwnerRecord record = OwnerRecord.inForce(stored, history);
    OwnerRule.Answer answer = inquiryInto(record, me).read(record.exchange(), me, begun, ended);
    OwnerRule.Ruling ruling = OwnerRule.decide(record, history, me, answer);
    if (ruling.verdict() == Verdict.OWNER) {
      OwnerRecord next = renewed(record, history, me);
      if (!stored.equals(Optional.of(next))) {
        writeIfAllowed(ledger, next);
      }
      askedAs = Optional.empty();
      return standing(Verdict.OWNER, next, history, me);
    }
    if (ruling.claim().isPresent()
        && (me.intent() == Intent.CLAIM || me.intent() == Intent.ORDER)) {
      OwnerRecord next =
          record.claimedBy(me, ruling.claim().get(), millis.getAsLong(), history.timeline());
      writeIfAllowed(ledger, next);
      return standing(Verdict.OWNER, next, history, me);
    }
    if (asks(me, ruling.verdict()) && inquiry.isDue(record.exchange(), ended)) {
      askIfAllowed(ledger, record, me);
    }
    return standing(ruling.verdict(), record, history, me);
  }

  /** What another owner has said does not count, nor what was heard before etcd went down. */
  private OwnerInquiry inquiryInto(OwnerRecord record, Claimant me) {
    List<Object> now =
        List.of(
            record.owner().cluster(),
            record.millis(),
            me.party().cluster(),
            me.role(),
            me.past().restored());
    if (!now.equals(subject)) {
      subject = now;
      inquiry = new OwnerInquiry();
    }
    return inquiry;
  }

  /**
   * A cluster that serves beside the owner asks too, because that is how the owner learns of it.
   */
  private static boolean asks(Claimant me, Verdict verdict) {
    return me.intent() != Intent.WATCH
        && verdict != Verdict.FREE
        && (verdict != Verdict.APART || me.role() == Role.SERVING);
  }

  /** A cluster that has read of its successor waits for an order if it cannot ask. */
  private void askIfAllowed(Ledger ledger, OwnerRecord record, Claimant me) throws E2dException {
    try {
      ask(ledger, record, me);
    } catch (E2dException e) {
      if (e.code() != ErrorCode.STORAGE_UNUSABLE || me.role() == Role.EMPTY) {
        throw e;
      }
    }
  }

  private void ask(Ledger ledger, OwnerRecord record, Claimant me) throws E2dException {
    Exchange before = record.exchange();
    boolean unnamed = me.role() == Role.SERVING && !me.party().isAmong(before.rivals());
    long number = before.isOpen() ? before.asked() : before.answered() + 1;
    if (!before.isOpen() || unnamed) {
      ledger.write(
          record.with(
              new Exchange(
                  number, before.answered(), unnamed ? List.of(me.party()) : before.rivals())));
    }
    inquiry.asked(number, nanos.getAsLong());
    askedAs = Optional.of(me.party()).filter(any -> me.role() == Role.SERVING);
  }

  /** Answers, forgets a rival that has gone, and names the present members. */
  private OwnerRecord renewed(OwnerRecord record, History history, Claimant me) {
    Exchange before = record.exchange();
    if (before.asked() != lastQuestion) {
      lastQuestion = before.asked();
      lastQuestionNanos = nanos.getAsLong();
    }
    // The rival was this node itself if its etcd was empty for a while, and has its data back.
    boolean alone =
        nanos.getAsLong() - lastQuestionNanos > RIVAL.toNanos()
            || askedAs.filter(former -> former.isAmong(before.rivals())).isPresent();
    Party owner = me.role() == Role.SERVING ? updated(record.owner(), me.party()) : record.owner();
    OwnerRecord next = record.with(owner, Math.max(record.timeline(), history.timeline()));
    return (me.role() == Role.SERVING ? next.servedAt(me.place()) : next)
        .with(
            new Exchange(
                before.asked(),
                before.asked(),
                alone || owner.isAmong(before.rivals()) ? List.of() : before.rivals()));
  }

  /**
   * The nodes of a cluster know more or less of its machines, and must not take turns in writing.
   */
  private static Party updated(Party stored, Party now) {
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
   * A full or read-only store stops nobody who needs no answer. The next timeline names the owner.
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

  /** A founder without data knows its cluster only by the machines in the claim. */
  private static RestoreTrace trace(OwnerRecord record, History history, Claimant me) {
    boolean claimReplaced =
        me.role() == Role.EMPTY
            && record.replaced().stream().anyMatch(former -> OwnerRule.isOnMachineOf(former, me));
    return claimReplaced ? RestoreTrace.BEGUN : record.trace(me.party(), history);
  }

  private StoreStanding standing(
      Verdict verdict, OwnerRecord record, History history, Claimant me) {
    List<Party> rivals =
        switch (verdict) {
          case OWNER, TAKEN -> record.exchange().rivals();
          case APART -> List.of(record.owner());
          default -> List.of();
        };
    return new StoreStanding(
        verdict,
        record.owner().describe(),
        verdict == Verdict.APART || OwnerRule.isGone(record, me.place())
            ? RestoreTrace.NONE
            : trace(record, history, me),
        record.replaced().stream()
            .map(Party::cluster)
            .filter(id -> !id.isEmpty())
            .map(HexId::parse)
            .collect(Collectors.toUnmodifiableSet()),
        record.owner().machines().values().stream()
            .filter(id -> !id.isEmpty())
            .collect(Collectors.toUnmodifiableSet()),
        inquiry.hasAsked(),
        rivals.stream().map(Party::describe).findFirst().orElse(""));
  }
}
