package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.common.bbolt.BoltEditor;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.etcd.data.internal.wal.LogJump;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.LogSnapshot;
import sh.crit.e2d.etcd.data.internal.wal.LogSummary;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.SnapshotFile;

/**
 * Raises the Raft index of a restored member, or of a cluster's only member, while its etcd is
 * stopped. This is needed because a client's auth token contains the Raft index at the time of its
 * login, and etcd waits until it has reached that index before it rejects the token.
 */
public final class IndexRaiser {
  private final MemberFiles files;
  private final LogSummary log;
  private final DatabaseMetadata database;

  /** Reads etcd's member directory. */
  public IndexRaiser(Path member) throws IOException, CorruptDataException {
    files = new MemberFiles(member);
    log = LogReader.read(MemberFiles.segments(files.logDirectory()), entry -> false);
    database = DatabaseReader.read(files.database());
  }

  public long term() {
    return log.term();
  }

  public long index() {
    return Math.max(log.lastIndex(), database.consistentIndex());
  }

  public long revision() {
    return database.revision();
  }

  /**
   * Whether a crash has left the index raised in the database but not in the log. etcd would then
   * skip all new entries.
   */
  public boolean isHalfDone() {
    return database.consistentIndex() > log.lastIndex();
  }

  public boolean hasSnapshotAfter(long term) throws IOException {
    return files.newestSnapshot(log).filter(snapshot -> snapshot.term() > term).isPresent();
  }

  /**
   * Raises the index in the database and the log. The newest Raft snapshot must list the current
   * members. Log entries that were not applied to the database are dropped.
   *
   * @param requests Raft requests that etcd will apply before it serves clients
   */
  public void raise(long index, long term, List<byte[]> requests)
      throws IOException, CorruptDataException {
    LogSnapshot newest =
        files
            .newestSnapshot(log)
            .orElseThrow(() -> new IOException(files.snapshots() + " has no Raft snapshot"));
    Path snapshot = files.snapshots().resolve(SnapshotFile.name(newest));
    put("consistent_index", index);
    if (database.term() != 0 && database.term() != term) {
      put("term", term);
    }
    DurableFile.sync(files.database());
    try {
      new LogJump(log.end(), snapshot).to(new LogSnapshot(index, term), requests);
    } catch (MalformedMessageException e) {
      throw new CorruptDataException(snapshot, e.getMessage());
    }
  }

  private void put(String key, long number) throws IOException, CorruptDataException {
    BoltEditor.put(
        files.database(),
        "meta",
        key.getBytes(StandardCharsets.UTF_8),
        ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }
}
