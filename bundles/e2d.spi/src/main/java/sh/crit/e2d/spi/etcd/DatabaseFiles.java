package sh.crit.e2d.spi.etcd;

import java.nio.file.Path;
import org.osgi.annotation.versioning.ProviderType;

/** Reads database files of etcd that belong to no member of this node. Any thread may call. */
@ProviderType
public interface DatabaseFiles {

  /** Returns a reader, and reads nothing yet. The file may end with etcd's hash. */
  DatabaseRecords open(Path database);
}
