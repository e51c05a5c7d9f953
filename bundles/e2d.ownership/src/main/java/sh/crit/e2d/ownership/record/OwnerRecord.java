package sh.crit.e2d.ownership.record;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.RestoreTrace;
import sh.crit.e2d.ownership.node.HomeMachine;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.Participant;

/**
 * The record in a backup store that says which cluster owns the store. Other nodes ask whether the
 * owner is alive by writing a question into the same record, and the owner answers there. Because
 * claims and answers change the same object, a conditional write of a claim fails if the owner has
 * answered in the meantime.
 *
 * @param fingerprints the fingerprints of the machines on which the owner has served, by address
 * @param millis when the owner claimed the store, by its own clock; 0 if unknown
 * @param timeline the highest timeline in the store when the owner last wrote the record. A
 *     timeline is a numbered sequence of backups, and each new owner begins one
 * @param replaced previous owners, latest first. A stopped node with their data checks for a
 *     successor before it starts etcd
 * @param mayReturn the previous owners that may claim the store again if they still have a quorum
 *     and the current owner does not answer
 * @param exchange the questions that every node with the owner's data answers
 * @param boots the kernel boot ID of each of the owner's machines, by address. Nodes without data
 *     use them to prove that they are on those machines. A record written by 1.0.0 has none, so
 *     these nodes must ask the owner
 * @param quorum the questions that only nodes with a quorum answer
 * @param replacedMillis when each previous owner, except the latest, was replaced. A record written
 *     by 1.0.0 lacks this, and the time of the last claim is used instead
 * @param movedTo the URL of the store that the cluster uses now, if it has left this one; or empty
 * @param usedSinceMove whether a member has served with this store since then, and may have stored
 *     later data here
 * @param claim orders the claims in the two stores of a pair. It is the time of the claim, but
 *     above that of the claim before it; 0 if unknown
 * @param partners the name of the other store that each member uses, by the member's address
 */
