package sh.crit.e2d.ownership.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The exhaustive check of the module. {@code -De2d.ownership.faults=N} raises its bound. */
class OwnershipCheckTest {
  private static final int BOUND = Integer.getInteger("e2d.ownership.faults", 2);

  /** The settings with two stores have many more states, and begin after their first faults. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noScheduleBreaksAnInvariant(boolean twoStores) {
    int bound = twoStores ? BOUND - 1 : BOUND;
    Explorer explorer = new Explorer(bound, Mistake.NONE, Setting.with(twoStores));

    System.out.printf(
        "ownership check: %d states with up to %d faults and commands%n", explorer.states(), bound);
    assertEquals(
        "",
        explorer.violations.entrySet().stream()
            .map(v -> v.getKey() + "\n  " + v.getValue() + "\n")
            .collect(Collectors.joining()));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void catchesAMistake(Mistake mistake) {
    Setting[] settings = Setting.with(mistake.needsTwoStores());

    assertTrue(
        IntStream.of(1, 2)
            .anyMatch(bound -> !new Explorer(bound, mistake, settings).violations.isEmpty()));
  }

  @ParameterizedTest
  @EnumSource
  void eachKnownCaseCanHappen(SplitBrainCase known) {
    World world = known.setting.create(Mistake.NONE);
    Step.parse(known.schedule).forEach(world::play);
    assertEquals(Set.of(known), world.cases);
  }

  @Test
  void theManualListsTheSameCases() throws IOException {
    String page = Files.readString(Path.of("../../docs/repair/split-brain.md"));
    String section =
        page.substring(page.indexOf("## When split brain is possible"), page.indexOf("### Clones"));
    assertEquals(
        Stream.of(SplitBrainCase.values()).map(known -> known.title).toList(),
        Pattern.compile("(?m)^- \\*\\*(.*?)[.,]?\\*\\*")
            .matcher(section)
            .results()
            .map(item -> item.group(1))
            .toList());
  }
}
