package sh.crit.e2d.snapshot.internal.restore;

import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Creates and inspects the error for incremental backups that cannot be applied. The error
 * specifies the last state that can be restored, as ID@REVISION.
 */
public final class ReplayFailure {
  private static final String OPERATION = "snapshot.apply";

  private ReplayFailure() {}

  /**
   * Creates the error, whose subject is the last state that works.
   *
   * @param lastUsable the last revision that was applied
   */
  static E2dException of(Point wanted, long lastUsable, E2dException cause) {
    String base = wanted.chain().base().id();
    String what =
        Failures.isDamage(cause)
            ? ""
            : "the changes after backup %s cannot be replayed: ".formatted(base);
    return new E2dException(
        ErrorCode.SNAPSHOT_DAMAGED,
        OPERATION,
        new PointId(base, OptionalLong.of(lastUsable)).toString(),
        "%s%s; the last revision that works is %s, of %s"
            .formatted(what, cause.getMessage(), lastUsable, wanted.revision()),
        cause);
  }

  /** Returns the last working state of a replay failure; empty for any other error. */
  static Optional<PointId> lastWorking(E2dException e) {
    return e.operation().equals(OPERATION)
        ? Optional.of(PointId.parse(e.subject()))
        : Optional.empty();
  }

  /**
   * Appends the command that restores the last working state to the message of a replay failure.
   * Any other error is returned unchanged.
   */
  public static E2dException offering(String command, E2dException e) {
    if (lastWorking(e).isEmpty()) {
      return e;
    }
    String offer = "; to restore that one, without the later writes: %s %s";
    String message = e.getMessage() + offer.formatted(command, e.subject());
    return new E2dException(e.code(), OPERATION, e.subject(), message, e.getCause());
  }
}
