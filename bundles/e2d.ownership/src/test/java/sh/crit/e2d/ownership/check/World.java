package sh.crit.e2d.ownership.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
  Mistake mistake = Mistake.NONE;
  long nanos = StateKey.FIRST_NANOS;
  long millis = StateKey.FIRST_MILLIS;
  int faults;

  long lastClusterId = 1;

  /** The writes in the latest backup of a cluster that owned its store, and that was no clone. */
  String calledStored = "";

  Set<SplitBrainCase> cases = Set.of();

  World with(String third) {
    first.url = "first";
    second.url = "second";
    nodes = Stream.of("a", "b", third).map(name -> new Node(this, name)).toArray(Node[]::new);
    List<String> members = third.equals("m") ? List.of("a", "m") : List.of("a");
    members.forEach(name -> node(name).bootstrap(members));
    return this;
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
    if (Stream.of(nodes).filter(node -> node.runs && node.linked).count() > 1) {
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
    List<Optional<OwnerRecord>> before = Stream.of(nodes).map(node -> node.store.record).toList();
    for (int i = 0; i < nodes.length; i++) {
      int next = races ? nodes.length - 1 - i : i;
      nodes[next].tick(races ? before.get(next) : nodes[next].store.record);
    }
  }
}
