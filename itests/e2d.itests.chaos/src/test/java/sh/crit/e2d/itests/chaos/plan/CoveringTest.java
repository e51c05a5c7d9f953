package sh.crit.e2d.itests.chaos.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.chaos.fault.FaultCatalog;
import sh.crit.e2d.itests.harness.Trees;

@Tag("long")
class CoveringTest {
  private static final List<SetUp> SET_UPS = SetUp.all(Map.of());
  private static final List<Round> SINGLES =
      FaultCatalog.drawn().stream().map(fault -> new Round(List.of(fault))).toList();

  /** At half a minute for each, these are three hours. */
  private static final int ENOUGH_ROUNDS = 360;

  @TempDir Path dir;

  private PairLedger ledger() {
    return new PairLedger(Optional.of(dir.resolve("ledger")));
  }

  private List<Round> run(long seed, int count) {
    PairLedger ledger = ledger();
    Covering covering = new Covering(SET_UPS, SINGLES, ledger, seed);
    List<Round> played = new ArrayList<>();
    SetUp setUp = covering.nextSetUp();
    while (played.size() < count) {
      Optional<Round> round = covering.nextRound(setUp);
      if (round.isEmpty()) {
        setUp = covering.nextSetUp();
      } else {
        assertEquals(Optional.empty(), round.get().obstacle(setUp));
        ledger.add(round.get(), setUp, Duration.ofSeconds(30));
        played.add(round.get());
      }
    }
    return played;
  }

  @Test
  void twoRunsAddUpToAllPairs() {
    List<Round> first = run(1, ENOUGH_ROUNDS / 2);
    assertFalse(ledger().table(FaultCatalog.drawn()).contains(" 0 missing"));
    assertFalse(new Covering(SET_UPS, SINGLES, ledger(), 3).isComplete());
    run(2, ENOUGH_ROUNDS / 2);

    String table = ledger().table(FaultCatalog.drawn());
    assertTrue(table.contains(" 0 missing"), table);
    assertTrue(new Covering(SET_UPS, SINGLES, ledger(), 3).isComplete());
    long doubles = first.stream().filter(r -> r.faults().size() == 2).count();
    assertTrue(doubles > first.size() / 6, doubles + " rounds have two faults");
  }

  @Test
  void theSeedDecides() {
    List<Round> first = run(7, 5);
    Trees.delete(dir.resolve("ledger"));

    assertEquals(first, run(7, 5));
  }

  @Test
  void anotherFileIsNoLedger() {
    Trees.write(dir.resolve("ledger"), "milk and bread, and some cheese\n");

    assertThrows(IllegalArgumentException.class, this::ledger);
  }

  @Test
  void senselessPairsNameFaultsThatExist() {
    Senseless.mentioned().forEach(name -> assertEquals(name, FaultCatalog.named(name).name()));
  }
}
