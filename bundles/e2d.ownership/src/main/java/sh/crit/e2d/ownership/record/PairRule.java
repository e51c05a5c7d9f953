package sh.crit.e2d.ownership.record;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership.Finding;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Role;
import sh.crit.e2d.ownership.record.OwnerRecord.History;
import sh.crit.e2d.ownership.record.OwnerRecord.Reason;
import sh.crit.e2d.ownership.record.OwnerRule.Ruling;

/**
 * Restricts what {@link OwnerRule} allows in a store that has, or has had, a partner store. The
 * decisions are pure functions.
 *
 * <p>A claim needs the consent of both stores, and is made in the first. It then holds in both,
 * because the later of two claims is repeated in the other store by whoever reads both.
 */
record PairRule(Partner partner, Participant me, long nowNanos) {
  /** A verdict of the other store that is older than this counts as no answer. */
  private static final Duration RECENT = Duration.ofSeconds(20);

  /** Like {@link OwnerRecord#inForce}, but a later claim in the other store counts here too. */
  OwnerRecord inForce(Optional<OwnerRecord> stored, History history) {
    OwnerRecord record = OwnerRecord.inForce(stored, history);
    boolean paired = partner.seen().filter(Partner.Sighting::paired).isPresent();
    ClusterInstance owner = record.owner();
    return partner
        .seen()
        .flatMap(Partner.Sighting::record)
        .filter(other -> other.claim() > record.claim() && partner.isNamedIn(record))
        .filter(other ->
            owner.isAmong(other.replaced())
                || (paired
                    && (other.reason() == Reason.ORDER
                        || owner.cluster().isEmpty()
                        || owner.isSame(other.owner()))))
        .map(later -> record.following(later, history.timeline()))
        .orElse(record);
  }

  /** Returns the ruling for a store of another pair, which the node must not even ask. */
  Optional<Ruling> ofOtherPair(OwnerRule rule, History history) {
    if (!isForeign(rule, history)) {
      return Optional.empty();
    }
    if (me.role() == Role.EMPTY) {
      Verdict verdict = me.past().chosen().isPresent() ? Verdict.APART : Verdict.TAKEN;
      return Optional.of(Ruling.of(verdict).with(Finding.OTHER_PAIR));
    }
    return Optional.of(Ruling.of(Verdict.APART).with(Finding.OTHER_PAIR))
        .filter(any -> partner.isFirst() && !rule.isReplaced());
  }

  private boolean isForeign(OwnerRule rule, History history) {
    OwnerRecord record = rule.record();
    boolean onOwnMachines =
        me.role() == Role.SERVING
            && !record.owner().machines().isEmpty()
            && me.knowsMachines()
            && rule.machines().areOwn();
    boolean chosen =
        me.past()
            .chosen()
            .filter(cluster ->
                !partner.isFirst()
                    || Stream.concat(Stream.of(history.cluster()), record.replaced().stream())
                        .anyMatch(owner -> owner.cluster().equals(cluster)))
            .isPresent();

    return !partner.isNamedIn(record)
        && me.intent() != Participant.Intent.ORDER
        && !rule.isOwner()
        && !onOwnMachines
        && !chosen;
  }

  /** Returns the ruling, or a weaker one if it would take the store and the pair forbids that. */
  Ruling restrict(OwnerRule rule, Ruling ruling, History history) {
    if (!takes(rule, ruling)) {
      return ruling;
    }
    boolean serves = me.role() == Role.SERVING;
    boolean foreign = serves && isForeign(rule, history);
    if (!foreign && hasConsent(ruling.claim().orElse(Reason.SILENCE))) {
      return ruling;
    }
    boolean soon =
        !foreign && other().filter(v -> v == Verdict.ASKING || v == Verdict.FREE).isPresent();
    Verdict waiting = soon ? Verdict.ASKING : Verdict.APART;
    return Ruling.of(serves ? waiting : Verdict.FREE).with(ruling.finding());
  }

  private static boolean takes(OwnerRule rule, Ruling ruling) {
    return ruling.verdict() == Verdict.FREE
        || (ruling.verdict() == Verdict.OWNER && !rule.isOwner());
  }

  /**
   * Whether the other store allows a claim. A cluster that serves anyway is backed up even if that
   * store is down, but never takes the stores back from a successor that it cannot ask.
   */
  private boolean hasConsent(Reason reason) {
    boolean serves = me.role() == Role.SERVING;
    if (!partner.exists() || reason == Reason.ORDER || (serves && reason == Reason.PROOF)) {
      return true;
    }
    return other()
        .map(verdict ->
            switch (verdict) {
              case VACANT, OWNER -> true;
              case FREE -> !partner.isFirst();
              case APART -> !serves;
              case ASKING, TAKEN -> false;
            })
        .orElse(serves ? reason != Reason.RETURN : me.past().chosen().isPresent());
  }

  private Optional<Verdict> other() {
    return partner
        .seen()
        .filter(seen -> nowNanos - seen.nanos() <= RECENT.toNanos())
        .flatMap(Partner.Sighting::verdict);
  }

  /** Returns what the other store's protocol gets to know of a ruling before its restriction. */
  Verdict shown(OwnerRule rule, Ruling ruling, History history) {
    if (ruling.finding() == Finding.OTHER_PAIR && ruling.verdict() == Verdict.APART) {
      return Verdict.VACANT;
    }
    if (!takes(rule, ruling)) {
      return ruling.verdict();
    }
    return me.role() == Role.SERVING && isForeign(rule, history) ? Verdict.APART : Verdict.FREE;
  }
}
