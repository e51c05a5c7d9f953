package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.ListedDisk;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.etcd.data.DataDirectory;
import sh.crit.e2d.internal.files.NodeFiles;

/** The data directory of this node's etcd. */
@Component(
    service = DataDirectory.class,
    configurationPid = "sh.crit.e2d.etcd",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class EtcdDataDirectory implements DataDirectory {
  private final NodeFiles files;
  private final AsideStore aside;
  private final Mounts mounts;
  private final List<Path> places;

  /** The disks that the data was on when the node started. */
  private final List<ListedDisk> used;

  @Activate
  public EtcdDataDirectory(Map<String, Object> config) {
    this(new NodeFiles(Path.of((String) config.get("dataDir"))), Clock.systemUTC());
  }

  /**
   * Creates the service for a data directory.
   *
   * @param files where the node keeps its files
   * @param clock for the names of data that is moved aside
   */
  public EtcdDataDirectory(NodeFiles files, Clock clock) {
    this(files, clock, Mounts.OF_MACHINE);
  }

  EtcdDataDirectory(NodeFiles files, Clock clock, Mounts mounts) {
    MemberFiles member = new MemberFiles(files.member());
    this.files = files;
    this.mounts = mounts;
    this.places = List.of(member.logDirectory(), member.database());
    this.used =
        places.stream()
            .flatMap(place -> mounts.holding(place).stream())
            .map(place -> new ListedDisk(place, "", List.of(), mounts.mounted()))
            .toList();
    this.aside = new AsideStore(files, clock);
  }

  /**
   * Describes the member's data. While a disk that may hold the data is not mounted, the state is
   * reported as unknown instead of lost or damaged.
   */
  @Override
  public DataDescriptor inspect() {
    // Check the mounts both before and after reading. The later check alone would miss a disk that
    // was mounted just after the read.
    Optional<ListedDisk> before = mounts.missingAbove(places, used);
    DataDescriptor found = new DirectoryInspector(files.member()).inspect();
    if (found.isIntact()) {
      return found;
    }
    return before
        .or(() -> mounts.missingAbove(places, used))
        .map(disk -> DataDescriptor.unknown("the disk of " + disk.place() + " is not mounted"))
        .orElse(found);
  }

  @Override
  public boolean isUnused() {
    try {
      return UnusedMember.isProven(new MemberFiles(files.member()));
    } catch (IOException | CorruptDataException e) {
      // Ignore the error here, because inspect() reports it.
      return false;
    }
  }

  @Override
  public Path moveAside(String reason) throws E2dException {
    return aside.take(reason);
  }

  @Override
  public Optional<String> freeUpSpace() {
    return aside.freeUpSpace();
  }

  @Override
  public boolean copyWouldEvict(long bytes) {
    return DiskReserve.of(files.database(), bytes).copyWouldEvict();
  }

  /** Returns the revision of a database file that no running etcd has open. */
  public static long revision(Path database) throws E2dException {
    try {
      return DatabaseReader.read(database).revision();
    } catch (CorruptDataException e) {
      throw new E2dException(
          ErrorCode.SNAPSHOT_DAMAGED, "etcd.read", database.toString(), e.getMessage(), e);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "etcd.read",
          database.toString(),
          FileErrors.fileAndReason(e),
          e);
    }
  }
}
