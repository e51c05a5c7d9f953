package sh.crit.e2d.shell.internal.command;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * A failed command, with a one-line message for the operator and an exit code. The Gogo shell
 * prints the result of {@link #toString}, so that method returns only the message, sanitized for a
 * terminal.
 */
public final class CommandFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public CommandFailure(E2dException failure) {
    super(failure.getMessage(), failure);
    // Unusable storage, such as a missing bucket, normally has the exit code for wrong usage.
    // Report a failure instead, because the configuration of a running e2d process is valid.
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
