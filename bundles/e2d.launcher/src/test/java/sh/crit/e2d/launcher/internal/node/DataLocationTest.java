package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.common.waiting.Awaited;

/** A node has run in the directory "old", and its configuration now names "new". */
class DataLocationTest {
  private static final String LOG = "member/wal/0.wal";

  @TempDir Path dir;
  private Mounts mounts;

  @BeforeEach
  void runInTheOldDirectory() throws IOException {
    dir = dir.toRealPath();
    Path mounted = Files.writeString(dir.resolve("mountinfo"), "2 1 8:0 / / rw - ext4 a rw\n");
    mounts = new Mounts(dir.resolve("fstab"), List.of(), mounted, List.of());
    assertEquals(Optional.empty(), at("old", "node").remember());
    writeData("old");
  }

  private DataLocation at(String dataDir, String node) {
    return new DataLocation(
        new NodeMemory(dir.resolve(dataDir), List.of(dir.resolve("run"))), mounts, List.of(node));
  }

  private Optional<String> awaited() {
    return at("new", "node").awaited().map(Awaited::line);
  }

  private void writeData(String dataDir) throws IOException {
    for (String name : List.of("member/snap/db", LOG, "e2d/state.json")) {
      Path file = dir.resolve(dataDir).resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, "content");
    }
  }

  @Test
  void waitsWithoutWritingUntilTheDataIsMoved() throws IOException {
    assertTrue(
        awaited()
            .orElseThrow()
            .startsWith(
                "this node's data, which was in %s at the last start: dataDir is now %s, which has no data"
                    .formatted(dir.resolve("old"), dir.resolve("new"))));
    assertFalse(Files.exists(dir.resolve("new")));
    Files.move(dir.resolve("old"), dir.resolve("new"));
    assertEquals(Optional.empty(), awaited());
  }

  @Test
  void thePrintedCommandConfirmsTheChange() throws Exception {
    String command = awaited().orElseThrow().replaceFirst(".* run ", "");
    assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor());
    assertEquals(Optional.empty(), awaited());
  }

  @Test
  void acceptsOnlyACompleteAndCurrentCopy() throws IOException {
    writeData("new");
    assertEquals(Optional.empty(), awaited());

    Path log = dir.resolve("new").resolve(LOG);
    Files.writeString(log, "cont");
    assertTrue(awaited().orElseThrow().contains("an incomplete copy"));

    Files.writeString(log, "content");
    Files.setLastModifiedTime(log, FileTime.from(Instant.now().minusSeconds(60)));
    assertTrue(awaited().isPresent());
  }

  @Test
  void doesNotReturnToTheCopyThatItLeft() throws IOException {
    writeData("new");
    at("new", "node").remember();
    Files.setLastModifiedTime(
        dir.resolve("new").resolve(LOG), FileTime.from(Instant.now().plusSeconds(60)));
    assertTrue(at("old", "node").awaited().isPresent());
  }

  /** The node then joins, restores or waits, but does not bootstrap. */
  @Test
  void remembersThatItHadDataIfThatWasMovedToTheWrongPlace() throws IOException {
    at("old", "node").memory().data().keep("data");
    Files.move(dir.resolve("old"), dir.resolve("elsewhere"));
    at("new", "node").remember();
    assertTrue(at("new", "node").memory().data().recall().isPresent());
  }

  @Test
  void waitsForTheOldDirectorysDisk() throws IOException {
    Files.move(dir.resolve("old"), dir.resolve("disk"));
    assertEquals(Optional.empty(), awaited());
    Files.writeString(mounts.table(), "/dev/sdb " + dir.resolve("old") + " xfs\n");
    assertTrue(awaited().isPresent());
  }

  @Test
  void anotherNodeOfTheMachineDoesNotWait() {
    assertEquals(Optional.empty(), at("new", "other").awaited());
  }
}
