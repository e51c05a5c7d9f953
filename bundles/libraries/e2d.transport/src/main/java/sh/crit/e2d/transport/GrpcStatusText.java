package sh.crit.e2d.transport;

import io.grpc.Status;

/** Describes in one line why a call failed. */
public final class GrpcStatusText {
  private GrpcStatusText() {}

  /** Returns the etcd member's error message, or a description of the connection problem. */
  public static String of(Status status) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "no answer in time";
    }
    if (status.getCode() == Status.Code.CANCELLED && Thread.currentThread().isInterrupted()) {
      return "interrupted";
    }
    // gRPC's own description is only "io exception"; the cause has the details.
    String text = firstLine(status.getDescription());
    String reason = status.getCause() == null ? "" : firstLine(status.getCause().getMessage());
    String both = text.isEmpty() || reason.isEmpty() ? text + reason : text + ": " + reason;
    return both.isEmpty() ? status.getCode().toString() : both;
  }

  private static String firstLine(String text) {
    return text == null ? "" : text.lines().findFirst().orElse("");
  }
}
