package sh.crit.e2d.etcd.data.internal.wal;

/**
 * An entry of the raft log: {@code Entry{1: type, 2: term, 3: index, 4: data}}. Immutable; a class
 * because records do not suit arrays.
 */
public final class LogEntry {
  /** A request of a client or of etcd itself. */
  public static final int NORMAL = 0;

  /** One membership change. */
  public static final int CONF_CHANGE = 1;

  /** Several membership changes in one. */
  public static final int CONF_CHANGE_V2 = 2;

  private final int type;
  private final long term;
  private final long index;
  private final byte[] data;

  /**
   * Creates an entry.
   *
   * @param type see the constants
   * @param term the term in which it was proposed
   * @param index its index in the log
   * @param data its content; neither copied nor to be changed, because large requests pass through
   *     here
   */
  public LogEntry(int type, long term, long index, byte[] data) {
    this.type = type;
    this.term = term;
    this.index = index;
    this.data = data;
  }

  static LogEntry parse(byte[] message) throws MalformedMessageException {
    MessageFields fields = new MessageFields(message);
    return new LogEntry(
        (int) fields.number(1), fields.number(2), fields.number(3), fields.bytes(4));
  }

  public int type() {
    return type;
  }

  public long term() {
    return term;
  }

  public long index() {
    return index;
  }

  /** Returns its content, which must not be changed. */
  public byte[] data() {
    return data;
  }

  @Override
  public String toString() {
    return "LogEntry[" + type + " " + term + "/" + index + ", " + data.length + " bytes]";
  }
}
