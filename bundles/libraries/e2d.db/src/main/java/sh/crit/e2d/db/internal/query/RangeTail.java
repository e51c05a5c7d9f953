package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;

/**
 * Finds the key at which the last N keys of a range begin. To return those keys directly, etcd
 * would load and sort all rows of the range, whereas it can count keys with its in-memory index. So
 * this class splits the range into pieces, counts their keys, and then repeats that for the piece
 * in which the last N keys begin.
 */
final class RangeTail {
  /** The number of rows that etcd can sort in the time that a few requests take. */
  private static final int FEW = 500;

  private static final int MAX_ROUNDS = 16;
  private static final int MAX_CUTS = 100;
  private static final int LAST_ASCII = 0x7f;

  private final OpenTable table;
  private final Reader reader;
  private long lacking;
  private KeyRange piece;
  private RangeResponse counted;

  private RangeTail(OpenTable table, Reader reader, KeyRange range, long wanted) {
    this.table = table;
    this.reader = reader;
    this.piece = range;
    this.lacking = wanted;
  }

  /**
   * Returns a key from which the rest of the range contains the wanted number of keys, and usually
   * only a few more.
   */
  static ByteString begin(OpenTable table, Reader reader, KeyRange range, long wanted) {
    RangeTail tail = new RangeTail(table, reader, range, wanted);
    tail.narrow(Stream.empty());
    for (int round = 0; round < MAX_ROUNDS && tail.isLarge(); round++) {
      tail.narrow(round % 2 == 0 ? tail.cutsAlongFirstKey() : tail.cutsByLastByte());
    }
    return tail.piece.from();
  }

  private boolean isLarge() {
    return counted.getCount() - lacking > FEW;
  }

  /**
   * Returns cut points that group the keys of the current piece by the length of the prefix that
   * they share with its first key.
   */
  private Stream<ByteString> cutsAlongFirstKey() {
    ByteString first = counted.getKvs(0).getKey();
    return IntStream.rangeClosed(1, first.size())
        .mapToObj(length -> KeyBytes.endOf(first.substring(0, length)));
  }

  /**
   * Returns cut points that differ from the start of the current piece only in the last byte. They
   * split keys with a common prefix by the byte that follows the prefix.
   */
  private Stream<ByteString> cutsByLastByte() {
    ByteString same = piece.from().substring(0, piece.from().size() - 1);
    return IntStream.rangeClosed(KeyBytes.SEPARATOR, LAST_ASCII)
        .mapToObj(next -> same.concat(ByteString.copyFrom(new byte[] {(byte) next})));
  }

  private void narrow(Stream<ByteString> cuts) {
    List<ByteString> bounds = new ArrayList<>(List.of(piece.from()));
    cuts.filter(cut -> piece.holds(cut) && !cut.equals(piece.from()))
        .distinct()
        .limit(MAX_CUTS)
        .sorted(KeyBytes.ORDER)
        .forEach(bounds::add);
    bounds.add(piece.to());
    List<RangeResponse> answers =
        reader.ranges(
            table,
            IntStream.range(1, bounds.size())
                .mapToObj(i -> countAndFirst(bounds.get(i - 1), bounds.get(i)))
                .toList());
    int at = answers.size() - 1;
    while (at > 0 && answers.get(at).getCount() < lacking) {
      lacking -= answers.get(at).getCount();
      at--;
    }
    piece = new KeyRange(bounds.get(at), bounds.get(at + 1));
    counted = answers.get(at);
  }

  private static RangeRequest.Builder countAndFirst(ByteString from, ByteString to) {
    return RangeRequest.newBuilder().setKey(from).setRangeEnd(to).setLimit(1).setKeysOnly(true);
  }
}
