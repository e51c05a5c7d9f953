package sh.crit.e2d.internal.node;

/**
 * The judgement of a node's status in words. Only the condition and the cause are stable.
 *
 * @param condition a word or two, such as "Unavailable"
 * @param writes whether clients can write
 * @param data whether data is at risk
 * @param action what to do first
 * @param cause the code of the most serious problem; empty if there is none
 * @param problem that problem in a few words
 * @param rpo the age of the oldest write that is not backed up, or why it is not known
 */
public record Assessment(
    String condition,
    String writes,
    String data,
    String action,
    String cause,
    String problem,
    String rpo) {
  /** The empty assessment, for a node that has not answered. */
  public static final Assessment NONE = new Assessment("", "", "", "", "", "", "");

  /** Defaults the values that a node of 1.1.0 does not send. */
  public Assessment {
    cause = cause == null ? "" : cause;
    problem = problem == null ? "" : problem;
    rpo = rpo == null ? "" : rpo;
  }
}
