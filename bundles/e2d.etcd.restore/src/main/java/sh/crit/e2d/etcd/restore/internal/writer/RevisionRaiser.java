package sh.crit.e2d.etcd.restore.internal.writer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import sh.crit.e2d.common.bbolt.BoltEditor;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.DatabaseReader;

/**
 * Raises the revision of a database as etcdutl does from 3.5.10 on, for every version of etcd: it
 * adds an empty record, and schedules a compaction, which etcd carries out when it starts.
 */
public final class RevisionRaiser {
  private RevisionRaiser() {}

  /**
   * Raises the revision in place.
   *
   * @param bump is added to the current revision instead if that has already reached the target
   */
  public static void raise(Path database, long target, long bump)
      throws IOException, CorruptDataException {
    long reached;
    try (BoltFile file = BoltFile.open(database)) {
      reached =
          new DatabaseReader(database).revision(file.root(), file.root().bucket(BaseDatabase.META));
    }
    byte[] place =
        KeyRecords.place(reached < target ? target : reached + Math.max(1, bump), 0, false);
    BoltEditor.put(database, BaseDatabase.KEY, place, new byte[0]);
    BoltEditor.put(
        database,
        BaseDatabase.META,
        BaseDatabase.SCHEDULED.getBytes(StandardCharsets.UTF_8),
        place);
  }
}
