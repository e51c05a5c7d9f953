package sh.crit.e2d.plugins.internal.deploy;

/** The result of installing, starting or replacing a bundle. */
public sealed interface ChangeResult {
  /** The change was made. */
  record Done() implements ChangeResult {}

  /**
   * The bundle needs something that another plugin may provide.
   *
   * @param reason one line that follows the file name in a message
   */
  record Waiting(String reason) implements ChangeResult {}

  /**
   * The bundle does not work.
   *
   * @param reason one line that follows the file name in a message
   */
  record Failed(String reason) implements ChangeResult {}
}
