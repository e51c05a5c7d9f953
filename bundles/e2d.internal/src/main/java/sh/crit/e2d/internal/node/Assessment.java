package sh.crit.e2d.internal.node;

/**
 * What a node's status means for an operator. The texts are for people, and their wording may
 * change.
 *
 * @param condition a word or two, such as "Unavailable"
 * @param writes whether clients can write
 * @param data whether data is at risk
 * @param action what to do first
 */
public record Assessment(String condition, String writes, String data, String action) {
  /** The empty assessment, for a node that has not answered. */
  public static final Assessment NONE = new Assessment("", "", "", "");
}
