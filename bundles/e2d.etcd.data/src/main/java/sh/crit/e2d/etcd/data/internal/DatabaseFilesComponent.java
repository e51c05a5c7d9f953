package sh.crit.e2d.etcd.data.internal;

import java.nio.file.Path;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.internal.etcd.data.DatabaseFiles;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;

/** Reads any database file. Needs no configuration, so it is also available without a node. */
@Component
public final class DatabaseFilesComponent implements DatabaseFiles {

  @Override
  public DatabaseRecords open(Path database) {
    return new RecordReader(database);
  }
}
