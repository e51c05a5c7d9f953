package sh.crit.e2d.etcd.data.internal.wal;

/** What a segment file of the write-ahead log contains at a given position. */
sealed interface WalFrame {
  /** A complete record with a valid checksum. It is not a Java record, because it has an array. */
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

    /** Returns the record's data. The array is not copied, because requests can be large. */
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
   * A half-written record. etcd cuts it off at startup if it is in the last segment.
   *
   * @param offset where its frame begins in the file
   */
  record Torn(long offset) implements WalFrame {}
}
