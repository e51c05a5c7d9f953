package sh.crit.e2d.core.internal.engine;

import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.process.JavaInstallation;

/** Describes a failure in one line. */
public final class EngineErrors {
  private EngineErrors() {}

  public static String line(Exception failure) {
    String message = failure.getMessage();
    return message == null || message.isBlank()
        ? failure.getClass().getSimpleName()
        : message.lines().findFirst().orElse(message);
  }

  /**
   * Wraps an Error in an exception, so that a step that runs out of memory fails like any other and
   * is retried.
   */
  public static Exception failure(Throwable thrown) {
    return thrown instanceof Exception exception
        ? exception
        : new IllegalStateException(JavaInstallation.describe(thrown), thrown);
  }

  public static ErrorCode code(Exception failure) {
    return failure instanceof E2dException known ? known.code() : ErrorCode.FAILED;
  }

  static String operation(Exception failure) {
    return failure instanceof E2dException known ? known.operation() : "core.step";
  }

  /** Completes a future exceptionally, or normally if the failure is null. */
  static void complete(CompletableFuture<Void> done, Exception failure) {
    if (failure == null) {
      done.complete(null);
    } else {
      done.completeExceptionally(failure);
    }
  }

  /** Returns the error for a step that was decided on a state of etcd that has since changed. */
  public static E2dException outdated(String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, "core.confirm", "etcd", why + "; the node decides again");
  }

  /** Returns the error for a step that was decided on a data directory that has since changed. */
  public static E2dException dataChanged(String message) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "core.confirm", "data", message);
  }
}
