package sh.crit.e2d.etcd.internal.data;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.api.model.DataDescriptor;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.files.FileErrors;
import sh.crit.e2d.spi.etcd.DataDirectory;

/** The data directory of this node's etcd. */
@Component(
    service = DataDirectory.class,
    configurationPid = "sh.crit.e2d.etcd",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class EtcdDataDirectory implements DataDirectory {
  private final NodeFiles files;
  private final AsideStore aside;

  @Activate
  public EtcdDataDirectory(EtcdConfig config) {
    this(new NodeFiles(Path.of(config.dataDir())), Clock.systemUTC());
  }

  /**
   * Creates it.
   *
   * @param files where the node keeps its files
   * @param clock gives the names of data that is moved aside
   */
  public EtcdDataDirectory(NodeFiles files, Clock clock) {
    this.files = files;
    this.aside = new AsideStore(files, clock);
  }

  @Override
  public DataDescriptor inspect() {
    return new DirectoryInspector(files.member()).inspect();
  }

  @Override
  public boolean isUnused() {
    try {
      return UnusedMember.isProven(new MemberFiles(files.member()));
    } catch (IOException | CorruptDataException e) {
      // inspect() tells why.
      return false;
    }
  }

  @Override
  public Path moveAside(String reason) throws E2dException {
    return aside.take(reason);
  }

  /** The revision of a database that no etcd uses. */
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
