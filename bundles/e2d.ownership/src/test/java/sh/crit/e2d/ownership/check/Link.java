package sh.crit.e2d.ownership.check;

import java.util.Optional;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.history.HistoryRule.Identity;
import sh.crit.e2d.ownership.record.OwnerProtocol;
import sh.crit.e2d.ownership.record.OwnerRecord;

/** A node's connection to one of its stores, and what the backup bundle keeps for that store. */
final class Link {
  Store store;
  boolean up = true;

  /** How many more ticks must pass until another node can have seen this one answer again. */
  int unreachableFor;

  // The disk.
  Optional<OwnerRecord> bookmark = Optional.empty();
  Identity identity = Identity.PENDING;
  boolean backedUp;

  // The process.
  OwnerProtocol protocol;
  Optional<Ownership> answer = Optional.empty();

  Link(Store store) {
    this.store = store;
  }

  boolean owns() {
    return answer.filter(Ownership::isOwner).isPresent();
  }

  boolean isOfOtherPair() {
    return answer.filter(found -> found.finding() == Ownership.Finding.OTHER_PAIR).isPresent();
  }
}
