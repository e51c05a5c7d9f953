package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.schema.TableState;

/**
 * The values that rows have for unique constraints that are still being built. A value is
 * identified by the key of its index entry, which may not exist yet.
 *
 * <p>Once all writers know about a constraint, every write of such a value creates its entry, or an
 * overflow entry if the value is a duplicate. So all rows are read only once, and a lookup rechecks
 * only the rows that had the value at that time. Safe for use by several threads.
 */
public final class UniqueValues {
  /**
   * The number of low bits of each stored hash that hold the number of a page of rows. etcd cannot
   * store more pages than these bits can count.
   */
  private static final int PAGE_BITS = 24;

  private static final long HASH = -1L << PAGE_BITS;

  private final Etcd etcd;
  private final OpenTable table;
  private final TableState state;

  /** The first key of each page of rows, followed by the end of the rows' key range. */
  private final List<ByteString> pages = new ArrayList<>();

  /**
   * The sorted hashes of all values, each combined with the page number of its row. The values
   * themselves are not kept, because there may be many rows.
   */
  private final long[] known;

  /**
   * Reads all rows.
   *
   * @param state the table state that has the new constraints
   */
  public UniqueValues(Etcd etcd, OpenTable table, TableState state) {
    this.etcd = etcd;
    this.table = table;
    this.state = state;
    KeyRange rows = OpenTable.below(table.rows());
    LongStream.Builder all = LongStream.builder();
    Pages.walk(
        etcd,
        rows,
        false,
        page -> {
          long number = pages.size();
          pages.add(page.get(0).getKey());
          page.forEach(row -> each(row, (place, key) -> all.add(hash(place) | number)));
          return page.size();
        });
    pages.add(rows.to());
    this.known = all.build().sorted().toArray();
  }

  private void each(KeyValue row, BiConsumer<ByteString, ByteString> work) {
    ByteString key = row.getKey().substring(table.rows().size());
    table
        .newUnique(state, key, table.codec().decode(key, row.getValue()))
        .forEach(place -> work.accept(place, key));
  }

  private static long hash(ByteString place) {
    CRC32 other = new CRC32();
    other.update(place.asReadOnlyByteBuffer());
    return (((long) place.hashCode() << Integer.SIZE) | other.getValue()) & HASH;
  }

  /** Returns the keys of the rows that currently have the given value. */
  List<ByteString> rowsWith(ByteString place) {
    return rowsWith(hash(place)).getOrDefault(place, List.of());
  }

  /** Returns the values with the given hash, and the keys of the rows that currently have them. */
  private Map<ByteString, List<ByteString>> rowsWith(long hash) {
    int found = Arrays.binarySearch(known, hash);
    Map<ByteString, List<ByteString>> rows = new LinkedHashMap<>();
    Arrays.stream(known, found < 0 ? -found - 1 : found, known.length)
        .takeWhile(one -> (one & HASH) == hash)
        .mapToInt(one -> (int) (one & ~HASH))
        .distinct()
        .mapToObj(page -> new KeyRange(pages.get(page), pages.get(page + 1)))
        .forEach(page -> collect(page, hash, rows));
    return rows;
  }

  private void collect(KeyRange page, long hash, Map<ByteString, List<ByteString>> rows) {
    BiConsumer<ByteString, ByteString> add =
        (place, row) -> {
          if (hash(place) == hash) {
            rows.computeIfAbsent(place, first -> new ArrayList<>()).add(row);
          }
        };
    Pages.walk(
        etcd,
        page,
        false,
        some -> {
          some.forEach(row -> each(row, add));
          return some.size();
        });
  }

  /**
   * Finds the values that several rows have.
   *
   * @param work receives each such value and the keys of its rows
   */
  public void repeated(BiConsumer<ByteString, List<ByteString>> work) {
    IntStream.range(1, known.length)
        .filter(i -> (known[i] & HASH) == (known[i - 1] & HASH))
        .mapToLong(i -> known[i] & HASH)
        .distinct()
        .forEach(hash ->
            rowsWith(hash)
                .forEach((place, rows) -> {
                  if (rows.size() > 1) {
                    work.accept(place, rows);
                  }
                }));
  }
}
