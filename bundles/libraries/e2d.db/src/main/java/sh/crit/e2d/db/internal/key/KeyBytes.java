package sh.crit.e2d.db.internal.key;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;

/** Joins parts (encoded field values) into keys, and computes the ends of ranges. */
public final class KeyBytes {
  /** Separates the parts of a key. It sorts before every byte that can occur in a part. */
  public static final char SEPARATOR = '+';

  /** etcd's order of keys. */
  public static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  private static final ByteString SEPARATOR_BYTES = ByteString.copyFromUtf8("+");
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** The lowest possible first byte of a part that is not null. */
  private static final ByteString LOWEST_VALUE = ByteString.copyFromUtf8(",");

  private KeyBytes() {}

  /** Joins the parts with separators. */
  public static ByteString join(List<ByteString> parts) {
    ByteString joined = ByteString.EMPTY;
    for (int i = 0; i < parts.size(); i++) {
      joined = i == 0 ? parts.get(i) : joined.concat(SEPARATOR_BYTES).concat(parts.get(i));
    }
    return joined;
  }

  /**
   * Whether the bytes could be a key made of parts. A serialized row can also pass this check,
   * unless it is in JSON.
   */
  public static boolean isKey(ByteString bytes) {
    for (int i = 0; i < bytes.size(); i++) {
      if ((bytes.byteAt(i) & 0xff) < SEPARATOR) {
        return false;
      }
    }
    return true;
  }

  /** Joins the parts, each followed by a separator. Keys of index entries begin like this. */
  public static ByteString terminated(List<ByteString> parts) {
    return parts.isEmpty() ? ByteString.EMPTY : join(parts).concat(SEPARATOR_BYTES);
  }

  /** Returns the range end for a prefix: the first key after all keys that begin with it. */
  public static ByteString endOf(ByteString prefix) {
    for (int i = prefix.size() - 1; i >= 0; i--) {
      int last = prefix.byteAt(i) & 0xff;
      if (last < 0xff) {
        return prefix.substring(0, i).concat(ByteString.copyFrom(new byte[] {(byte) (last + 1)}));
      }
    }
    throw new IllegalArgumentException("no key follows this prefix");
  }

  /** Returns the next possible key. */
  public static ByteString after(ByteString key) {
    return key.concat(ZERO);
  }

  /** Returns the first key under the prefix whose next part is not null. */
  public static ByteString valuesOf(ByteString prefix) {
    return prefix.concat(LOWEST_VALUE);
  }
}
