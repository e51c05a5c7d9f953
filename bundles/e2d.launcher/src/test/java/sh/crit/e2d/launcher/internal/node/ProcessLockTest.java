package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;

class ProcessLockTest {
  @TempDir Path directory;

  @Test
  void allowsOneE2dAtATime() throws Exception {
    ProcessLock first = ProcessLock.acquire(files());
    E2dException second = assertThrows(E2dException.class, () -> ProcessLock.acquire(files()));
    assertEquals(ErrorCode.PRECONDITION_FAILED, second.code());
    long pid = ProcessHandle.current().pid();
    assertEquals(
        "another e2d (process " + pid + ") already runs on " + files().dataDir(),
        second.getMessage());
    assertThrows(E2dException.class, () -> ProcessLock.requireFree(files()));
    first.close();
    ProcessLock.requireFree(files());
    ProcessLock.acquire(files()).close();
  }

  @Test
  void keepsTheProcessRecordWhileItIsHeld() throws Exception {
    ProcessLock lock = ProcessLock.acquire(files());
    long pid = ProcessRecord.read(files().e2dPid()).orElseThrow().pid();
    assertEquals(ProcessHandle.current().pid(), pid);
    lock.close();
    assertFalse(Files.exists(files().e2dPid()));
  }

  @Test
  void closesTheDirectoryToOthers() throws Exception {
    ProcessLock.acquire(files()).close();
    for (Path each : new Path[] {files().dataDir(), files().home()}) {
      assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(each)));
    }
  }

  @Test
  void checkingCreatesNothing() throws Exception {
    ProcessLock.requireFree(files());
    assertFalse(Files.exists(files().dataDir()));
  }

  @Test
  void recordOfACrashedE2dDoesNotBlock() throws Exception {
    Files.createDirectories(files().home());
    ProcessRecord crashed =
        new ProcessRecord(ProcessHandle.current().pid(), "another boot", "java");
    crashed.write(files().e2dPid());
    ProcessLock lock = ProcessLock.acquire(files());
    assertNotEquals(crashed, ProcessRecord.read(files().e2dPid()).orElseThrow());
    lock.close();
  }

  @Test
  void namesAFileInThePlaceOfTheDirectory() throws Exception {
    Files.writeString(directory.resolve("node"), "a file");
    E2dException wrong = assertThrows(E2dException.class, () -> ProcessLock.acquire(files()));
    assertTrue(wrong.getMessage().contains(files().home().toString()), wrong.getMessage());
    assertEquals(2, wrong.code().exitCode());
  }

  private NodeFiles files() {
    return new NodeFiles(directory.resolve("node"));
  }
}
