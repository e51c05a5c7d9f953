package sh.crit.e2d.internal.etcd.restore;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractSequentialList;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.PositionedInput;
import sh.crit.e2d.common.files.TemporaryFile;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * The changes of a revision that is too large for the heap. They are stored in an unnamed file,
 * which is freed when this list is garbage collected or the process exits.
 *
 * <p>The list is immutable, thread-safe, and can only be read forwards. Reading throws {@link
 * UncheckedIOException} if the disk fails.
 */
public final class SpooledChanges extends AbstractSequentialList<Change> {
  /** A revision's changes go to a file if they take more than this many bytes of memory. */
  public static final int MOST_IN_MEMORY = 4 << 20;

  /** The memory that a change takes besides its key and value. */
  private static final int OVERHEAD = 64;

  /** The free disk space is checked each time this many bytes have been added. */
  private static final int LOOK_BYTES = 1 << 20;

  private static final int BUFFER = 64 << 10;

  private final RandomAccessFile file;
  private final int size;

  private SpooledChanges(RandomAccessFile file, int size) {
    this.file = file;
    this.size = size;
  }

  /** Estimates how many bytes of memory a change takes. */
  public static long weight(Change change) {
    return OVERHEAD + change.key().size() + (change instanceof Put put ? put.value().size() : 0L);
  }

  /** Collects the changes of one revision, in memory until they grow too large. Not thread-safe. */
  public static final class Builder implements AutoCloseable {
    private final Path directory;
    private final List<Change> held = new ArrayList<>();
    private RandomAccessFile file;
    private DataOutputStream out;
    private final DiskReserve reserve;
    private boolean built;
    private long looked;
    private long weight;
    private int size;

    /**
     * Creates an empty builder.
     *
     * @param directory where to create the file, if one is needed
     */
    public Builder(Path directory) {
      this(DiskReserve.of(directory, 0));
    }

    /**
     * Creates a builder for a restore. Unlike other builders, it may use more of the disk space
     * that is reserved for etcd.
     */
    public static Builder forRepair(Path directory) {
      return new Builder(DiskReserve.forRepair(directory));
    }

    Builder(DiskReserve reserve) {
      this.directory = reserve.directory();
      this.reserve = reserve;
    }

    /**
     * Adds the next change.
     *
     * @throws E2dException STORAGE_UNUSABLE
     */
    public void add(Change change) throws E2dException {
      held.add(change);
      size++;
      weight += SpooledChanges.weight(change);
      if (weight > MOST_IN_MEMORY && size > 1) {
        try {
          spool();
        } catch (IOException e) {
          throw unusable(e);
        }
      }
    }

    /** The estimated memory size of all added changes, in bytes. */
    public long weight() {
      return weight;
    }

    /**
     * Returns all changes; none may be added afterwards.
     *
     * @throws E2dException STORAGE_UNUSABLE
     */
    public List<Change> build() throws E2dException {
      if (file == null) {
        return List.copyOf(held);
      }
      try {
        out.flush();
        built = true;
        return new SpooledChanges(file, size);
      } catch (IOException e) {
        throw unusable(e);
      }
    }

    private void spool() throws IOException {
      if (file == null) {
        // Collect garbage to free the files of earlier lists, which would pile up in a loop that
        // fails repeatedly.
        System.gc();
        file = TemporaryFile.openUnnamed(Files.createDirectories(directory));
        out =
            new DataOutputStream(
                new BufferedOutputStream(new FileOutputStream(file.getFD()), BUFFER));
      }
      if (weight - looked >= LOOK_BYTES) {
        reserve.require(weight - looked, looked);
        looked = weight;
      }
      for (Change change : held) {
        write(change, out);
      }
      held.clear();
    }

    /** Frees the file at once, unless a list was built from it. */
    @Override
    public void close() throws E2dException {
      try {
        if (file != null && !built) {
          file.close();
        }
      } catch (IOException e) {
        throw unusable(e);
      }
    }

    private E2dException unusable(IOException e) {
      return new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "etcd.revision",
          directory.toString(),
          "a large revision cannot be kept in %s: %s; check space and permissions"
              .formatted(directory, e.getMessage()),
          e);
    }
  }

  private static void write(Change change, DataOutputStream out) throws IOException {
    out.writeInt(change.key().size());
    change.key().writeTo(out);
    out.writeBoolean(change instanceof Put);
    if (change instanceof Put put) {
      out.writeInt(put.value().size());
      put.value().writeTo(out);
      out.writeLong(put.lease());
      out.writeLong(put.created());
      out.writeLong(put.version());
    }
  }

  private static Change read(DataInputStream in) throws IOException {
    Bytes key = bytes(in);
    return in.readBoolean()
        ? new Put(key, bytes(in), in.readLong(), in.readLong(), in.readLong())
        : new Delete(key);
  }

  private static Bytes bytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return Bytes.of(bytes);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public ListIterator<Change> listIterator(int index) {
    Objects.checkIndex(index, size + 1);
    ListIterator<Change> cursor = new Cursor();
    while (cursor.nextIndex() < index) {
      cursor.next();
    }
    return cursor;
  }

  /** Shows only the number of changes, as the content might not fit in the heap. */
  @Override
  public String toString() {
    return size + " changes";
  }

  private int readAt(long position, byte[] target, int offset, int length) throws IOException {
    synchronized (file) {
      file.seek(position);
      return file.read(target, offset, length);
    }
  }

  private final class Cursor implements ListIterator<Change> {
    private final DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(new PositionedInput(0, SpooledChanges.this::readAt), BUFFER));
    private int index;

    @Override
    public boolean hasNext() {
      return index < size;
    }

    @Override
    public Change next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      index++;
      try {
        return read(in);
      } catch (IOException e) {
        throw new UncheckedIOException("the file of a large revision cannot be read", e);
      }
    }

    @Override
    public int nextIndex() {
      return index;
    }

    @Override
    public boolean hasPrevious() {
      return index > 0;
    }

    @Override
    public int previousIndex() {
      return index - 1;
    }

    @Override
    public Change previous() {
      throw new UnsupportedOperationException("the list is read forwards");
    }

    @Override
    public void remove() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void set(Change change) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void add(Change change) {
      throw new UnsupportedOperationException();
    }
  }
}