public record OwnerRecord(
    ClusterInstance owner,
    Map<String, String> fingerprints,
    Reason reason,
    long millis,
    long timeline,
    List<ClusterInstance> replaced,
    List<ClusterInstance> mayReturn,
    Exchange exchange,
    Map<String, String> boots,
    Exchange quorum,
    Map<String, Long> replacedMillis,
    String movedTo,
    boolean usedSinceMove,
    long claim,
    Map<String, String> partners) {
  private static final int KEPT = 32;

  /** Why a cluster owns the store. */
  public enum Reason {
    /** It has the highest timeline, as the first cluster of a store does. */
    TIMELINE,
    /**
     * The previous owner's machines are gone or have returned without data, or the previous owner
     * was replaced by an in-place restore.
     */
    PROOF,
    /** The previous owner did not answer. */
    SILENCE,
    /**
     * It is a previous owner that has served without interruption, and the cluster that was
     * restored to replace it did not answer.
     */
    RETURN,
    /** An operator has assigned the store to it. */
    ORDER
  }

  /**
   * The numbered questions to the owner, and its last answer.
   *
   * @param asked the number of the last question
   * @param answered the number of the last question that the owner has answered
   * @param rivals a list of at most one element: the last cluster that asked while having a quorum
   *     of its own
   * @param answeredBy the address of the node that answered; empty if unknown
   * @param answeredMillis the time of the answer by that node's clock; 0 if unknown
   * @param withoutQuorum whether that node reported that it had no quorum
   */
  public record Exchange(
      long asked,
      long answered,
      List<ClusterInstance> rivals,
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
     * starts at the current time, so that a number is not reused if the record is lost and rebuilt.
     */
    Exchange withQuestion(long now) {
      long number = answered == 0 ? Math.max(1, now) : answered + 1;
      return isOpen()
          ? this
          : new Exchange(number, answered, rivals, answeredBy, answeredMillis, withoutQuorum);
    }

    Exchange withAnswer(String address, Participant.Role role, long now) {
      return isOpen()
          ? new Exchange(asked, asked, rivals, address, now, role != Participant.Role.SERVING)
          : this;
    }

    /**
     * Sets the rivals. Setting a rival clears {@code withoutQuorum}, because an answer from a node
     * without a quorum applies only to the rival whose question it answered.
     */
    Exchange withRivals(List<ClusterInstance> others) {
      return new Exchange(
          asked, answered, others, answeredBy, answeredMillis, withoutQuorum && others.isEmpty());
    }

    boolean isOpen() {
      return asked > answered;
    }
  }

  /**
   * The sequence of backups that restores use.
   *
   * @param cluster the cluster that made the newest of these backups
   * @param ancestors the clusters from which that cluster was restored
   */
  public record History(ClusterInstance cluster, long timeline, List<ClusterInstance> ancestors) {}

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
    partners = partners == null ? Map.of() : Map.copyOf(partners);
    // The URL appears in messages.
    movedTo = movedTo == null ? "" : movedTo.replaceAll("\\p{C}", "?");
  }

  /**
   * Returns the stored record, or derives one from the backups ({@code history}) if it is missing
   * or stale. It is stale if another cluster has written backups in a higher timeline, which builds
   * before 1.0.0 did without updating the record. A derived record does not know when its owner
   * claimed the store.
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
                Exchange.NONE,
                Map.of(),
                "",
                false,
                0,
                Map.of()));
  }

  /** Returns whether the given cluster was replaced, and whether its successor has a backup yet. */
  public RestoreTrace trace(ClusterInstance cluster, History history) {
    if (cluster.isSame(owner) || !cluster.isAmong(replaced)) {
      return RestoreTrace.NONE;
    }
    return cluster.isSame(history.cluster()) ? RestoreTrace.BEGUN : RestoreTrace.BACKED_UP;
  }

  /** The values that change while the owner stays the same. */
  private final class Draft {
    ClusterInstance owner = owner();
    Map<String, String> fingerprints = fingerprints();
    long timeline = timeline();
    List<ClusterInstance> mayReturn = mayReturn();
    Exchange exchange = exchange();
    Map<String, String> boots = boots();
    Exchange quorum = quorum();
    String movedTo = movedTo();

    boolean usedSinceMove = usedSinceMove();
    Map<String, String> partners = partners();

    OwnerRecord build() {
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
          quorum,
          replacedMillis,
          movedTo,
          usedSinceMove,
          claim,
          partners);
    }
  }

  private OwnerRecord edit(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return draft.build();
  }

  OwnerRecord with(Exchange next) {
    return edit(draft -> draft.exchange = next);
  }

  OwnerRecord withQuorum(Exchange next) {
    return edit(draft -> draft.quorum = next);
  }

  OwnerRecord with(ClusterInstance same, long highest) {
    return edit(draft -> draft.owner = same).edit(draft -> draft.timeline = highest);
  }

  /**
   * Returns the record with which a cluster leaves this store for another. Empty if the cluster is
   * not the owner here, or if the record already says so.
   *
   * @param ownedAt the machine on which the node last owned this store. A clone runs on another
   */
  public Optional<OwnerRecord> leftBy(Participant me, HomeMachine ownedAt, String url) {
    boolean owns = ownedAt.equals(me.place().machine()) && new OwnerRule(this, me).isOwner();
    return Optional.of(moved(url)).filter(next -> owns && !next.equals(this));
  }

  /**
   * Records the fingerprint and boot ID of a node's machine, adds the missing fingerprints of other
   * members, and drops those of previous members.
   */
  OwnerRecord servedAt(Participant.Place place) {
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
    return edit(draft -> draft.fingerprints = newFingerprints)
        .edit(draft -> draft.boots = newBoots);
  }

  /**
   * Returns the record after a member has served with this store. The mark stays while others use
   * the new store, because that member may be a replacement with an outdated configuration.
   */
  OwnerRecord usedAt(Participant.Place place) {
    return !movedTo.isEmpty() && place.stores().contains(NodeOwnership.digest(movedTo))
        ? edit(draft -> draft.usedSinceMove = true)
        : moved("");
  }

  private OwnerRecord moved(String url) {
    return edit(draft -> draft.movedTo = url).edit(draft -> draft.usedSinceMove = false);
  }

  /**
   * Returns the record after a claim. If an operator gives the store to an unrelated cluster, the
   * previous owners are forgotten, so that they can still start.
   */
  OwnerRecord claimedBy(Participant participant, Reason why, long now, long highest) {
    ClusterInstance next = participant.asOwner();
    boolean unrelated =
        why == Reason.ORDER
            && participant.role() == Participant.Role.SERVING
            && !owner.cluster().isEmpty()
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
            replacementTimes(next),
            movedTo,
            usedSinceMove,
            Math.max(now, claim + 1),
            Map.of())
        .servedAt(participant.place());
  }

  /** Returns this store's record after a later claim in its partner store is repeated here. */
  OwnerRecord following(OwnerRecord later, long highest) {
    return new OwnerRecord(
        later.owner,
        later.fingerprints,
        later.reason,
        later.millis,
        highest,
        owner.isAmong(later.replaced) ? later.replaced : withOwner(later.replaced, later.owner),
        later.mayReturn,
        Exchange.NONE,
        later.boots,
        Exchange.NONE,
        later.replacedMillis,
        movedTo,
        usedSinceMove,
        later.claim,
        partners);
  }

  /**
   * Records which other store a member uses, and drops the entries of previous members. Each member
   * has its own entry, because their configurations may differ.
   *
   * @param address empty for a companion
   * @param partner empty if the member has only this store
   */
  OwnerRecord pairedAt(String address, String partner) {
    Map<String, String> next = new HashMap<>(partners);
    next.keySet().retainAll(owner.machines().keySet());
    next.put(address, partner);
    next.values().removeIf(String::isEmpty);
    return edit(draft -> draft.partners = next);
  }

  /** When a previous owner was replaced, or else the time of the last claim; empty if unknown. */
  OptionalLong replacedAt(Optional<ClusterInstance> previous) {
    long time = previous.map(one -> replacedMillis.get(key(one))).orElse(millis);
    return time == 0 ? OptionalLong.empty() : OptionalLong.of(time);
  }

  /**
   * Returns the replacement times to keep when {@code next} claims the store. If the current owner
   * never had a quorum, its claim is not recorded as the time at which its predecessor was
   * replaced.
   */
  private Map<String, Long> replacementTimes(ClusterInstance next) {
    Map<String, Long> times = new HashMap<>();
    for (ClusterInstance previous : replaced) {
      boolean served = !owner.cluster().isEmpty() || replacedMillis.containsKey(key(previous));
      if (served && !previous.cluster().isEmpty() && !previous.isSame(next)) {
        replacedAt(Optional.of(previous)).ifPresent(time -> times.put(key(previous), time));
      }
    }
    return times;
  }

  private static String key(ClusterInstance previous) {
    return previous.cluster() + "/" + previous.term();
  }

  /**
   * Drops the rivals, which have stopped serving. If a rival is a previous owner, it can then get
   * the store back only by an operator's command.
   */
  OwnerRecord withoutRivals() {
    List<ClusterInstance> others =
        mayReturn.stream().filter(previous -> !previous.isAmong(exchange.rivals())).toList();
    return edit(draft -> draft.mayReturn = others).with(exchange.withRivals(List.of()));
  }

  /**
   * Prepends the current owner to a list of previous owners. The owner's machines are kept only if
   * it went down before it recorded its cluster ID, because nothing else identifies it then.
   */
  private List<ClusterInstance> withOwner(List<ClusterInstance> formers, ClusterInstance except) {
    return Stream.concat(
            Stream.of(owner.cluster().isEmpty() ? owner : owner.on(Map.of())), formers.stream())
        .filter(instance ->
            !instance.isSame(except)
                && Collections.disjoint(instance.machines().keySet(), except.machines().keySet()))
        .limit(KEPT)
        .toList();
  }
}
