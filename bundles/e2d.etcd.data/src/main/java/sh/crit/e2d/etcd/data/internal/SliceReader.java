package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import sh.crit.e2d.common.bbolt.BoltBucket;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.KeyAt;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Slice;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Computes the digest of a slice, which is a range of the stored key changes (records) in etcd's
 * database file. Reads in batches through {@link LiveFile}, so etcd may be running.
 */
public final class SliceReader {
  /** The numbers of the fields of etcd's message KeyValue. */
  private static final int KEY = 1;

  private static final int VALUE = 5;
  private static final int[] NUMBERS = {2, 3, 4, 6};

  private final Path path;
  private final DatabaseReader revisions;
  private final Position to;
  private final long mostRecords;
  private final long mostBytes;

  /**
   * Creates a reader. For the limits, see {@link
   * sh.crit.e2d.internal.etcd.client.EtcdRecords#slice}.
   */
  public SliceReader(Path database, Position to, long mostRecords, long mostBytes) {
    this.path = database;
    this.revisions = new DatabaseReader(database);
    this.to = to;
    this.mostRecords = mostRecords;
    this.mostBytes = mostBytes;
  }

  public Slice read(Position from) throws IOException {
    Batch first = after(new Batch(from, Sha256.begin()));
    Batch last = first;
    while (last.next.isBefore(to) && !last.endsSlice() && last.damage.isEmpty()) {
      last = after(last);
    }
    return new Slice(
        last.next,
        last.records,
        Sha256.hex(last.digest.digest()),
        last.keys,
        first.revision,
        last.compacted,
        first.finished >= last.compacted,
        last.damage);
  }

  private Batch after(Batch previous) throws IOException {
    return LiveFile.read(
        path,
        (file, bytes) -> {
          Batch batch = previous.continued(bytes);
          batch.read(file.root());
          return batch;
        });
  }

  /** The accumulated result from the start of the slice to the end of one batch. */
  private final class Batch {
    private final MessageDigest digest;
    private final List<KeyAt> keys = new ArrayList<>();
    private Position next;
    private long records;
    private long bytes;
    private long bytesAtEnd;
    private long revision;
    private long compacted;
    private long finished;
    private String damage = "";

    Batch(Position next, MessageDigest digest) {
      this.next = next;
      this.digest = digest;
    }

    Batch continued(int size) {
      Batch batch = new Batch(next, Sha256.copy(digest));
      batch.keys.addAll(keys);
      batch.records = records;
      batch.bytes = bytes;
      batch.bytesAtEnd = bytes + size;
      return batch;
    }

    boolean endsSlice() {
      return records >= mostRecords || bytes >= mostBytes;
    }

    void read(BoltBucket root) throws IOException, CorruptDataException {
      BoltBucket meta = bucket(root, "meta");
      BoltBucket all = bucket(root, "key");
      compacted = revisions.revision(meta.get("scheduledCompactRev"), "meta");
      finished = revisions.revision(meta.get("finishedCompactRev"), "meta");
      ByteBuffer from = ByteBuffer.allocate(DatabaseReader.REVISION_BYTES);
      from.putLong(next.revision()).put((byte) '_').putLong(next.change());
      try {
        revision = revisions.revision(root, Optional.of(meta));
        if (all.scan(from.array(), this::take)) {
          next = to;
        }
      } catch (CorruptDataException e) {
        damage = e.getMessage();
      }
    }

    private BoltBucket bucket(BoltBucket root, String name)
        throws IOException, CorruptDataException {
      return root.bucket(name)
          .orElseThrow(() -> new CorruptDataException(path, "has no bucket " + name));
    }

    private boolean take(byte[] place, byte[] content) throws CorruptDataException {
      Position at =
          new Position(
              revisions.revision(Optional.of(place), "key"),
              ByteBuffer.wrap(place).getLong(Long.BYTES + 1));
      if (at.isBefore(next)) {
        throw new CorruptDataException(path, "has revisions that are out of order");
      }
      if (!at.isBefore(to)) {
        next = to;
        return false;
      }
      // Skip deletions at or below the compaction revision, because etcd versions differ in which
      // of them they keep. Also skip the empty record that a restore adds.
      boolean deletion = place.length > DatabaseReader.REVISION_BYTES;
      if (content.length > 0 && !(deletion && at.revision() <= compacted)) {
        add(at, place, content);
      }
      next = new Position(at.revision(), at.change() + 1);
      bytes += place.length + content.length;
      return bytes < bytesAtEnd && !endsSlice();
    }

    /** Adds a record's CRC to the digest, which is much faster than hashing the whole record. */
    private void add(Position at, byte[] place, byte[] content) throws CorruptDataException {
      byte[] name = name(at, content);
      if (keys.size() < Slice.MOST_KEYS && name.length > 0) {
        keys.add(new KeyAt(Bytes.of(name), at.revision()));
      }
      CRC32C sum = new CRC32C();
      sum.update(place);
      sum.update(content);
      digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, (int) sum.getValue()));
      records++;
    }

    /**
     * Returns a record's key. Also validates the other fields, because etcd exits when it is asked
     * for a record that it cannot parse.
     */
    private byte[] name(Position at, byte[] content) throws CorruptDataException {
      try {
        MessageFields fields = new MessageFields(content);
        for (int id : NUMBERS) {
          fields.number(id);
        }
        fields.repeated(VALUE);
        return fields.bytes(KEY);
      } catch (MalformedMessageException e) {
        throw new CorruptDataException(path, "has an invalid record at revision " + at.revision());
      }
    }
  }
}
