package sh.crit.e2d.storage.file.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.machine.ListedDisk;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * A missing disk is distinguished from a directory that never existed, and nothing is created below
 * its mount point.
 */
class MountsTest {
  private static final String ROOT = "2 1 8:0 / / rw - ext4 /dev/sda rw\n";

  @TempDir Path dir;
  private Path table;
  private Path mounted;
  private Path disk;

  @BeforeEach
  void make() throws IOException {
    dir = dir.toRealPath();
    table =
        Files.writeString(dir.resolve("fstab"), "# a comment\n\nUUID=1 / ext4\nUUID=2 none swap\n");
    mounted = Files.writeString(dir.resolve("mounts"), ROOT);
    disk = Files.createDirectories(dir.resolve("mnt/a disk"));
    Files.createDirectory(dir.resolve("units"));
  }

  private FileStore store(Path root) {
    return new FileStore(
        root,
        "newest",
        new StoreDisk(
            new Mounts(table, List.of(dir.resolve("units")), mounted, List.of(dir.resolve("mnt"))),
            Optional.of(new NodeMemory(dir.resolve("data"), List.of(dir.resolve("run"))))));
  }

  private static void assertRefused(String words, FileStore store) {
    E2dException e = assertThrows(E2dException.class, () -> store.list(""));
    assertEquals(ErrorCode.STORAGE_UNUSABLE, e.code());
    assertTrue(e.getMessage().endsWith(words), e.getMessage());
  }

  private void mount() throws IOException {
    String place = disk.toString().replace(" ", "\\040");
    Files.writeString(mounted, ROOT + "3 2 0:9 / " + place + " rw - nfs nas:/b rw\n");
  }

  @Test
  void aDiskInTheTable() throws Exception {
    String place = disk.toString().replace(" ", "\\040");
    Files.writeString(table, "UUID=1 / ext4\nnas:/b  " + place + "  nfs noauto 0 0\n");
    Path link = Files.createSymbolicLink(dir.resolve("link"), disk);

    for (Path root : List.of(disk.resolve("e2d"), link.resolve("e2d"), disk)) {
      assertRefused(notMounted(disk, table), store(root));
    }

    mount();
    for (Path root : List.of(disk.resolve("e2d"), link.resolve("e2d"), disk)) {
      assertEquals(List.of(), store(root).list(""));
    }
  }

  private static String notMounted(Path place, Path listedIn) {
    return "the disk at %s is not mounted; mount it, or if it is permanently lost, remove it from %s"
        .formatted(place, listedIn);
  }

  @Test
  void leftoversUnderTheMountPointAreNotTheStore() throws Exception {
    Files.writeString(table, ListedDisk.line(disk));
    Files.writeString(disk.resolve("newest"), "old");
    assertRefused(notMounted(disk, table), store(disk));
  }

  @Test
  void anOpenStoreNoticesThatItsDiskIsGone() throws Exception {
    Files.writeString(table, ListedDisk.line(disk));
    mount();
    FileStore store = store(disk);
    store.list("");
    Files.move(disk, dir.resolve("unmounted"));
    Files.writeString(Files.createDirectory(disk).resolve("newest"), "old");
    Files.writeString(mounted, ROOT);
    assertRefused(notMounted(disk, table), store);
  }

  @Test
  void aDiskThatNoTableListsIsRememberedUntilThePrintedCommand() throws Exception {
    Files.writeString(disk.resolve("newest"), "old");
    mount();
    store(disk).list("");
    Files.writeString(mounted, ROOT);
    FileTree.delete(dir.resolve("data"));

    String message = assertThrows(E2dException.class, () -> store(disk).list("")).getMessage();
    assertTrue(message.contains("the backups were on a disk at " + disk), message);
    String command = message.replaceFirst(".* run ", "");
    assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor());
    assertEquals(1, store(disk).list("").size());
  }

  @Test
  void aDiskInAUnit() throws Exception {
    Path place = Files.createDirectory(dir.resolve("backups"));
    Files.writeString(
        dir.resolve("units/backups.mount"), "[Mount]\nWhat=nas:/b\nWhere=" + place + "\n");

    assertRefused(
        notMounted(place, dir.resolve("units/backups.mount")), store(place.resolve("e2d")));
  }

  /** A script mounts it, and no table lists it. */
  @Test
  void refusesAnEmptyMountPoint() throws Exception {
    Path root = disk.resolve("e2d");
    assertRefused(
        "there is no directory "
            + root
            + "; mount the disk that it is on, or create it with the backups that it had",
        store(root));
    assertFalse(Files.exists(root));

    Files.createDirectory(root);
    assertEquals(List.of(), store(root).list(""), "it was created");
    Files.delete(root);
    mount();
    assertEquals(List.of(), store(root).list(""), "it was mounted");
  }

  /** The table is a pipe, so the reader waits there after it has missed the directory. */
  @Test
  void acceptsADirectoryThatTheFirstWriterMakesMeanwhile() throws Exception {
    Path root = dir.resolve("backups");
    Files.delete(table);
    assertEquals(0, new ProcessBuilder("mkfifo", table.toString()).start().waitFor());
    FutureTask<List<StoredObject>> reader = new FutureTask<>(() -> store(root).list(""));
    new Thread(reader).start();

    try (OutputStream pipe = Files.newOutputStream(table)) {
      Files.createDirectory(root);
      Files.delete(table);
      pipe.write('\n');
    }

    assertEquals(List.of(), reader.get());
  }

  @Test
  void acceptsAnEmptyDirectoryElsewhere() throws Exception {
    Path empty = Files.createDirectory(dir.resolve("backups"));

    assertEquals(List.of(), store(empty.resolve("e2d")).list(""));
    assertEquals(List.of(), store(empty).list(""));
  }
}
