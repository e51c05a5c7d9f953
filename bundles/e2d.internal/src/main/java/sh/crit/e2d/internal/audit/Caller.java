package sh.crit.e2d.internal.audit;

/**
 * The user who runs a command. A name that is not known is empty.
 *
 * @param user the user of the calling process, according to the kernel
 * @param login the user who logged in, and then became {@code user}, for example with sudo. The
 *     calling process reports this name
 */
public record Caller(String user, String login) {
  public static final Caller UNKNOWN = new Caller("", "");
}
