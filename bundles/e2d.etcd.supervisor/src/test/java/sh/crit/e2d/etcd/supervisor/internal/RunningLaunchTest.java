package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdVersion;
import sh.crit.e2d.etcd.internal.binary.LaunchRecord;

class RunningLaunchTest {
  private static LaunchRecord record(String flag) {
    EtcdVersion version = EtcdVersion.find("etcd Version: 3.5.30").orElseThrow();
    EtcdBinary binary = new EtcdBinary(Path.of("/etcd"), "it", version);
    return new LaunchRecord("", binary, List.of(), List.of(flag));
  }

  @Test
  void readsAgainOnlyForAnotherFileOrProcess(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("launch");
    ProcessHandle self = ProcessHandle.current();
    RunningLaunch launch = new RunningLaunch(file);
    record("--a").write(file, self.pid());
    assertSame(launch.of(self.pid()).orElseThrow(), launch.of(self.pid()).orElseThrow());

    record("--b").write(file, self.pid());
    assertEquals(List.of("--b"), launch.of(self.pid()).orElseThrow().flags());
    assertEquals(Optional.empty(), launch.of(self.pid() + 1));

    assertEquals(List.of("--b"), launch.of(self.pid()).orElseThrow().flags());
    Files.delete(file);
    assertEquals(Optional.empty(), launch.of(self.pid()));
  }
}
