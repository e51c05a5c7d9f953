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
        !node.wasReplaced() || !node.linked() || truth.servedBeside || hasLostOwner(node),
        "replaced data serves without a command");
    for (Node other : node.world.others(node)) {
      if (other.serves && !isSeparate(node) && !isSeparate(other)) {
        Optional<SplitBrainCase> known =
            Stream.of(SplitBrainCase.values())
                .filter(each -> each.explains(node, other))
                .findFirst();
        require(1, known.isPresent(), "two clusters serve");
        node.world.cases = Set.of(known.orElseThrow());
        other.truth.servedBeside = true;
        truth.servedBeside |= node.linked();
      }
    }
    truth.startedMillis = node.world.millis;
    truth.startedUnlinked = !node.linked();
  }

  static boolean hasLostOwner(Node node) {
    return Stream.of(node.links).anyMatch(link -> link.store.lostUnbackedOwner);
  }

  /** Whether the node is for staging, and its data has nothing of production's. */
  private static boolean isSeparate(Node node) {
    return node.truth.staging && !node.data.writes().startsWith("a");
  }

  /** Whether the node is for staging, and has no command to use production's store. */
  private static boolean isUninvited(Node node, Link link) {
    return node.truth.staging
        && link.store == node.world.offSite
        && !node.truth.ordered
        && !node.chosen.equals(link.store.url)
        && link.store
            .history()
            .filter(history -> history.cluster().cluster().equals("1"))
            .isPresent()
        && !link.owns();
  }

  static void afterTurn(Node node, Link link, Optional<OwnerRecord> before) {
    require(
        23,
        !isUninvited(node, link) || before.equals(link.store.record) || node.truth.cloned,
        "staging changes production's record");
  }

  /** Notes whom the node has heard, and whom it has replaced. */
  static void afterAnswer(Node node, Link link, Optional<OwnerRecord> read) {
    Optional<OwnerRecord> record = link.store.record;
    if (node.data == null
        && link.answer.orElseThrow().verdict() == Verdict.TAKEN
        && !link.isOfOtherPair()) {
      record.ifPresent(now -> noteAnswer(node, read.orElse(now), now));
    }
    if (!node.serves || !link.owns() || record.isEmpty() || (node.truth.replaced && !node.owns())) {
      return;
    }
    node.truth.replaced = false;
    node.truth.ownedFirst |= link.store == node.world.first;
    for (Node other : node.world.others(node)) {
      if (other.data != null
          && (!other.serves || other.truth.startedMillis > record.get().millis())
          && !other.truth.replaced
          && !other.known.isTakenOver()
          && other
              .linkTo(link.store)
              .filter(its -> other.instance(its).isAmong(record.get().replaced()))
              .isPresent()) {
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
    if (node.truth.staging && !backup.writes().startsWith("a")) {
      return;
    }
    require(
        1, node.linked() || !node.chosen.isEmpty(), "an automatic restore does without a store");
    boolean whole = !node.chosen.isEmpty() || backup.writes().startsWith(node.world.calledStored);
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
                !other.truth.cloned
                    && other.instance(other.links[0]).cluster().equals(node.truth.heardOf));
    require(
        9,
        !heard || !mayReturn || node.truth.ordered,
        "a test node takes the store of a cluster that it has heard");
    node.world.calledStored = backup.writes();
  }

  static void beforeBackup(Node node, Link link, TimelineChoice choice) {
    Store store = link.store;
    Optional<Store.Backup> head = store.head;
    require(
        23, !isUninvited(node, link) || node.truth.cloned, "staging writes to production's store");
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
              && author.hasBeenReachable(store)
              && author.owns()
              && node.world.millis - author.truth.startedMillis
                  > StoreOwnership.TIME_TO_ANSWER.toMillis();
      require(
          23,
          !lives || !store.conditional || store.lostUnbackedOwner,
          "a cluster displaces the backups of a living owner");
    }
    // A replaced cluster may go on in the store that its successor lacks.
    // Only the owner of the first store can mark it, and the mark needs a conditional write.
    boolean unmarkable =
        node.truth.staging
            || (node.isPaired() && node.truth.replaced)
            || (store == node.world.second
                && (!node.world.first.conditional || !node.truth.ownedFirst));
    if (choice == TimelineChoice.DIVERGED
        ? link.owns() && !node.truth.cloned && !node.truth.staging
        : !unmarkable) {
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
          others.stream()
              .anyMatch(other ->
                  other.data != null
                      && other.runs
                      && Stream.of(other.links).anyMatch(link -> link.up));
      boolean mayWait =
          !node.linked()
              || !truth.heardOf.isEmpty()
              || node.awaitsChoice()
              || node.answer.flatMap(Ownership::rival).isPresent();
      require(7, ownerLives || mayWait, "a lost cluster is not restored");
    } else if (!node.serves) {
      require(9, truth.replaced, "a cluster with its data does not start");
    } else {
      for (Link link : node.links) {
        require(
            9,
            !link.up
                || link.store.has(node.data.writes())
                || (link != node.links[0] && link.isOfOtherPair()),
            "a serving cluster is not backed up");
      }
      boolean answers =
          Stream.of(node.links)
              .anyMatch(link ->
                  others.stream()
                      .anyMatch(other ->
                          other.hasBeenReachable(link.store)
                              && other.linkTo(link.store).orElseThrow().owns()));
      boolean late = truth.startedMillis - truth.replacedMillis > (answers ? 0 : TEN_MINUTES);
      require(
          23,
          !truth.replaced
              || !late
              || truth.servedBeside
              || !node.linked()
              || Stream.of(node.links).anyMatch(link -> link.store.lostRecord),
          "replaced data goes on serving");
    }
  }
}
