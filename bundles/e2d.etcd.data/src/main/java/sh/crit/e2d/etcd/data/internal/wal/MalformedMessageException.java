package sh.crit.e2d.etcd.data.internal.wal;

/** Thrown for bytes that are not a protobuf message. */
public final class MalformedMessageException extends Exception {
  private static final long serialVersionUID = 1L;

  public MalformedMessageException(String message) {
    super(message);
  }
}
