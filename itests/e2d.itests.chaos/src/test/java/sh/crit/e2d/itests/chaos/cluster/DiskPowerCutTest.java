package sh.crit.e2d.itests.chaos.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;

/** Each case runs in a mount namespace of its own, so that it cannot leave a mount behind. */
class DiskPowerCutTest {
  @TempDir Path dir;

  @Test
  void losesExactlyWhatWasNotSynced() {
    runInNamespace("loss");
  }

  @Test
  void refusesADirectoryWhoseDiskIsNotMounted() {
    runInNamespace("refusal");
  }

  private void runInNamespace(String name) {
    String probe =
        "unshare -m true && test -w $(losetup --find || echo /none) && which mkfs.ext4 perl";
    assumeTrue(
        Commands.attempt(List.of("sh", "-c", probe)).exit() == 0,
        "SKIPPED: power cuts need root, loop devices, mkfs.ext4 and perl");
    String java = System.getProperty("java.home") + "/bin/java";
    String classes = System.getProperty("java.class.path");
    Commands.Result result =
        Commands.attempt(
            List.of("unshare", "-m", java, "-cp", classes, getClass().getName(), name, "" + dir));
    assertEquals(0, result.exit(), result.output());
  }

  public static void main(String[] words) {
    Disk disk = new Disk(Path.of(words[1], "disk"), 64, true);
    if (words[0].equals("loss")) {
      assertLoss(disk);
    } else {
      assertRefusal(disk);
    }
    disk.remove();
  }

  private static void assertLoss(Disk disk) {
    Path replaced = Trees.write(disk.root().resolve("replaced"), "old");
    disk.sync();
    Path unsynced = Trees.write(disk.root().resolve("unsynced"), "lost");
    Path next = Trees.write(disk.root().resolve("next"), "new");
    Commands.run(List.of(), "mv " + next + " " + replaced);
    Path synced = Trees.write(disk.root().resolve("synced"), "kept");
    Trees.sync(synced);
    Trees.sync(disk.root());

    Disk.cutPower(List.of(disk));

    assertEquals("kept", Trees.read(synced));
    assertEquals("", Trees.read(unsynced));
    assertEquals("", Trees.read(replaced));
  }

  /** The outer disk stands in for the host's file system, so a broken check harms nothing else. */
  private static void assertRefusal(Disk outer) {
    Disk inner = new Disk(outer.root().resolve("inner"), 16, true);
    Commands.run(List.of(), "umount " + inner.root());

    Exception refusal =
        assertThrows(IllegalStateException.class, () -> Disk.cutPower(List.of(inner)));

    assertTrue(refusal.getMessage().contains("is not a loop mount of"), refusal::getMessage);
    Trees.sync(Trees.write(outer.root().resolve("file"), "the disk still works"));
  }
}
