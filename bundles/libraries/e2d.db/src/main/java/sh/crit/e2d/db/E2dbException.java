package sh.crit.e2d.db;

/**
 * Reports an operation that e2db refused or could not complete. The message states the table or
 * type, the field, and the remedy.
 *
 * <p>The exception is unchecked, because most causes are mistakes in the model class or in a row,
 * which show up on the first run.
 */
public final class E2dbException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kind of a failure. */
  public enum Reason {
    /** The class cannot be a table. */
    BAD_MODEL,
    /** A value that cannot be stored: null in a required field, out of range, too long. */
    BAD_VALUE,
    /** An unknown field or index, or a comparison that the field's type does not support. */
    BAD_QUERY,
    /** The page token is invalid, or belongs to another query. */
    BAD_CURSOR,
    /** The settings of the connection are invalid. */
    BAD_CONFIGURATION,
    /** A row with this primary key exists. */
    DUPLICATE_KEY,
    /** Another row has this value of a unique field. */
    NOT_UNIQUE,
    /** The row to change does not exist. */
    NOT_FOUND,
    /** The transaction has more operations or bytes than etcd accepts. Nothing was changed. */
    TOO_LARGE,
    /** Every attempt conflicted with other transactions on the same rows. Nothing was changed. */
    CONFLICT,
    /** The lock that the transaction depends on is lost. Nothing was changed. */
    LOCK_LOST,
    /** The table in etcd does not match the model class. */
    SCHEMA_DIFFERS,
    /** The revision to read has been compacted. */
    COMPACTED,
    /** Stored data is damaged, or was not written by e2db. */
    BAD_DATA,
    /** The secret needed to decrypt stored data is wrong or missing. */
    WRONG_SECRET,
    /** etcd did not answer in time. Nothing was changed. */
    UNAVAILABLE,
    /**
     * etcd did not report in time whether the transaction was applied. Check before repeating it.
     */
    OUTCOME_UNKNOWN,
    /**
     * etcd refused the request, for example for lack of space or permission. Nothing was changed.
     */
    REFUSED,
    /** The database has been closed. */
    CLOSED
  }

  private final Reason reason;
  private final String subject;

  /**
   * Creates an exception.
   *
   * @param subject the type or table, followed by a dot and the field
   * @param message the problem and the remedy
   */
  public E2dbException(Reason reason, String subject, String message) {
    this(reason, subject, message, null);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param cause null if there is none
   */
  public E2dbException(Reason reason, String subject, String message, Throwable cause) {
    super(subject.isEmpty() ? message : subject + ": " + message, cause);
    this.reason = reason;
    this.subject = subject;
  }

  /** Returns the kind of failure. */
  public Reason reason() {
    return reason;
  }

  /** Returns the type or table, followed by a dot and the field; may be empty. */
  public String subject() {
    return subject;
  }
}
