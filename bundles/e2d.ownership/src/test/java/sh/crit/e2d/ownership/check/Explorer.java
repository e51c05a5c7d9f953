package sh.crit.e2d.ownership.check;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Explores all schedules up to a number of faults, breadth first. */
final class Explorer {
  private final Map<StateKey, State> visited = new LinkedHashMap<>();
  private final Deque<Reached> queue = new ArrayDeque<>();

  /** The shortest schedule for each kind of violation. */
  final Map<String, String> violations = new TreeMap<>();

  private record Schedule(Schedule before, Object last) {
    @Override
    public String toString() {
      return before == null ? last + ":" : before + (before.before == null ? " " : ", ") + last;
    }
  }

  private record Reached(World world, State state) {}

  private static final class State {
    private final Schedule schedule;
    private State afterTick;
    private State walkedFrom;

    /** The invariant that breaks if this state recurs forever; or null. */
    private String unsettled;

    State(Schedule schedule) {
      this.schedule = schedule;
    }
  }

  /** With a mistake, the search ends at the first violation. */
  Explorer(int bound, Mistake mistake, Setting... settings) {
    for (Setting setting : settings) {
      queue.add(new Reached(setting.create(mistake), new State(new Schedule(null, setting))));
    }
    while (!queue.isEmpty() && (mistake == Mistake.NONE || violations.isEmpty())) {
      Reached from = queue.remove();
      from.world().steps(bound).forEach(step -> follow(from, step));
    }
    visited.values().forEach(this::walk);
  }

  private void follow(Reached from, Step step) {
    World world = Fields.copy(from.world());
    Schedule schedule = new Schedule(from.state().schedule, step);
    try {
      world.play(step);
    } catch (AssertionError e) {
      violations.computeIfAbsent(e.getMessage(), _ -> schedule.toString());
      return;
    }
    State state = visited.computeIfAbsent(StateKey.of(world), _ -> discover(world, schedule));
    if (step == Step.Time.TICK) {
      from.state().afterTick = state;
    }
  }

  private State discover(World world, Schedule schedule) {
    State state = new State(schedule);
    try {
      Stream.of(world.nodes).forEach(Invariants::whenSettled);
    } catch (AssertionError e) {
      state.unsettled = e.getMessage();
    }
    queue.add(new Reached(world, state));
    return state;
  }

  /** Follows the ticks from a state. If they lead into a new cycle, its states recur forever. */
  private void walk(State start) {
    State state = start;
    while (state != null && state.walkedFrom == null) {
      state.walkedFrom = start;
      state = state.afterTick;
    }
    if (state != null && state.walkedFrom == start && state.unsettled != null) {
      violations.putIfAbsent(state.unsettled, state.schedule.toString());
    }
  }

  int states() {
    return visited.size();
  }
}
