package sh.crit.e2d.spi.owner;

import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.model.StoreStanding.Verdict;
import sh.crit.e2d.spi.owner.OwnerRecord.Reason;

/**
 * Decides whose a store is. It is a pure function. A cluster that serves is never stopped, and only
 * an answer of a living owner keeps any other from starting.
 */
final class OwnerRule {
  private OwnerRule() {}

  /** What has come of asking the owner. */
  enum Answer {
    PENDING,
    ALIVE,
    SILENT
  }

  /**
   * The decision.
   *
   * @param claim why the store may be claimed; present if it is free
   */
  record Ruling(Verdict verdict, Optional<Reason> claim) {
    static Ruling of(Verdict verdict) {
      return new Ruling(verdict, Optional.empty());
    }

    static Ruling free(Reason why) {
      return new Ruling(Verdict.FREE, Optional.of(why));
    }
  }

  static Ruling decide(
      OwnerRecord record, OwnerRecord.History history, Claimant me, Answer answer) {
    if (me.intent() == Claimant.Intent.ORDER) {
      return Ruling.free(Reason.ORDER);
    }
    if (isOwner(record, me)) {
      return Ruling.of(Verdict.OWNER);
    }
    return switch (me.role()) {
      case EMPTY -> ofEmpty(record, me, answer);
      case DOWN ->
          wasReplacedWhileDown(record, me)
              ? unlessAlive(record, me, answer, Verdict.TAKEN)
              : Ruling.of(Verdict.APART);
      case SERVING -> ofServing(record, history, me, answer);
    };
  }

  /** A claim of empty nodes names no cluster yet, and belongs to the one that they restore. */
  private static boolean isOwner(OwnerRecord record, Claimant me) {
    if (!record.owner().cluster().isEmpty()) {
      return record.owner().isSame(me.party());
    }
    return isOnMachineOf(record.owner(), me)
        && !me.party().isAmong(record.replaced())
        && (me.role() != Claimant.Role.SERVING || me.past().restored());
  }

  /** The machines of a cluster that only shared the store must not return with the owner's data. */
  private static Ruling ofEmpty(OwnerRecord record, Claimant me, Answer answer) {
    boolean ofRival =
        record.exchange().rivals().stream().anyMatch(rival -> isOnMachineOf(rival, me));
    return ofRival && !isOnMachineOf(record.owner(), me)
        ? Ruling.of(Verdict.TAKEN)
        : unlessAlive(record, me, answer, Verdict.TAKEN);
  }

  /** Clocks matter only if the cluster was cut off from its store when it went down. */
  private static boolean wasReplacedWhileDown(OwnerRecord record, Claimant me) {
    long served = me.past().servedMillis();
    return record.replaced().stream()
            .anyMatch(former -> former.isSame(me.party()) || isOnMachineOf(former, me))
        && (served == 0 || served < record.millis());
  }

  private static Ruling ofServing(
      OwnerRecord record, OwnerRecord.History history, Claimant me, Answer answer) {
    Party own = me.party();
    // A site that came back while its store failed has not served all the time.
    long started = me.past().startedMillis();
    boolean wasDown = started != 0 && started > record.millis();
    if ((own.isAmong(record.mayReturn()) && !wasDown) || own.isSame(history.cluster())) {
      return byAnswer(answer, Verdict.APART, Reason.RETURN);
    }
    if (own.isAmong(record.replaced())) {
      return Ruling.of(Verdict.APART);
    }
    Claimant.Past past = me.past();
    boolean inPlace = !past.instead().isEmpty() && past.instead().equals(record.owner().cluster());
    if (own.isRecoveredFrom(record.owner()) || (past.restored() && inPlace)) {
      return Ruling.free(Reason.PROOF);
    }
    // Any other cluster has other data, however long the owner is silent.
    return past.restored() && (past.fromHere() || isOnMachineOf(record.owner(), me))
        ? unlessAlive(record, me, answer, Verdict.APART)
        : Ruling.of(Verdict.APART);
  }

  private static Ruling unlessAlive(
      OwnerRecord record, Claimant me, Answer answer, Verdict ifAlive) {
    return isGone(record, me.place())
        ? Ruling.free(Reason.PROOF)
        : byAnswer(answer, ifAlive, Reason.SILENCE);
  }

  private static Ruling byAnswer(Answer answer, Verdict ifAlive, Reason ifSilent) {
    return switch (answer) {
      case PENDING -> Ruling.of(Verdict.ASKING);
      case ALIVE -> Ruling.of(ifAlive);
      case SILENT -> Ruling.free(ifSilent);
    };
  }

  static boolean isOnMachineOf(Party party, Claimant me) {
    return party.machines().containsKey(me.place().address());
  }

  /**
   * Whether each of the owner's machines never returns, or is back without its data. A copy of its
   * network has the same addresses, so those prove nothing to a node on another machine.
   */
  static boolean isGone(OwnerRecord record, Claimant.Place place) {
    Party owner = record.owner();
    Map<String, String> present = record.mayBeCopy(place) ? Map.of() : place.present();
    return !owner.machines().isEmpty()
        && owner.machines().entrySet().stream()
            .allMatch(
                machine ->
                    place.gone().contains(machine.getValue())
                        || Optional.ofNullable(present.get(machine.getKey()))
                            .filter(
                                data ->
                                    data.isEmpty()
                                        || !(owner.cluster().isEmpty()
                                            || data.equals(owner.cluster())))
                            .isPresent());
  }
}
