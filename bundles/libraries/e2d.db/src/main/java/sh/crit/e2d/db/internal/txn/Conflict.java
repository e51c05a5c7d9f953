package sh.crit.e2d.db.internal.txn;

/**
 * Thrown when data that was read is outdated, and the work must be repeated. Nothing was applied.
 */
public final class Conflict extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public Conflict(String what) {
    super(what, null, false, false);
  }
}
