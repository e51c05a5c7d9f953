package sh.crit.e2d.etcd.data.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.files.NodeFiles;

class UnmountedDataTest {
  private static final String ROOT = "2 1 8:0 / / rw - ext4 /dev/sda rw\n";

  @TempDir Path dir;

  private Mounts mounts() throws IOException {
    dir = dir.toRealPath();
    Path mounted = Files.writeString(dir.resolve("mountinfo"), ROOT);
    return new Mounts(dir.resolve("fstab"), List.of(), mounted, List.of());
  }

  @Test
  void dataOnADiskThatWasUnmountedIsNotLost() throws IOException {
    Mounts mounts = mounts();
    Files.writeString(mounts.mounted(), ROOT + "3 2 8:16 / " + dir + " rw - ext4 /dev/sdb rw\n");
    EtcdDataDirectory data = new EtcdDataDirectory(new NodeFiles(dir), Clock.systemUTC(), mounts);
    assertEquals(DataDescriptor.absent(), data.inspect());

    Files.writeString(mounts.mounted(), ROOT);

    assertEquals(DataDescriptor.unknown("the disk of " + dir + " is not mounted"), data.inspect());
  }

  @Test
  void aLogOnADiskOfItsOwnIsNotLost() throws IOException {
    Mounts mounts = mounts();
    Path log = Files.createDirectories(dir.resolve("member/wal"));
    Files.writeString(mounts.table(), "/dev/sdb " + log + " ext4\n");

    DataDescriptor found =
        new EtcdDataDirectory(new NodeFiles(dir), Clock.systemUTC(), mounts).inspect();

    assertEquals(DataDescriptor.unknown("the disk of " + log + " is not mounted"), found);
  }
}
