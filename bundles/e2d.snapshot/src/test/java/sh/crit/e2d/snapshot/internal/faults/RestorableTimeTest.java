package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.spi.storage.Condition;

/** What e2d says about times that cannot be restored, or not exactly. */
@ExtendWith(Quiet.class)
class RestorableTimeTest {
  @TempDir Path dir;
  private World world;
  private BackupView first;

  @BeforeEach
  void backUp() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    first = world.backup();
  }

  /** Asks a node that has just started. */
  private String restorableFrom() {
    BackupNode node = world.node();
    node.service().outlook(Duration.ZERO, Duration.ZERO);
    world.timing.pass(Duration.ZERO);
    return node.service()
        .outlook(Duration.ofDays(1), Duration.ZERO)
        .restorable()
        .orElseThrow()
        .fromTime();
  }

  @Test
  void allNodesKnowOfDamageUntilItIsRepaired() throws Exception {
    world.record(3);
    world.timing.pass(Duration.ofMinutes(1));
    BackupView second = world.node().service().make(false, line -> {});
    world.record(1);
    String whole = restorableFrom();
    assertTrue(Instant.parse(whole).isBefore(Instant.parse(second.time())), whole);
    String chunk =
        world.store.objects.keySet().stream()
            .filter(n -> n.endsWith(".delta"))
            .sorted()
            .toList()
            .get(1);
    byte[] intact = world.bytes(world.store.folder + chunk);
    world.store.put(chunk, Arrays.copyOf(intact, intact.length / 2), Condition.NONE);

    assertThrows(E2dException.class, () -> world.node().service().verify(first.id(), line -> {}));
    assertEquals(second.time(), restorableFrom());

    world.store.put(chunk, intact, Condition.NONE);
    world.node().service().verify(first.id(), line -> {});
    assertEquals(whole, restorableFrom());
  }

  @Test
  void aTimeWithoutRecordedChangesIsNotTakenForExact() throws Exception {
    world.record(1);
    long recorded = world.etcd.revision;
    Instant before = world.timing.instant();
    Instant during = before.plus(Duration.ofMinutes(5));
    world.timing.pass(Duration.ofMinutes(10));
    world.record(1);

    assertEquals("", world.node().service().find("", before).note());
    assertEquals("", world.node().service().find("", world.timing.instant()).note());
    assertEquals(recorded, world.node().service().find("", during).revision());
    String note = world.node().service().find("", during).note();
    assertTrue(note.startsWith("no change was recorded between "), note);
    List<String> lines = new ArrayList<>();
    world.node().service().unpack("", during, dir.resolve("unpacked"), lines::add);
    assertTrue(lines.contains(note), lines::toString);
  }

  @Test
  void aTimeWhoseChangesAreMissingIsNotTakenForExact() throws Exception {
    world.record(1);
    world.change();
    Instant during = world.timing.instant().plusSeconds(30);
    world.backup();

    String note = world.node().service().find("", during).note();
    assertTrue(note.startsWith("the store lacks the changes between "), note);
  }
}
