package sh.crit.e2d.spi.storage;

import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * The rules for object names, which prevent access outside the store's folder. Safe for several
 * threads.
 */
public final class ObjectNames {
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9_.-]*(/[A-Za-z0-9_-][A-Za-z0-9_.-]*)*");

  private ObjectNames() {}

  /** Whether an object may have this name. */
  public static boolean valid(String name) {
    return NAME.matcher(name).matches();
  }

  /**
   * Rejects an invalid name.
   *
   * @throws E2dException BAD_CONFIGURATION, with a message that explains the rules
   */
  public static void check(String name) throws E2dException {
    if (!valid(name)) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "storage.name",
          name,
          "'"
              + name.replaceAll("\\p{Cntrl}", "?")
              + "' is not a valid object name: use letters, digits and -_. and do not start with a"
              + " dot");
    }
  }
}
