package sh.crit.e2d.shell.internal.command;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * A failed command: one line for the operator, and the exit code. Gogo prints the result of {@link
 * #toString}, so that is only this line, safe for a terminal.
 */
public final class CommandFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public CommandFailure(E2dException failure) {
    super(failure.getMessage(), failure);
    // A running e2d process has a valid configuration, so unusable storage, such as a missing
    // bucket, gets the exit code of a failure and not that of wrong usage.
    ErrorCode code = failure.code();
    this.exitCode = (code == ErrorCode.STORAGE_UNUSABLE ? ErrorCode.FAILED : code).exitCode();
  }

  public int exitCode() {
    return exitCode;
  }

  @Override
  @SuppressWarnings("OverrideThrowableToString") // Gogo prints this, and would otherwise add the
  // class name.
  public String toString() {
    return "e2d: " + TextLayout.clean(getMessage());
  }
}
