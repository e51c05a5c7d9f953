package sh.crit.e2d.etcd.restore.internal.writer;

import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * A hash table of numbers on disk, with linear probing. A row's key, called its name, is a pair of
 * numbers, of which the first is never 0. The rows are in random order, and adding or removing a
 * row may move other rows.
 */
final class DiskTable {
  static final long MISSING = -1;

  private static final int NAME = 2;
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  /** A random salt, so that etcd's clients cannot choose keys or lease IDs that collide. */
  private final long salt = new SplittableRandom().nextLong();

  private final WorkFiles files;
  private final int width;
  private DiskArray cells;
  private long rows = 1 << 8;
  private long size;

  DiskTable(WorkFiles files, int columns) throws IOException {
    this.files = files;
    this.width = NAME + columns;
    this.cells = new DiskArray(files, rows * width);
  }

  long size() {
    return size;
  }

  /** Returns the row of a name, or {@link #MISSING}. */
  long find(long first, long second) {
    long row = probe(first, second);
    return name(row) == 0 ? MISSING : row;
  }

  /** Returns the row of a name. If it is missing, adds a row whose columns are zero. */
  long findOrAdd(long first, long second) throws IOException {
    if (size >= rows / 4 * 3) {
      grow();
    }
    long row = probe(first, second);
    if (name(row) == 0) {
      cells.set(row * width, first);
      cells.set(row * width + 1, second);
      size++;
    }
    return row;
  }

  /** Returns the first number of a row's name. */
  long name(long row) {
    return cells.get(row * width);
  }

  long get(long row, int column) {
    return cells.get(row * width + NAME + column);
  }

  void set(long row, int column, long value) {
    cells.set(row * width + NAME + column, value);
  }

  /** Removes a row, and closes the gap by moving back the later rows that were probed past it. */
  void remove(long row) {
    long gap = row;
    for (long next = wrap(row + 1); name(next) != 0; next = wrap(next + 1)) {
      if (wrap(next - firstProbeRow(name(next))) >= wrap(next - gap)) {
        copy(cells, next, gap);
        gap = next;
      }
    }
    for (int i = 0; i < width; i++) {
      cells.set(gap * width + i, 0);
    }
    size--;
  }

  void removeIf(LongPredicate unwanted) {
    for (long row = 0; row < rows; row++) {
      while (name(row) != 0 && unwanted.test(row)) {
        remove(row);
      }
    }
  }

  void forEach(LongConsumer action) {
    for (long row = 0; row < rows; row++) {
      if (name(row) != 0) {
        action.accept(row);
      }
    }
  }

  private long probe(long first, long second) {
    long row = firstProbeRow(first);
    while (name(row) != 0 && (name(row) != first || cells.get(row * width + 1) != second)) {
      row = wrap(row + 1);
    }
    return row;
  }

  /**
   * Returns the row at which probing starts. It uses the hash's highest bits, so that growing the
   * table reads and writes sequentially.
   */
  private long firstProbeRow(long first) {
    long mixed = (first ^ salt) * GOLDEN_RATIO;
    return ((mixed ^ (mixed >>> 32)) * GOLDEN_RATIO) >>> Long.numberOfLeadingZeros(rows - 1);
  }

  private long wrap(long row) {
    return row & (rows - 1);
  }

  private void grow() throws IOException {
    try (DiskArray previous = cells) {
      rows *= 2;
      cells = new DiskArray(files, rows * width);
      for (long row = 0; row < rows / 2; row++) {
        long first = previous.get(row * width);
        if (first != 0) {
          copy(previous, row, probe(first, previous.get(row * width + 1)));
        }
      }
    }
  }

  private void copy(DiskArray source, long from, long to) {
    for (int i = 0; i < width; i++) {
      cells.set(to * width + i, source.get(from * width + i));
    }
  }
}
