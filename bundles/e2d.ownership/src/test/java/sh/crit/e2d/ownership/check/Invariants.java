package sh.crit.e2d.ownership.check;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.history.TimelineChoice;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.ownership.record.StoreOwnership;

/** Invariants 1, 3, 7, 8, 9 and 23 of the design, in terms of what has really happened. */
final class Invariants {
  private static final long TEN_MINUTES = Duration.ofMinutes(10).toMillis();

  private Invariants() {}

  private static void require(int invariant, boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError("invariant " + invariant + ": " + otherwise);
    }
  }

  static void beforeServing(Node node) {
    Truth truth = node.truth;
    require(
        23,
        !node.wasReplaced() || !node.linked || truth.servedBeside || node.store.lostUnbackedOwner,
        "replaced data serves without a command");
    for (Node other : node.world.others(node)) {
      if (other.serves) {
        Optional<SplitBrainCase> known =
            Stream.of(SplitBrainCase.values())
                .filter(each -> each.explains(node, other))
                .findFirst();
        require(1, known.isPresent(), "two clusters serve");
        node.world.cases = Set.of(known.orElseThrow());
        other.truth.servedBeside = true;
        truth.servedBeside |= node.linked;
      }
    }
    truth.startedMillis = node.world.millis;
    truth.startedUnlinked = !node.linked;
  }

  /** Notes whom the node has heard, and whom it has replaced. */
  static void afterAnswer(Node node, Optional<OwnerRecord> read) {
    Optional<OwnerRecord> record = node.store.record;
    if (node.data == null && node.answer.orElseThrow().verdict() == Verdict.TAKEN) {
      record.ifPresent(now -> noteAnswer(node, read.orElse(now), now));
    }
    if (!node.serves || !node.owns() || record.isEmpty()) {
      return;
    }
    node.truth.replaced = false;
    node.truth.ownedFirst |= node.store == node.world.first;
    for (Node other : node.world.others(node)) {
      if (other.data != null
          && (!other.serves || other.truth.startedMillis > record.get().millis())
          && !other.truth.replaced
          && !other.known.isTakenOver()
          && other.store == node.store
          && other.instance().isAmong(record.get().replaced())) {
        other.truth.replaced = true;
        other.truth.ordered = false;
        other.truth.replacedMillis = node.world.millis;
      }
    }
  }

  /** A node on a rival's machine is refused without an answer. */
  private static void noteAnswer(Node node, OwnerRecord read, OwnerRecord record) {
    String owner = record.owner().cluster();
    boolean ofRival =
        Stream.of(read, record)
            .flatMap(each -> each.exchange().rivals().stream())
            .anyMatch(rival -> rival.machines().containsKey(node.name));
    if (!Collections.disjoint(record.owner().machines().keySet(), node.discovered())) {
      node.truth.discovered = owner;
    } else if (!owner.isEmpty() && !owner.equals(node.truth.discovered)) {
      node.truth.heardOf = owner;
      node.truth.hasHeard |= !ofRival;
    }
  }

  static void beforeRestore(Node node, Store.Backup backup) {
    boolean whole = node.chosen || backup.writes().startsWith(node.world.calledStored);
    boolean moved = node.world.second.has(node.world.calledStored);
    require(
        8,
        whole || (moved && node.truth.ordered),
        "an automatic restore passes over " + (moved ? "another store" : "later data"));
    boolean heard =
        node.truth.hasHeard && backup.history().cluster().cluster().equals(node.truth.heardOf);
    boolean mayReturn =
        node.world.others(node).stream()
            .anyMatch(other ->
                !other.truth.cloned && other.instance().cluster().equals(node.truth.heardOf));
    require(
        9,
        !heard || !mayReturn || node.truth.ordered,
        "a test node takes the store of a cluster that it has heard");
    node.world.calledStored = backup.writes();
  }

  static void beforeBackup(Node node, TimelineChoice choice) {
    Optional<Store.Backup> head = node.store.head;
    if (choice == TimelineChoice.CONTINUES) {
      require(
          3,
          node.data.writes().startsWith(head.orElseThrow().writes()),
          "older data continues the history");
    }
    if (choice != TimelineChoice.DIVERGED && head.isPresent() && !node.truth.ordered) {
      Node author = node.world.node(head.get().source().address());
      boolean lives =
          author != node
              && author.store == node.store
              && author.hasBeenReachable()
              && author.owns()
              && node.world.millis - author.truth.startedMillis
                  > StoreOwnership.TIME_TO_ANSWER.toMillis();
      require(
          23,
          !lives || !node.store.conditional || node.store.lostUnbackedOwner,
          "a cluster displaces the backups of a living owner");
    }
    // Only the owner of the first store can mark it, and the mark needs a conditional write.
    boolean unmarkable =
        node.store != node.world.first && (!node.world.first.conditional || !node.truth.ownedFirst);
    if (choice == TimelineChoice.DIVERGED ? node.owns() && !node.truth.cloned : !unmarkable) {
      node.world.calledStored = node.data.writes();
    }
  }

  static void beforeStop(Node node) {
    require(
        9,
        node.truth.replaced || node.truth.cloned,
        "a cluster is stopped that was not replaced before its start");
  }

  /** Checks a node in a state that recurs forever, unless another fault happens. */
  static void whenSettled(Node node) {
    if (!node.runs || node.minority) {
      return;
    }
    Truth truth = node.truth;
    List<Node> others = node.world.others(node);
    if (node.data == null) {
      boolean ownerLives =
          others.stream().anyMatch(other -> other.data != null && other.runs && other.linked);
      boolean mayWait =
          !node.linked
              || !truth.heardOf.isEmpty()
              || node.awaitsChoice()
              || node.answer.flatMap(Ownership::rival).isPresent();
      require(7, ownerLives || mayWait, "a lost cluster is not restored");
    } else if (!node.serves) {
      require(9, truth.replaced, "a cluster with its data does not start");
    } else if (node.linked) {
      require(9, node.store.has(node.data.writes()), "a serving cluster is not backed up");
      boolean answers =
          others.stream()
              .anyMatch(
                  other -> other.hasBeenReachable() && other.owns() && other.store == node.store);
      boolean late = truth.startedMillis - truth.replacedMillis > (answers ? 0 : TEN_MINUTES);
      require(
          23,
          !truth.replaced || !late || truth.servedBeside || node.store.lostRecord,
          "replaced data goes on serving");
    }
  }
}
