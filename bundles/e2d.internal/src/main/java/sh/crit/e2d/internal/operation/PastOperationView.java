package sh.crit.e2d.internal.operation;

/**
 * An operation that is running, has completed, or has failed.
 *
 * @param time when it was requested, ISO-8601 in UTC
 * @param order the operation, for example {@code remove n3}
 * @param outcome {@code done}, the error, or empty while it is being carried out
 */
public record PastOperationView(String time, String order, String outcome) {}
