package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.common.machine.ListedDisk;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.internal.files.NodeFiles;

/** The tables are files of the test. */
class DataDisksTest {
  private static final String ROOT = "2 1 8:0 / / rw - ext4 /dev/sda rw\n";

  @TempDir Path dir;

  private NodeFiles files;
  private Mounts mounts;
  private DataDisks disks;

  @BeforeEach
  void make() throws IOException {
    dir = dir.toRealPath();
    files = new NodeFiles(Files.createDirectory(dir.resolve("data")));
    Path mounted = Files.writeString(dir.resolve("mountinfo"), ROOT);
    mounts = new Mounts(dir.resolve("fstab"), List.of(), mounted, List.of());
    disks = new DataDisks(new NodeMemory(files.dataDir(), List.of(dir.resolve("run"))), mounts);
  }

  private void mount(Path place) throws IOException {
    Path next =
        Files.writeString(dir.resolve("next"), ROOT + "3 2 8:16 / " + place + " rw - xfs x rw\n");
    Files.move(next, mounts.mounted(), StandardCopyOption.ATOMIC_MOVE);
  }

  private void writeData() throws IOException {
    Files.createDirectories(files.database().getParent());
    Files.writeString(files.database(), "data");
    Files.writeString(Files.createDirectories(files.member().resolve("wal")).resolve("0.wal"), "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", ".", "member", "member/wal", "member/snap", "e2d"})
  void waitsWithoutWritingAndGoesOnWhenTheDiskIsThere(String where) throws Exception {
    Path place = files.dataDir().resolve(where).normalize();
    Files.writeString(mounts.table(), "/dev/sdb " + place + " xfs\n");
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    FutureTask<Boolean> waiting =
        new FutureTask<>(() -> new StartWait(files).await(disks::awaited, said::add));
    new Thread(waiting).start();

    assertEquals(
        "waiting for the disk of %s to be mounted; if that disk is permanently lost, remove it from %s"
            .formatted(place, mounts.table()),
        said.take());
    assertEquals(0, files.dataDir().toFile().list().length);
    mount(place);
    assertTrue(waiting.get());
  }

  @Test
  void anOldCopyInTheMountPointIsNotTheData() throws IOException {
    Files.writeString(mounts.table(), "/dev/sdb " + files.dataDir() + " xfs\n");
    writeData();
    assertTrue(disks.awaited().isPresent());
  }

  @Test
  void remembersADiskThatNoTableListsUntilTheDataHasMoved() throws IOException {
    mount(files.dataDir());
    disks.remember();
    assertEquals(Optional.empty(), disks.awaited());

    Files.writeString(mounts.mounted(), ROOT);
    assertTrue(disks.awaited().orElseThrow().line().contains("run rm " + dir.resolve("run")));

    writeData();
    assertEquals(Optional.empty(), disks.awaited());
    disks.remember();
    Files.delete(files.database());
    assertEquals(Optional.empty(), disks.awaited());
  }

  @Test
  void anOldCopyUnderAHandMountedDiskIsNotTheData() throws IOException {
    writeData();
    mount(files.dataDir());
    disks.remember();
    Path note = dir.resolve("run").toFile().listFiles()[0].toPath();
    Files.setLastModifiedTime(note, FileTime.from(Instant.now().plusSeconds(60)));
    Files.writeString(mounts.mounted(), ROOT);

    assertTrue(disks.awaited().isPresent());
  }

  @Test
  void warnsUnlessATableOrANoteOnAnotherDiskListsTheDisk() throws IOException {
    Path disk = dir.resolve("disk");
    Path unwritable = Files.createFile(dir.resolve("file"));
    List<Path> directories = new ArrayList<>(List.of(unwritable, disk.resolve("home")));
    disks = new DataDisks(new NodeMemory(disk.resolve("data"), directories), mounts);
    assertEquals(Optional.empty(), disks.remember());

    mount(disk);
    assertTrue(disks.remember().orElseThrow().contains("the disk at " + disk));

    Files.writeString(mounts.table(), ListedDisk.line(disk));
    assertEquals(Optional.empty(), disks.remember());

    Files.delete(mounts.table());
    directories.add(dir.resolve("service"));
    disks = new DataDisks(new NodeMemory(disk.resolve("data"), directories), mounts);
    assertEquals(Optional.empty(), disks.remember());
    assertTrue(Files.exists(dir.resolve("service")));
  }
}
