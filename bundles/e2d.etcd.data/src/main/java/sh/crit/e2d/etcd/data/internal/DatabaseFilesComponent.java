package sh.crit.e2d.etcd.data.internal;

import java.nio.file.Path;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.internal.etcd.data.DatabaseFiles;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;

/**
 * Reads any etcd database file. This component needs no configuration, so it is also available when
 * e2d is not running as a cluster node.
 */
@Component
public final class DatabaseFilesComponent implements DatabaseFiles {

  @Override
  public DatabaseRecords open(Path database) {
    return new RecordReader(database);
  }
}
