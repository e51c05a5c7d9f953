package sh.crit.e2d.internal.crypto;

import java.io.IOException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/** Thrown by streams when a backup cannot be used; the message is for operators. */
public final class UnusableObjectException extends IOException {
  private static final long serialVersionUID = 1L;
  private static final String OPERATION = "snapshot.read";

  private final E2dException error;

  /**
   * @param code the kind of failure
   * @param object the backup's name, which begins the message
   * @param what the rest of the message: the problem and its solution, in one line
   */
  public UnusableObjectException(ErrorCode code, String object, String what) {
    this(new E2dException(code, OPERATION, object, object + " " + what));
  }

  /**
   * @param error the failure to wrap, so that a stream can throw it
   */
  public UnusableObjectException(E2dException error) {
    super(error.getMessage(), error);
    this.error = error;
  }

  /** Returns the exception for a backup whose content has changed since it was written. */
  public static UnusableObjectException damaged(String object, String what) {
    return new UnusableObjectException(ErrorCode.SNAPSHOT_DAMAGED, object, what);
  }

  /** The failure; never null. */
  public E2dException error() {
    return error;
  }
}
