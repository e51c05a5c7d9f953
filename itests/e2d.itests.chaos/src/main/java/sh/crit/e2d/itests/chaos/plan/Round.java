package sh.crit.e2d.itests.chaos.plan;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.fault.Fault;
import sh.crit.e2d.itests.chaos.fault.FaultCatalog;

/** One fault, or two of which the second strikes while the first lasts. */
public record Round(List<Fault> faults) {
  /**
   * Parses a name, or two with a plus between them.
   *
   * @throws IllegalArgumentException for an unknown name, and for more than two
   */
  public static Round parse(String text) {
    List<Fault> faults = Stream.of(text.split("\\+", -1)).map(FaultCatalog::named).toList();
    if (faults.size() > 2) {
      throw new IllegalArgumentException("'" + text + "' has more than two faults at a time");
    }
    return new Round(faults);
  }

  /** Returns why it cannot be played in a set-up; empty if it can. */
  public Optional<String> obstacle(SetUp setUp) {
    if (faults.size() == 2 && !faults.get(0).admits(faults.get(1), setUp.number(Factor.SIZE))) {
      return Optional.of(
          "%s cannot be judged at a time with size=%s".formatted(this, setUp.get(Factor.SIZE)));
    }
    List<String> settings = setUp.settings();
    return faults.stream().flatMap(f -> Senseless.why(f.name(), settings).stream()).findFirst();
  }

  @Override
  public String toString() {
    return faults.stream().map(Fault::name).collect(Collectors.joining("+"));
  }
}
