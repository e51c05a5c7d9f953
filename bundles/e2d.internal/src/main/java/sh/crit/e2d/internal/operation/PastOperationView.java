package sh.crit.e2d.internal.operation;

/**
 * An operation that was carried out, or that failed.
 *
 * @param time when it was given, ISO-8601 in UTC
 * @param order the operation, for example {@code remove n3}
 * @param outcome {@code done}, the error, or empty while it is being carried out
 */
public record PastOperationView(String time, String order, String outcome) {}
