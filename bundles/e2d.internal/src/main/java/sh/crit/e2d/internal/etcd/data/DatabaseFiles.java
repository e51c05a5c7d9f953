package sh.crit.e2d.internal.etcd.data;

import java.nio.file.Path;

/** Reads database files of etcd that belong to no member of this node. Any thread may call. */
public interface DatabaseFiles {

  /** Returns a reader, and reads nothing yet. The file may end with etcd's hash. */
  DatabaseRecords open(Path database);
}
