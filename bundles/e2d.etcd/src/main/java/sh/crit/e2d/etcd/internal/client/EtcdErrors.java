package sh.crit.e2d.etcd.internal.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.client.GrpcStatusText;

/**
 * Translates failures of gRPC and etcd into error codes. etcd's texts are checked before gRPC's
 * codes, because the same code stands for a dead connection, a missing leader and a refused change.
 */
public final class EtcdErrors {
  private static final String NO_USER =
      "etcd's authentication is enabled, and this node has no user with the role root: set"
          + " etcd.user and etcd.password";

  private record Meaning(String words, ErrorCode code) {}

  /** Longer texts come before those that they contain. */
  private static final List<Meaning> MEANINGS =
      List.of(
          new Meaning("unhealthy cluster", ErrorCode.REFUSED_FOR_NOW),
          new Meaning("too many learner members in cluster", ErrorCode.REFUSED_FOR_NOW),
          new Meaning("which is in sync with leader", ErrorCode.REFUSED_FOR_NOW),
          new Meaning("not enough started members", ErrorCode.REFUSED_FOR_NOW),
          new Meaning("rpc not supported for learner", ErrorCode.REFUSED_FOR_NOW),
          new Meaning("etcdserver: too many requests", ErrorCode.REFUSED_FOR_NOW),
          new Meaning("invalid downgrade target version", ErrorCode.REFUSED_FOR_NOW),
          new Meaning("can only promote a learner member", ErrorCode.PRECONDITION_FAILED),
          new Meaning("Peer URLs already exists", ErrorCode.PRECONDITION_FAILED),
          new Meaning("member ID already exist", ErrorCode.PRECONDITION_FAILED),
          new Meaning("required revision has been compacted", ErrorCode.NOT_FOUND),
          new Meaning("required revision is a future revision", ErrorCode.REFUSED_FOR_NOW),
          new Meaning("database space exceeded", ErrorCode.STORAGE_UNUSABLE),
          new Meaning("corrupt cluster", ErrorCode.STORAGE_UNUSABLE),
          new Meaning("this cluster is read-only", ErrorCode.STORAGE_UNUSABLE),
          new Meaning("requested lease not found", ErrorCode.NOT_FOUND),
          new Meaning("member not found", ErrorCode.NOT_FOUND),
          new Meaning("no leader", ErrorCode.NO_QUORUM),
          new Meaning("leader changed", ErrorCode.NO_QUORUM),
          new Meaning("etcdserver: not leader", ErrorCode.NO_QUORUM),
          new Meaning("etcdserver: request timed out", ErrorCode.NO_QUORUM),
          new Meaning("etcdserver: server stopped", ErrorCode.UNREACHABLE),
          // gRPC has no better status for a connection that ends during a call.
          new Meaning("channel closed", ErrorCode.UNREACHABLE));

  /** etcd's answers to who may not manage a cluster with authentication, and what helps. */
  private static final Map<String, String> AUTHENTICATION =
      Map.of(
          "user name is empty", NO_USER,
          "user name not found", NO_USER,
          "etcdserver: permission denied", NO_USER,
          "invalid user ID or password", "correct etcd.user and etcd.password");

  private EtcdErrors() {}

  /**
   * Translates a failure.
   *
   * @param silence the code for a missed deadline
   */
  public static E2dException of(
      String operation, String endpoint, StatusRuntimeException failure, ErrorCode silence) {
    Status status = failure.getStatus();
    String text = status.getDescription() == null ? "" : status.getDescription();
    return new E2dException(
        code(status.getCode(), text, silence),
        operation,
        endpoint,
        endpoint + ": " + words(status),
        failure);
  }

  /** What gRPC would report for the failure of a connection. */
  static Status status(IOException failure) {
    if (Thread.currentThread().isInterrupted()) {
      return Status.CANCELLED;
    }
    if (failure instanceof SocketTimeoutException) {
      return Status.DEADLINE_EXCEEDED;
    }
    return failure instanceof EOFException || failure instanceof ClosedChannelException
        ? Status.UNAVAILABLE.withDescription("the connection ended within the answer")
        : Status.UNAVAILABLE.withCause(failure);
  }

  /** Translates the failure of a connection. */
  static E2dException of(String operation, String endpoint, IOException failure) {
    return of(operation, endpoint, status(failure).asRuntimeException(), ErrorCode.UNREACHABLE);
  }

  private static ErrorCode code(Status.Code code, String text, ErrorCode silence) {
    for (Meaning meaning : MEANINGS) {
      if (text.contains(meaning.words())) {
        return meaning.code();
      }
    }
    return switch (code) {
      case UNAVAILABLE -> ErrorCode.UNREACHABLE;
      case DEADLINE_EXCEEDED -> silence;
      default -> ErrorCode.FAILED;
    };
  }

  private static String words(Status status) {
    String text = GrpcStatusText.of(status);
    return AUTHENTICATION.entrySet().stream()
        .filter(answer -> text.contains(answer.getKey()))
        .findFirst()
        .map(answer -> text + "; " + answer.getValue())
        .orElse(text);
  }
}
