package sh.crit.e2d.etcd.internal.binary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.process.ProcessInfo;

class ProcessTableTest {
  private static final Path DIR = Path.of("/var/lib/etcd");

  @TempDir Path dir;

  private static boolean matches(String... line) {
    return ProcessTable.isEtcdOn(List.of(line), DIR);
  }

  @Test
  void knowsEtcdByItsDataDirectory() {
    assertTrue(matches("/opt/etcd", "--data-dir=/var/lib/etcd", "--name=a"));
    assertTrue(matches("etcd", "--name", "a", "-data-dir", "/var/lib/etcd"));
    assertTrue(matches("/usr/bin/setsid", "/opt/etcd", "--data-dir=/var/lib/etcd"));
    assertTrue(
        matches("/opt/etcd-3.6", "--data-dir=/var/lib/etcd", "--listen-peer-urls=http://h:1"));
  }

  @Test
  void ignoresOtherProcesses() {
    assertFalse(matches("/opt/etcd", "--data-dir=/var/lib/etcd2"));
    assertFalse(matches("/opt/etcd", "--data-dir=/var/lib"));
    assertFalse(matches("/opt/etcdutl", "snapshot", "restore", "--data-dir=/var/lib/etcd"));
    assertFalse(matches("etcdutl", "snapshot", "restore", "--data-dir", "/var/lib/etcd"));
    assertFalse(matches("du", "--data-dir", "/var/lib/etcd"));
    assertFalse(matches("tail", "/var/lib/etcd"));
    assertFalse(matches());
  }

  /** Starts a process like a service manager with sandboxing does. */
  @Test
  void findsAProcessWithOwnMountsOnOurFiles() throws Exception {
    Process other = elsewhere("echo up; exec cat");
    try {
      assertTrue(ProcessTable.sees(other.toHandle(), dir));
      assertTrue(ProcessTable.sees(other.toHandle(), dir.resolve("not/there/yet")));
    } finally {
      other.destroyForcibly().onExit().join();
    }
  }

  @Test
  void ignoresAProcessWithOtherFilesAtTheSamePath() throws Exception {
    Process other = elsewhere("mount -t tmpfs none " + dir + " && echo up; exec cat");
    try {
      assertFalse(ProcessTable.sees(other.toHandle(), dir));
      assertFalse(ProcessTable.sees(other.toHandle(), dir.resolve("not/there/yet")));
      assertTrue(ProcessTable.sees(other.toHandle(), dir.getParent()));
      assertTrue(ProcessTable.sees(ProcessHandle.current(), dir));
    } finally {
      other.destroyForcibly().onExit().join();
    }
  }

  private static Process elsewhere(String script) throws IOException {
    Process other = new ProcessBuilder("unshare", "-rm", "sh", "-c", script).start();
    assumeTrue(other.inputReader().readLine() != null, "this machine allows no namespaces");
    return other;
  }

  @Test
  void seesItsOwnProcess() {
    assertTrue(ProcessInfo.isAlive(ProcessHandle.current()));
    assertFalse(ProcessInfo.of(ProcessHandle.current()).commandLine().isEmpty());
    assertEquals(List.of(), ProcessTable.etcdOn(Path.of("/nowhere/at/all")));
  }
}
