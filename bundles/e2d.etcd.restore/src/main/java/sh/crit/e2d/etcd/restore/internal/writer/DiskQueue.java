package sh.crit.e2d.etcd.restore.internal.writer;

import java.io.IOException;
import java.util.function.LongBinaryOperator;

/** A priority queue of numbers, as a binary heap on the disk. */
final class DiskQueue implements AutoCloseable {
  /** The root is at 1, and the children of n are at 2n and 2n + 1. */
  private final DiskArray heap;

  private final LongBinaryOperator comparator;
  private long size;

  DiskQueue(WorkFiles files, long capacity, LongBinaryOperator comparator) throws IOException {
    this.comparator = comparator;
    heap = new DiskArray(files, capacity + 1);
  }

  boolean isEmpty() {
    return size == 0;
  }

  void add(long number) {
    size++;
    rise(size, number);
  }

  long least() {
    return heap.get(1);
  }

  long removeLeast() {
    long least = least();
    long last = heap.get(size);
    size--;
    long gap = 1;
    while (2 * gap <= size) {
      long left = 2 * gap;
      boolean right = left < size && comparator.applyAsLong(heap.get(left + 1), heap.get(left)) < 0;
      long child = right ? left + 1 : left;
      heap.set(gap, heap.get(child));
      gap = child;
    }
    rise(gap, last);
    return least;
  }

  private void rise(long from, long number) {
    long gap = from;
    while (gap > 1 && comparator.applyAsLong(number, heap.get(gap / 2)) < 0) {
      heap.set(gap, heap.get(gap / 2));
      gap /= 2;
    }
    heap.set(gap, number);
  }

  @Override
  public void close() {
    heap.close();
  }
}
