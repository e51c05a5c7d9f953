package sh.crit.e2d.core.internal.engine;

import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.process.JavaInstallation;

/** Creates, converts and describes the exceptions of the engine. */
public final class EngineErrors {
  private EngineErrors() {}

  public static String line(Exception failure) {
    String message = failure.getMessage();
    return message == null || message.isBlank()
        ? failure.getClass().getSimpleName()
        : message.lines().findFirst().orElse(message);
  }

  /**
   * Returns an Exception unchanged, and wraps an Error in one, so that running out of memory is an
   * ordinary failure that is retried.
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

  /** Returns the error for a step that is outdated, because etcd's state has since changed. */
  public static E2dException outdated(String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, "core.confirm", "etcd", why + "; the node decides again");
  }

  /** Returns the error for a step that is outdated, because the data directory has changed. */
  public static E2dException dataChanged(String message) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "core.confirm", "data", message);
  }
}
