package sh.crit.e2d.keyspace.internal.companion;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.common.files.TemporaryFile;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.KeyRecord;

/**
 * Stores changes in a temporary file, in order. They are read in blocks, so that the file can be
 * read in both directions with little memory. One thread appends, and any thread may read.
 */
final class ChangeLog implements AutoCloseable {

  private static final int BLOCK_BYTES = 256 << 10;

  /** The size of the numeric fields before the key of a change. */
  private static final int HEAD = 5 * Long.BYTES + 2 * Integer.BYTES;

  private static final int DELETED = -1;

  private final TemporaryFile file;
  private final List<Block> blocks = new ArrayList<>();

  /** A part of the file that holds only whole changes. A large revision spans several blocks. */
  record Block(long offset, int length, long firstRevision, long lastRevision) {}

  /** A logged change, in the same form as a record that is read from etcd's database. */
  record Logged(KeyRecord record, Bytes value) {}

  ChangeLog(TemporaryFile file) {
    this.file = file;
  }

  void append(EtcdChanges.Revision revision) throws IOException {
    long number = 0;
    for (EtcdChanges.Change change : revision.changes()) {
      append(revision.number(), encode(new Position(revision.number(), number++), change));
    }
  }

  private synchronized void append(long revision, byte[] change) throws IOException {
    long offset = file.size();
    file.write(change, 0, change.length);
    int last = blocks.size() - 1;
    if (last < 0 || blocks.get(last).length() >= BLOCK_BYTES) {
      blocks.add(new Block(offset, change.length, revision, revision));
    } else {
      Block open = blocks.get(last);
      blocks.set(
          last,
          new Block(open.offset(), open.length() + change.length, open.firstRevision(), revision));
    }
  }

  private static byte[] encode(Position position, EtcdChanges.Change change) {
    EtcdChanges.Put put =
        change instanceof EtcdChanges.Put it
            ? it
            : new EtcdChanges.Put(change.key(), Bytes.of(""), 0, 0, 0);
    return ByteBuffer.allocate(HEAD + put.key().size() + put.value().size())
        .putLong(position.revision())
        .putLong(position.change())
        .putLong(put.created())
        .putLong(put.version())
        .putLong(put.lease())
        .putInt(put.key().size())
        .putInt(change instanceof EtcdChanges.Put ? put.value().size() : DELETED)
        .put(put.key().toArray())
        .put(put.value().toArray())
        .array();
  }

  /** Returns the blocks with changes from revision {@code first} to {@code last}, inclusive. */
  synchronized List<Block> blocks(long first, long last) {
    return blocks.stream()
        .filter(block -> block.lastRevision() >= first && block.firstRevision() <= last)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  List<Logged> read(Block block) throws IOException {
    byte[] bytes = new byte[block.length()];
    synchronized (this) {
      file.read(block.offset(), bytes, bytes.length);
    }
    List<Logged> changes = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (in.hasRemaining()) {
      Position position = new Position(in.getLong(), in.getLong());
      long created = in.getLong();
      long version = in.getLong();
      long lease = in.getLong();
      int keySize = in.getInt();
      int valueSize = in.getInt();
      Bytes key = take(in, keySize);
      Bytes value = take(in, Math.max(0, valueSize));
      changes.add(
          new Logged(
              new KeyRecord(
                  position, key, valueSize == DELETED, created, version, lease, value.size()),
              value));
    }
    return changes;
  }

  private static Bytes take(ByteBuffer in, int length) {
    Bytes bytes = Bytes.of(in.array(), in.arrayOffset() + in.position(), length);
    in.position(in.position() + length);
    return bytes;
  }

  synchronized long bytes() {
    return file.size();
  }

  @Override
  public synchronized void close() {
    file.close();
  }
}
