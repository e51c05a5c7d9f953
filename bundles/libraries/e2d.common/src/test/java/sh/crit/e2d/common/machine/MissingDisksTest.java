package sh.crit.e2d.common.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables are files of the test. */
class MissingDisksTest {
  @TempDir Path dir;

  private Mounts mounts;
  private Path disk;
  private Path data;

  @BeforeEach
  void make() throws IOException {
    dir = dir.toRealPath();
    disk = Files.createDirectory(dir.resolve("a disk"));
    data = disk.resolve("etcd");
    Path units = Files.createDirectory(dir.resolve("units"));
    mounts = new Mounts(dir.resolve("fstab"), List.of(units), dir.resolve("mountinfo"), List.of());
    Files.writeString(mounts.mounted(), "2 1 8:0 / / rw shared:1 - ext4 /dev/sda rw\n");
  }

  private static String written(Path place) {
    return place.toString().replace(" ", "\\040");
  }

  private void list(String lines) throws IOException {
    Files.write(mounts.table(), lines.replace("@", written(disk)).getBytes(ISO_8859_1));
  }

  private void mount(String device, String root, Path place, String type) throws IOException {
    String line = "3 2 %s %s %s rw - %s x rw\n".formatted(device, root, written(place), type);
    Files.writeString(mounts.mounted(), line, StandardOpenOption.APPEND);
  }

  private Optional<Path> missing(Path path) {
    return mounts.missingAbove(path).map(ListedDisk::place);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UUID=1 @ ext4 defaults 0 2",
        "  /dev/sdb\t@/\txfs\tnoauto,nofail\r\n",
        "# f\u00fcr etcd\nLABEL=\"my data\" /@//. auto",
        "nas:/export @"
      })
  void readsTheFormsOfFstab(String lines) throws IOException {
    list(lines);
    assertEquals(Optional.of(disk), missing(data));
    assertEquals(Optional.of(disk), missing(disk));
    assertEquals(Optional.empty(), missing(dir.resolve("a disk too")));
    mount("8:16", "/", disk, "ext4");
    assertEquals(Optional.empty(), missing(data));
    assertEquals(Optional.of(disk), mounts.holding(data));
  }

  @ParameterizedTest
  @ValueSource(strings = {" #UUID=1 @ ext4", "UUID=1 @ ignore", "UUID=1 / ext4", "x @/etcd/b nfs"})
  void expectsNoDiskFor(String lines) throws IOException {
    list(lines);
    assertEquals(Optional.empty(), missing(data));
  }

  @Test
  void followsLinksThatLeadNowhereYet() throws IOException {
    Path link = Files.createSymbolicLink(dir.resolve("link"), Path.of("units/../a disk/etcd"));
    Path place = Files.createSymbolicLink(dir.resolve("place"), disk);
    Path loop = Files.createSymbolicLink(dir.resolve("loop"), Path.of("loop"));
    list("UUID=1 " + place + " ext4");
    assertEquals(Optional.of(place), missing(link.resolve("member")));
    assertEquals(Optional.empty(), missing(loop));
    mount("8:16", "/", disk, "ext4");
    assertEquals(Optional.empty(), missing(link.resolve("member")));
  }

  @Test
  void readsMountUnits() throws IOException {
    Path units = mounts.units().get(0);
    Path vendor = Files.writeString(dir.resolve("a.mount"), "[Mount]\n Where = " + disk + " \n");
    Path wants = Files.createDirectory(units.resolve("local-fs.target.wants"));
    Files.createSymbolicLink(wants.resolve("a.mount"), vendor);
    assertEquals(Optional.of(disk), missing(data));

    Files.writeString(units.resolve("srv-my\\x2ddata.mount"), "[Mount]\nWhat=/dev/sdb\n");
    Files.writeString(units.resolve("srv-masked.mount"), "");
    assertEquals(Optional.of(Path.of("/srv/my-data")), missing(Path.of("/srv/my-data/etcd")));
    assertEquals(Optional.empty(), missing(Path.of("/srv/masked")));
  }

  @Test
  void neitherAnAutomountNorAServicesOwnMountIsTheDisk() throws IOException {
    list("UUID=1 @ ext4 x-systemd.automount");
    mount("0:40", "/", disk, "autofs");
    mount("8:0", written(disk), disk, "ext4");
    mount("8:0", written(data), data, "ext4");
    assertEquals(Optional.of(disk), missing(data));
    list("UUID=1 @ btrfs subvol=x");
    assertEquals(Optional.empty(), missing(data));
  }

  @Test
  void aMountedDiskBelowAMissingOneHoldsTheData() throws IOException {
    list("UUID=1 @ ext4");
    mount("8:16", "/", data, "ext4");
    assertEquals(Optional.empty(), missing(data));
  }

  @Test
  void aBindMountNeedsTheDiskOfItsSource() throws IOException {
    Path bound = Files.createDirectory(dir.resolve("bound"));
    Files.createDirectory(data);
    list("UUID=1 @ ext4\n@/etcd " + bound + " none bind");
    mount("8:0", written(data), bound, "ext4");
    assertEquals(Optional.of(disk), missing(bound));
    mount("8:16", "/", disk, "ext4");
    assertEquals(Optional.of(bound), missing(bound), "it was bound too early");
  }

  @Test
  void readsTheLinesThatItWrites() throws IOException {
    Path odd = dir.resolve("a \"b\"\\040\n");
    Files.writeString(mounts.table(), ListedDisk.line(odd));
    assertEquals(Optional.of(odd), missing(odd));
  }
}
