package sh.crit.e2d.ownership.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.ownership.record.OwnerRecord;

/** Three machines and their stores, on a clock. */
final class World {
  /** The longest interval between two turns that the protocol takes for regular. */
  private static final Duration TICK = Duration.ofSeconds(20);

  Node[] nodes;
  Store first = new Store();
  Store second = new Store();

  /** The second store of the nodes that have two. */
  Store offSite = new Store();

  Mistake mistake = Mistake.NONE;
  long nanos = StateKey.FIRST_NANOS;
  long millis = StateKey.FIRST_MILLIS;
  int faults;

  long lastClusterId = 1;

  /** The writes in the latest backup of a cluster that owned its store, and that was no clone. */
  String calledStored = "";

  Set<SplitBrainCase> cases = Set.of();

  /**
   * @param stores the URLs of the stores of production and the third machine
   * @param ofB those of machine b
   */
  World with(String third, String stores, String ofB) {
    first.url = "first";
    second.url = "second";
    offSite.url = "offSite";
    nodes = Stream.of("a", "b", third).map(name -> new Node(this, name)).toArray(Node[]::new);
    for (Node node : nodes) {
      node.configure(
          Stream.of((node.name.equals("b") ? ofB : stores).split(" ", -1))
              .map(this::store)
              .toList());
    }
    node("b").truth.staging = node("b").store() == second;
    List<String> members = third.equals("m") ? List.of("a", "m") : List.of("a");
    members.forEach(name -> node(name).bootstrap(members));
    return this;
  }

  private Store store(String url) {
    return Stream.of(first, second, offSite)
        .filter(store -> store.url.equals(url))
        .findFirst()
        .orElseThrow();
  }

  boolean isPaired() {
    return production().isPaired();
  }

  /** What only the first store had is lost with it. */
  void loseFirstStore() {
    first.record = Optional.empty();
    first.head = Optional.empty();
    first.diverged = Map.of();
    first.lostRecord = true;
    calledStored = offSite.head.map(Store.Backup::writes).orElse("");
  }

  Node production() {
    return nodes[0];
  }

  Node node(String name) {
    return Stream.of(nodes).filter(node -> node.name.equals(name)).findFirst().orElseThrow();
  }

  List<Node> others(Node node) {
    return Stream.of(nodes).filter(other -> other != node).toList();
  }

  /** Returns the steps that are possible within the given number of faults. */
  List<Step> steps(int bound) {
    List<Step> steps = new ArrayList<>(List.of(Step.Time.TICK));
    if (Stream.of(nodes)
            .filter(node -> node.runs && Stream.of(node.links).anyMatch(link -> link.up))
            .count()
        > 1) {
      steps.add(Step.Time.RACE);
    }
    if (faults < bound) {
      steps.add(Step.Time.HOUR);
    }
    for (Node node : nodes) {
      Stream.of(Action.values())
          .filter(action ->
              (faults < bound || action == Action.RECONNECT) && action.isPossibleFor(node))
          .forEach(action -> steps.add(new Step.Act(node.name, action)));
    }
    return steps;
  }

  /** Plays a step, and throws an AssertionError if it breaks an invariant. */
  void play(Step step) {
    switch (step) {
      case Step.Time.HOUR -> {
        faults++;
        millis += Duration.ofHours(1).toMillis();
      }
      case Step.Time time -> tick(time == Step.Time.RACE);
      case Step.Act(String name, Action action) -> {
        faults += action == Action.RECONNECT ? 0 : 1;

        // The action happens between two ticks.
        millis++;
        node(name).undergo(action);
      }
    }
  }

  private void tick(boolean races) {
    nanos += TICK.toNanos();
    millis += TICK.toMillis();
    List<List<Optional<OwnerRecord>>> before = Stream.of(nodes).map(Node::records).toList();
    for (int i = 0; i < nodes.length; i++) {
      int next = races ? nodes.length - 1 - i : i;
      nodes[next].tick(races ? before.get(next) : List.of());
    }
  }
}
