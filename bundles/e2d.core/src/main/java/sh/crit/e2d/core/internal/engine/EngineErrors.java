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

  /** A step that runs out of memory has failed like any other, and is tried again. */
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

  /** Completes a result with a failure, or without one if that is null. */
  static void complete(CompletableFuture<Void> done, Exception failure) {
    if (failure == null) {
      done.complete(null);
    } else {
      done.completeExceptionally(failure);
    }
  }

  /** etcd is no longer in the state that a step was decided on. */
  public static E2dException outdated(String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, "core.confirm", "etcd", why + "; the node decides again");
  }

  /** The data directory is not what a step was decided on. */
  public static E2dException dataChanged(String message) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "core.confirm", "data", message);
  }
}
