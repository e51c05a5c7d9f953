package sh.crit.e2d.etcd.data.internal.wal;

/** What a segment contains at a position. */
sealed interface WalFrame {
  /** A complete record with a valid checksum; a class because records do not suit arrays. */
  final class Content implements WalFrame {
    private final long offset;
    private final long type;
    private final byte[] data;

    Content(long offset, long type, byte[] data) {
      this.offset = offset;
      this.type = type;
      this.data = data;
    }

    /** Returns where its frame begins in the file. */
    long offset() {
      return offset;
    }

    /** Returns its type, one of the constants of {@link RecordHeader}. */
    long type() {
      return type;
    }

    /** Returns its content; not copied, because large requests pass through here. */
    byte[] data() {
      return data;
    }
  }

  /**
   * The end of the records: the end of the file, or the zeros with which it was preallocated.
   *
   * @param offset where the next record would begin
   */
  record End(long offset) implements WalFrame {}

  /**
   * A half-written record. etcd cuts it off at a start if the segment is the last.
   *
   * @param offset where its frame begins in the file
   */
  record Torn(long offset) implements WalFrame {}
}
