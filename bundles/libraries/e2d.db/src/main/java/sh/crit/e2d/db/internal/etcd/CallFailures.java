package sh.crit.e2d.db.internal.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;

/** Determines whether a failed call was refused, may have been applied, or was never sent. */
final class CallFailures {
  /**
   * etcd's error for a write that was refused for lack of space. etcd also returns it for a write
   * that was applied and used up the remaining space.
   */
  private static final String NO_SPACE = "database space exceeded";

  /** Parts of etcd's error messages for which a retry does not help, with the reason to report. */
  private static final Map<String, Reason> FINAL =
      Map.of(
          // etcd says that the revision "has been compacted", or "is a future revision" after a
          // restore.
          "required revision",
          Reason.COMPACTED,
          NO_SPACE,
          Reason.REFUSED,
          "too many operations",
          Reason.TOO_LARGE,
          "request is too large",
          Reason.TOO_LARGE,
          "message larger than max",
          Reason.TOO_LARGE,
          "duplicate key given",
          Reason.REFUSED,
          "requested lease not found",
          Reason.REFUSED,
          "permission denied",
          Reason.REFUSED,
          "invalid auth token",
          Reason.REFUSED,
          "user name is empty",
          Reason.REFUSED);

  /**
   * The exceptions that mean that no connection was made. An established connection fails with
   * other exceptions.
   */
  private static final List<Class<? extends IOException>> UNCONNECTED =
      List.of(ConnectException.class, NoRouteToHostException.class, UnknownHostException.class);

  private CallFailures() {}

  /** Returns the exception to throw if etcd refused the call; empty for any other failure. */
  static Optional<E2dbException> refusal(StatusRuntimeException failure) {
    String text = String.valueOf(failure.getStatus().getDescription());
    for (Map.Entry<String, Reason> known : FINAL.entrySet()) {
      if (text.contains(known.getKey())) {
        String advice = known.getValue() == Reason.COMPACTED ? "; restart the query" : "";
        return Optional.of(
            new E2dbException(known.getValue(), "", "etcd: " + text + advice, failure));
      }
    }
    return switch (failure.getStatus().getCode()) {
      case INVALID_ARGUMENT, UNAUTHENTICATED, PERMISSION_DENIED, UNIMPLEMENTED ->
          Optional.of(new E2dbException(Reason.REFUSED, "", "etcd: " + text, failure));
      default -> Optional.empty();
    };
  }

  /** Whether a write may have been applied although etcd refused it. */
  static boolean mayBeApplied(StatusRuntimeException failure) {
    return String.valueOf(failure.getStatus().getDescription()).contains(NO_SPACE);
  }

  /** Whether the call was never sent, because there was no connection. */
  static boolean unsent(StatusRuntimeException failure) {
    if (failure.getStatus().getCode() != Status.Code.UNAVAILABLE) {
      return false;
    }
    for (Throwable at = failure.getCause(); at != null; at = at.getCause()) {
      Throwable cause = at;
      if (UNCONNECTED.stream().anyMatch(type -> type.isInstance(cause))) {
        return true;
      }
    }
    return false;
  }
}
