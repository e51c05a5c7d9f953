package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileTest {
  @TempDir Path dir;

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void replacesAFileCompletelyForTheOwnerOnly() throws Exception {
    Path file = dir.resolve("made").resolve("note");

    DurableFile.replace(file, "a long first text\n");
    DurableFile.replace(file, "second\n");
    assertEquals("second\n", Files.readString(file));
    DurableFile.replaceUnsynced(file, "third\n");

    assertEquals("third\n", Files.readString(file));
    assertEquals("rw-------", permissions(file));
    assertEquals("rwx------", permissions(file.getParent()));
    try (var left = Files.list(file.getParent())) {
      assertEquals(List.of(file), left.toList());
    }
  }

  @Test
  void anInterruptedThreadStillWritesAndStaysInterrupted() throws Exception {
    Path file = dir.resolve("address");

    Thread.currentThread().interrupt();
    try {
      DurableFile.replace(file, "10.0.0.3\n");
    } finally {
      assertTrue(Thread.interrupted());
    }

    assertEquals("10.0.0.3\n", Files.readString(file));
  }

  @Test
  void failureKeepsThePreviousText() throws Exception {
    Path file = Files.writeString(dir.resolve("note"), "old");
    Files.createDirectory(dir.resolve("note.new"));

    assertThrows(IOException.class, () -> DurableFile.replace(file, "new"));

    assertEquals("old", Files.readString(file));
  }

  @Test
  void newFileReplacesNone() throws Exception {
    Path file = dir.resolve("key");
    DurableFile.create(file, new byte[] {1, 2});

    assertThrows(FileAlreadyExistsException.class, () -> DurableFile.create(file, new byte[] {3}));

    assertEquals(2, Files.size(file));
    assertEquals("rw-------", permissions(file));
  }

  /**
   * The directory of processes refuses fsync like CIFS and Ceph, which once made complete backups
   * fail.
   */
  @Test
  void directoryWithoutFsyncIsNoFailure() throws Exception {
    DurableFile.sync(Path.of("/proc/self"));

    assertThrows(IOException.class, () -> DurableFile.sync(dir.resolve("none")));
  }
}
