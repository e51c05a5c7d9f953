package sh.crit.e2d.db.internal.query;

import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import sh.crit.e2d.db.internal.txn.Row;

/** Merges the rows of two sorted sources, reading each row only when it is needed. */
final class Merge implements Iterator<Row> {
  private final Iterator<Row> one;
  private final Iterator<Row> other;
  private final Comparator<Row> order;
  private Row nextOfOne;
  private Row nextOfOther;

  Merge(Iterator<Row> one, Iterator<Row> other, Comparator<Row> order) {
    this.one = one;
    this.other = other;
    this.order = order;
  }

  @Override
  public boolean hasNext() {
    nextOfOne = nextOfOne == null && one.hasNext() ? one.next() : nextOfOne;
    nextOfOther = nextOfOther == null && other.hasNext() ? other.next() : nextOfOther;
    return nextOfOne != null || nextOfOther != null;
  }

  @Override
  public Row next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    if (nextOfOther == null || (nextOfOne != null && order.compare(nextOfOne, nextOfOther) <= 0)) {
      Row row = nextOfOne;
      nextOfOne = null;
      return row;
    }
    Row row = nextOfOther;
    nextOfOther = null;
    return row;
  }
}
