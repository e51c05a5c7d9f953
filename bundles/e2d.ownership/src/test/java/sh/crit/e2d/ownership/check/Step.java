package sh.crit.e2d.ownership.check;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** One step of a schedule. */
sealed interface Step {
  /** The timers fire. */
  enum Time implements Step {
    /** Twenty seconds pass, and the nodes use the store one after the other. */
    TICK,
    /** Twenty seconds pass, and all nodes read the record before any of them writes it. */
    RACE,
    /** The wall clocks advance by an hour. This counts against the bound. */
    HOUR
  }

  record Act(String node, Action action) implements Step {
    @Override
    public String toString() {
      return node + " " + action;
    }
  }

  /** Parses a schedule such as {@code a POWER_OFF, 3 TICK, HOUR}, as the check prints it. */
  static List<Step> parse(String schedule) {
    return Stream.of(schedule.split(", ", -1))
        .map(step -> step.split(" ", -1))
        .flatMap(words -> parse(words.length == 1 ? "1" : words[0], words[words.length - 1]))
        .toList();
  }

  private static Stream<Step> parse(String subject, String verb) {
    return Character.isDigit(subject.charAt(0))
        ? Collections.<Step>nCopies(Integer.parseInt(subject), Time.valueOf(verb)).stream()
        : Stream.of(new Act(subject, Action.valueOf(verb)));
  }
}
