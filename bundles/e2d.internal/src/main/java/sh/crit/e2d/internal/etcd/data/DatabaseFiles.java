package sh.crit.e2d.internal.etcd.data;

import java.nio.file.Path;

/** Reads etcd database files other than that of this node's member. Thread-safe. */
public interface DatabaseFiles {

  /**
   * Returns a reader for the file, without reading it yet. The file may end with the hash that etcd
   * appends to a snapshot.
   */
  DatabaseRecords open(Path database);
}
