package sh.crit.e2d.db.lock;

/**
 * The current leader.
 *
 * @param value the value that the leader has set
 * @param token a fencing token, which is greater than the tokens of all earlier leaders
 */
public record Leader(String value, long token) {}
