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
 * Finds where the last keys of a range begin. To return them, etcd would load and sort all its
 * rows; to count them it only needs its index in memory. So the range is cut into pieces, these are
 * counted, and the one in which the last keys begin is cut again.
 */
final class RangeTail {
  /** So many rows etcd sorts in the time of a few requests. */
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

  /** Returns a key of the range from which on there are the wanted ones, and mostly few others. */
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

  /** Parts keys by how long they agree with the first one. */
  private Stream<ByteString> cutsAlongFirstKey() {
    ByteString first = counted.getKvs(0).getKey();
    return IntStream.rangeClosed(1, first.size())
        .mapToObj(length -> KeyBytes.endOf(first.substring(0, length)));
  }

  /** Parts the keys of such a piece by the byte in which they began to differ. */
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
