package sh.crit.e2d.api.error;

import java.util.Objects;

/**
 * A failure that records which operation failed, and on what (the subject). The message is one line
 * that tells the operator the problem and its solution, and contains no secrets.
 */
public final class E2dException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final String operation;
  private final String subject;

  /**
   * @param code the kind of failure
   * @param operation what failed, for example {@code etcd.member-add}
   * @param subject what the operation acted on, such as an address or a path
   * @param message one line with the problem and the solution
   */
  public E2dException(ErrorCode code, String operation, String subject, String message) {
    this(code, operation, subject, message, null);
  }

  /**
   * @param cause the underlying failure, or null
   */
  public E2dException(
      ErrorCode code, String operation, String subject, String message, Throwable cause) {
    super(message, cause);
    this.code = Objects.requireNonNull(code, "code");
    this.operation = Objects.requireNonNull(operation, "operation");
    this.subject = Objects.requireNonNull(subject, "subject");
  }

  public ErrorCode code() {
    return code;
  }

  /**
   * The operation that failed. The log shows it next to the message of a failed step or command.
   */
  public String operation() {
    return operation;
  }

  public String subject() {
    return subject;
  }
}
