package sh.crit.e2d.etcd.restore.internal.writer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import sh.crit.e2d.common.bbolt.BoltEditor;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.DatabaseReader;

/**
 * Raises the revision of a database for any etcd version, in the same way as etcdutl 3.5.10 and
 * later. It adds an empty record, and schedules a compaction, which etcd runs when it starts.
 */
public final class RevisionRaiser {
  private RevisionRaiser() {}

  /**
   * Raises the revision to the target, in place.
   *
   * @param bump the amount to add instead if the revision has already reached the target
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
