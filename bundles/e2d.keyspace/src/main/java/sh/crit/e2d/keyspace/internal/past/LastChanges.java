package sh.crit.e2d.keyspace.internal.past;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.TemporaryFile;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Keeps the last change of each key, sorted by key. It uses an external merge sort, so its memory
 * use does not depend on the number of keys. Merging does not move the values in the file.
 */
final class LastChanges implements AutoCloseable {
  private static final int BUFFER_BYTES = 3 << 20;
  private static final int ENTRY_BYTES = 200;
  private static final int FAN_IN = 16;
  private static final int DELETED = -1;
  private static final int INDEX_STEP = 64;

  /** The bytes that {@link #write} stores for each key in addition to its name. */
  private static final int NUMBER_BYTES = 2 * Integer.BYTES + 5 * Long.BYTES;

  private final TemporaryDirectory directory;
  private final TemporaryFile file;
  private final DataOutputStream out;
  private final Map<byte[], Placed> buffer = new TreeMap<>(Arrays::compareUnsigned);
  private final Queue<Run> runs = new ArrayDeque<>();

  /**
   * A sparse index of the sorted keys, from every {@code INDEX_STEP}th key to the run that begins
   * with it. It is filled on demand.
   */
  private final TreeMap<byte[], Run> index = new TreeMap<>(Arrays::compareUnsigned);

  private long buffered;
  private long appended;

  private record Placed(Position position, Change change) {
    long bytes() {
      return ENTRY_BYTES
          + 2L * change.key().size()
          + (change instanceof Put put ? put.value().size() : 0);
    }
  }

  /** A sorted sequence of keys in the file, given by its offset and its number of keys. */
  private record Run(long start, long keys) {}

  LastChanges(TemporaryDirectory directory) throws E2dException {
    this.directory = directory;
    try {
      file = directory.unnamed();
    } catch (IOException e) {
      throw directory.failure(e);
    }
    out = new DataOutputStream(new BufferedOutputStream(file, 64 << 10));
  }

  static boolean isDeleted(KeyState.Key key) {
    return key.size() == DELETED;
  }

  /** Adds a change that is newer than all changes appended so far for the same revision. */
  void append(long revision, Change change) throws E2dException {
    add(new Position(revision, appended++), change);
  }

  /** Adds a change at the given position in the history. Changes may be added in any order. */
  void add(Position position, Change change) throws E2dException {
    byte[] name = change.key().toArray();
    Placed known = buffer.get(name);
    if (known != null && position.isBefore(known.position())) {
      return;
    }
    Placed placed = new Placed(position, change);
    buffer.put(name, placed);
    buffered += placed.bytes() - (known == null ? 0 : known.bytes());
    if (buffered >= BUFFER_BYTES) {
      try {
        spill();
      } catch (IOException e) {
        throw directory.failure(e);
      }
    }
  }

  private void spill() throws IOException {
    long offset = end();
    for (Placed placed : buffer.values()) {
      if (placed.change() instanceof Put put) {
        put.value().writeTo(out);
      }
    }
    runs.add(new Run(end(), buffer.size()));
    for (Placed placed : buffer.values()) {
      Position at = placed.position();
      if (placed.change() instanceof Put put) {
        write(
            new KeyState.Key(
                put.key(), put.created(), at.revision(), put.lease(), offset, put.value().size()),
            at.change());
        offset += put.value().size();
      } else {
        write(
            new KeyState.Key(placed.change().key(), 0, at.revision(), 0, 0, DELETED), at.change());
      }
    }
    buffer.clear();
    buffered = 0;
  }

  private long end() throws IOException {
    out.flush();
    return file.size();
  }

  private void write(KeyState.Key key, long change) throws IOException {
    out.writeInt(key.name().size());
    key.name().writeTo(out);
    out.writeLong(key.created());
    out.writeLong(key.modified());
    out.writeLong(key.lease());
    out.writeLong(key.offset());
    out.writeInt(key.size());
    out.writeLong(change);
  }

  /** Sorts the changes, so that the keys can be read. No more can be added afterwards. */
  void sort() throws E2dException {
    try {
      spill();
      while (runs.size() > 1) {
        merge();
      }
      out.flush();
    } catch (IOException e) {
      throw directory.failure(e);
    }
  }

  private void merge() throws IOException {
    long start = end();
    Queue<RunReader> heads =
        new PriorityQueue<>(
            Comparator.comparing((RunReader run) -> run.name, Arrays::compareUnsigned)
                .thenComparingLong(run -> -run.key.modified())
                .thenComparingLong(run -> -run.change));
    while (heads.size() < FAN_IN && !runs.isEmpty()) {
      RunReader run = new RunReader(runs.remove());
      if (run.advance()) {
        heads.add(run);
      }
    }
    long keys = 0;
    byte[] last = null;
    while (!heads.isEmpty()) {
      RunReader first = heads.remove();
      if (!Arrays.equals(first.name, last)) {
        write(first.key, first.change);
        last = first.name;
        keys++;
      }
      if (first.advance()) {
        heads.add(first);
      }
    }
    runs.add(new Run(start, keys));
  }

  /** Returns a cursor over the keys that match the predicate, which also sees deleted keys. */
  KeyState.Cursor keys(Predicate<KeyState.Key> wanted) {
    RunReader run = new RunReader(runs.element());
    return () -> {
      try {
        while (run.advance()) {
          if (wanted.test(run.key)) {
            return Optional.of(run.key);
          }
        }
        return Optional.empty();
      } catch (IOException e) {
        throw directory.failure(e);
      }
    };
  }

  /** Looks up a key. The key is also returned if its last change was a deletion. */
  Optional<KeyState.Key> find(Bytes name) throws E2dException {
    try {
      if (index.isEmpty()) {
        fillIndex();
      }
      Map.Entry<byte[], Run> near = index.floorEntry(name.toArray());
      RunReader run = new RunReader(near == null ? new Run(0, 0) : near.getValue(), 8 << 10);
      while (run.advance()) {
        if (run.key.name().equals(name)) {
          return Optional.of(run.key);
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw directory.failure(e);
    }
  }

  private void fillIndex() throws IOException {
    Run all = runs.element();
    RunReader run = new RunReader(all);
    long position = all.start();
    for (long place = 0; run.advance(); place++) {
      if (place % INDEX_STEP == 0) {
        index.put(run.name, new Run(position, Math.min(INDEX_STEP, all.keys() - place)));
      }
      position += run.name.length + NUMBER_BYTES;
    }
  }

  Bytes value(KeyState.Key key) throws E2dException {
    try {
      byte[] value = new byte[key.size()];
      new DataInputStream(file.from(key.offset())).readFully(value);
      return Bytes.of(value);
    } catch (IOException e) {
      throw directory.failure(e);
    }
  }

  @Override
  public void close() {
    file.close();
  }

  private final class RunReader {
    private final DataInputStream in;
    private long left;
    private byte[] name;
    private KeyState.Key key;
    private long change;

    RunReader(Run run) {
      this(run, 32 << 10);
    }

    RunReader(Run run, int bufferBytes) {
      in = new DataInputStream(new BufferedInputStream(file.from(run.start()), bufferBytes));
      left = run.keys();
    }

    boolean advance() throws IOException {
      if (left == 0) {
        return false;
      }
      left--;
      name = in.readNBytes(in.readInt());
      key =
          new KeyState.Key(
              Bytes.of(name),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readInt());
      change = in.readLong();
      return true;
    }
  }
}
