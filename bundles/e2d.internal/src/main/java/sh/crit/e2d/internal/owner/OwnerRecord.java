package sh.crit.e2d.internal.owner;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.RestoreTrace;

/**
 * The record of which cluster owns a backup store. It also holds the questions whether the owner is
 * alive and their answers, so a conditionally written claim cannot race with an answer.
 *
 * @param fingerprints of the machines on which the owner has served, by address
 * @param millis when the owner claimed the store, by its own clock
 * @param timeline the highest one in the store when the owner last wrote the record
 * @param replaced previous owners, which may not simply start again; the latest first
 * @param mayReturn the previous owners that get the store back if they serve and the owner does not
 *     answer
 * @param exchange the questions that every node with the owner's data answers
 * @param boots the boot IDs of the kernels on which the owner has last served, by address. A record
 *     written by 1.0.0 has none, and nodes without data then ask the owner
 * @param quorum the questions that only nodes with a quorum answer
 * @param replacedMillis when the previous owners before the last one were replaced. A record
 *     written by 1.0.0 lacks this, and the time of the last claim is used instead
 */
public record OwnerRecord(
    Party owner,
    Map<String, String> fingerprints,
    Reason reason,
    long millis,
    long timeline,
    List<Party> replaced,
    List<Party> mayReturn,
    Exchange exchange,
    Map<String, String> boots,
    Exchange quorum,
    Map<String, Long> replacedMillis) {
  private static final int KEPT = 32;

  /** Why a cluster owns the store. */
  public enum Reason {
    /** It has the highest timeline, as the first cluster of a store does. */
    TIMELINE,
    /**
     * The previous owner's machines are gone or returned without data, or it was replaced in place.
     */
    PROOF,
    /** The previous owner did not answer. */
    SILENCE,
    /**
     * It has served without interruption, and the cluster that was restored alongside it did not
     * answer.
     */
    RETURN,
    /** An operator has assigned the store to it. */
    ORDER
  }

  /**
   * The questions to the owner.
   *
   * @param asked the number of the last question
   * @param answered the number of the last one that the owner has read
   * @param rivals the cluster that has last asked while it served, if any
   * @param answeredBy the address of the node that has answered; empty if it is not known
   * @param answeredMillis the clock of that node at its answer; 0 if it is not known
   * @param withoutQuorum whether that node has said that it had no quorum
   */
  public record Exchange(
      long asked,
      long answered,
      List<Party> rivals,
      String answeredBy,
      long answeredMillis,
      boolean withoutQuorum) {
    static final Exchange NONE = new Exchange(0, 0, List.of(), "", 0, false);

    public Exchange {
      rivals = List.copyOf(rivals);
      answeredBy = answeredBy == null ? "" : answeredBy;
    }

    /**
     * Opens a question unless one is open, so nodes that ask concurrently share it. Numbering
     * starts at the current time, so that a question in a lost record differs from the one in the
     * next record.
     */
    Exchange withQuestion(long now) {
      long number = answered == 0 ? Math.max(1, now) : answered + 1;
      return isOpen()
          ? this
          : new Exchange(number, answered, rivals, answeredBy, answeredMillis, withoutQuorum);
    }

    Exchange withAnswer(String address, Claimant.Role role, long now) {
      return isOpen()
          ? new Exchange(asked, asked, rivals, address, now, role != Claimant.Role.SERVING)
          : this;
    }

    /**
     * Sets the rivals. An answer without a quorum is valid only for the rival that asked for it.
     */
    Exchange withRivals(List<Party> others) {
      return new Exchange(
          asked, answered, others, answeredBy, answeredMillis, withoutQuorum && others.isEmpty());
    }

    boolean isOpen() {
      return asked > answered;
    }
  }

  /**
   * The history that restores use.
   *
   * @param cluster the cluster that made its newest backup
   * @param ancestors the clusters from which that cluster was restored
   */
  public record History(Party cluster, long timeline, List<Party> ancestors) {}

  public OwnerRecord {
    Objects.requireNonNull(owner, "owner");
    Objects.requireNonNull(reason, "reason");
    Objects.requireNonNull(exchange, "exchange");
    fingerprints = fingerprints == null ? Map.of() : Map.copyOf(fingerprints);
    replaced = List.copyOf(replaced);
    mayReturn = List.copyOf(mayReturn);
    boots = boots == null ? Map.of() : Map.copyOf(boots);
    quorum = quorum == null ? Exchange.NONE : quorum;
    replacedMillis = replacedMillis == null ? Map.of() : Map.copyOf(replacedMillis);
  }

  /**
   * Returns the effective record. Builds before 1.0.0 wrote only timelines, so a higher timeline of
   * another cluster makes the stored record stale. In that case it is unknown when that cluster
   * began.
   */
  public static OwnerRecord inForce(Optional<OwnerRecord> stored, History history) {
    return stored
        .map(r -> r.timeline < history.timeline() ? r.with(r.owner.leaving(0), r.timeline) : r)
        .filter(r -> r.timeline >= history.timeline() || r.owner.isSame(history.cluster()))
        .orElseGet(() ->
            new OwnerRecord(
                history.cluster(),
                Map.of(),
                Reason.TIMELINE,
                0,
                history.timeline(),
                history.ancestors(),
                history.ancestors(),
                Exchange.NONE,
                Map.of(),
                OwnerRecord.Exchange.NONE,
                Map.of()));
  }

  /**
   * Returns whether another cluster has replaced this one, and whether the successor has a backup
   * yet.
   */
  public RestoreTrace trace(Party cluster, History history) {
    if (cluster.isSame(owner) || !cluster.isAmong(replaced)) {
      return RestoreTrace.NONE;
    }
    return cluster.isSame(history.cluster()) ? RestoreTrace.BEGUN : RestoreTrace.BACKED_UP;
  }

  OwnerRecord with(Exchange next) {
    return new OwnerRecord(
        owner,
        fingerprints,
        reason,
        millis,
        timeline,
        replaced,
        mayReturn,
        next,
        boots,
        quorum,
        replacedMillis);
  }

  OwnerRecord withQuorum(Exchange next) {
    return new OwnerRecord(
        owner,
        fingerprints,
        reason,
        millis,
        timeline,
        replaced,
        mayReturn,
        exchange,
        boots,
        next,
        replacedMillis);
  }

  OwnerRecord with(Party same, long highest) {
    return new OwnerRecord(
        same,
        fingerprints,
        reason,
        millis,
        highest,
        replaced,
        mayReturn,
        exchange,
        boots,
        quorum,
        replacedMillis);
  }

  /**
   * Records a node's machine, adds those of members that are missing, and drops previous members.
   */
  OwnerRecord servedAt(Claimant.Place place) {
    Map<String, String> known = new HashMap<>(place.members());
    known.putAll(fingerprints);
    return withMachines(
        updated(known, place.address(), place.fingerprint()),
        updated(boots, place.address(), place.boot()));
  }

  private Map<String, String> updated(Map<String, String> values, String address, String own) {
    Map<String, String> next = new HashMap<>(values);
    next.put(address, own);
    next.values().removeIf(String::isEmpty);
    next.keySet().retainAll(owner.machines().keySet());
    return next;
  }

  OwnerRecord withMachines(Map<String, String> newFingerprints, Map<String, String> newBoots) {
    return new OwnerRecord(
        owner,
        newFingerprints,
        reason,
        millis,
        timeline,
        replaced,
        mayReturn,
        exchange,
        newBoots,
        quorum,
        replacedMillis);
  }

  /**
   * Returns the record after a claim. An unrelated cluster that is given the store does not keep
   * previous owners from starting.
   */
  OwnerRecord claimedBy(Claimant claimant, Reason why, long now, long highest) {
    Party next = claimant.asOwner();
    boolean unrelated =
        why == Reason.ORDER
            && claimant.role() == Claimant.Role.SERVING
            && !next.isAmong(replaced)
            && !next.cluster().equals(owner.cluster());
    boolean settled = why == Reason.ORDER || why == Reason.RETURN;
    return new OwnerRecord(
            next,
            Map.of(),
            why,
            now,
            highest,
            unrelated ? List.of() : withOwner(replaced, next),
            settled ? List.of() : withOwner(mayReturn, next),
            Exchange.NONE,
            Map.of(),
            Exchange.NONE,
            replacementTimes(next))
        .servedAt(claimant.place());
  }

  /** When a previous owner was replaced; 0 if that is not known. */
  long replacedAt(Party previous) {
    return replacedMillis.getOrDefault(key(previous), millis);
  }

  /**
   * Returns when each previous owner was replaced. The claim of a cluster that has never served
   * does not count.
   */
  private Map<String, Long> replacementTimes(Party next) {
    Map<String, Long> times = new HashMap<>();
    for (Party previous : replaced) {
      boolean served = !owner.cluster().isEmpty() || replacedMillis.containsKey(key(previous));
      if (served
          && replacedAt(previous) != 0
          && !previous.cluster().isEmpty()
          && !previous.isSame(next)) {
        times.put(key(previous), replacedAt(previous));
      }
    }
    return times;
  }

  private static String key(Party previous) {
    return previous.cluster() + "/" + previous.term();
  }

  /**
   * Drops the rivals. A previous owner that kept serving alongside its successor and has since
   * stopped gets the store back only by an operator's command.
   */
  OwnerRecord withoutRivals() {
    return new OwnerRecord(
        owner,
        fingerprints,
        reason,
        millis,
        timeline,
        replaced,
        mayReturn.stream().filter(previous -> !previous.isAmong(exchange.rivals())).toList(),
        exchange.withRivals(List.of()),
        boots,
        quorum,
        replacedMillis);
  }

  /**
   * Prepends the current owner to a list of previous owners. Its machines are kept only if it went
   * down before it recorded its cluster ID, because nothing else identifies it then.
   */
  private List<Party> withOwner(List<Party> formers, Party except) {
    return Stream.concat(
            Stream.of(owner.cluster().isEmpty() ? owner : owner.on(Map.of())), formers.stream())
        .filter(party ->
            !party.isSame(except)
                && Collections.disjoint(party.machines().keySet(), except.machines().keySet()))
        .limit(KEPT)
        .toList();
  }
}
