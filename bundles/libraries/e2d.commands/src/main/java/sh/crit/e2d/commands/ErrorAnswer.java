package sh.crit.e2d.commands;

import sh.crit.e2d.api.error.ErrorCode;

/** What a command prints with {@code --output json} instead of its answer, if it fails. */
public record ErrorAnswer(Failure error) {
  /** The message is the one on standard error. */
  public record Failure(ErrorCode code, String message) {}

  public ErrorAnswer(ErrorCode code, String message) {
    this(new Failure(code, message));
  }
}
