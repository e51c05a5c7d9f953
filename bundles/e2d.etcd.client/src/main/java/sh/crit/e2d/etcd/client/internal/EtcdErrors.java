package sh.crit.e2d.etcd.client.internal;

import io.etcd.jetcd.common.exception.EtcdException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.transport.GrpcStatusText;

/**
 * Translates gRPC and etcd failures into e2d's error codes. etcd's error message is checked before
 * the gRPC status code, because one status code can mean a dead connection, a missing leader or a
 * refused change.
 */
public final class EtcdErrors {
  private static final String NO_USER =
      "etcd's authentication is enabled, and this node has no user with the role root: set"
          + " etcd.user and etcd.password, or etcd.rootPasswordFile";

  /**
   * etcd checks a password only after a quorum read, so this error shows that there is a quorum.
   */
  static final String WRONG_PASSWORD = "invalid user ID or password";

  private record Meaning(String words, ErrorCode code) {}

  /**
   * Maps etcd's error texts to codes. A text must come before any shorter text that it contains.
   */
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
          new Meaning("etcdserver: server stopped", ErrorCode.UNREACHABLE));

  static final String ENDED = "the connection ended within the answer";

  /** Maps gRPC's messages for a failed connection, whatever their status code, to plain wording. */
  private static final List<Map.Entry<String, String>> BROKEN =
      List.of(
          Map.entry("channel closed", ENDED),
          Map.entry("Network closed", ENDED),
          Map.entry("Connection closed", ENDED),
          Map.entry("end-of-stream mid-frame", ENDED),
          Map.entry("Channel shutdown", ENDED),
          Map.entry("GOAWAY", "the member is shutting down"),
          Map.entry("RST_STREAM", "the member reset the call"),
          Map.entry("unexpected EOS", "the member closed the stream without a status"),
          Map.entry("missing GRPC status", "the member closed the stream without a status"),
          Map.entry("http2 exception", "the server does not speak HTTP/2 like etcd"));

  /**
   * etcd's errors for a caller that fails authentication or lacks permission, with advice for each.
   */
  private static final Map<String, String> AUTHENTICATION =
      Map.of(
          "user name is empty",
          NO_USER,
          "user name not found",
          NO_USER,
          "etcdserver: permission denied",
          NO_USER,
          "auth: permission denied",
          NO_USER,
          WRONG_PASSWORD,
          "correct etcd.user and etcd.password, or the password in etcd.rootPasswordFile; if a restore has brought back an old password, log in with that and run etcdctl user passwd");

  private EtcdErrors() {}

  /**
   * Translates a failure.
   *
   * @param silence the code for a missed deadline
   */
  public static E2dException of(
      String operation, String endpoint, StatusRuntimeException failure, ErrorCode silence) {
    Status status = plain(failure.getStatus());
    String text = status.getDescription() == null ? "" : status.getDescription();
    return new E2dException(
        code(status.getCode(), text, silence),
        operation,
        endpoint,
        endpoint + ": " + describe(status),
        failure);
  }

  /**
   * If the node already has an etcd user, replaces the advice to configure one with advice to grant
   * it the root role.
   *
   * @param user the user's name; empty for none
   */
  static E2dException forUser(String user, E2dException failure) {
    if (user.isEmpty() || !failure.getMessage().endsWith("permission denied; " + NO_USER)) {
      return failure;
    }
    String advice =
        "the user in etcd.user lacks the role root: run etcdctl user grant-role " + user + " root";
    return new E2dException(
        failure.code(),
        failure.operation(),
        failure.subject(),
        failure.getMessage().replace(NO_USER, advice),
        failure.getCause());
  }

  /** Whether etcd rejected the caller's user, which happens only with authentication enabled. */
  static boolean isAboutUser(E2dException failure) {
    return AUTHENTICATION.keySet().stream().anyMatch(failure.getMessage()::contains);
  }

  /**
   * Gives each connection failure the code UNAVAILABLE and a description that an operator
   * understands.
   */
  private static Status plain(Status status) {
    String text = String.valueOf(status.getDescription());
    if (text.startsWith("io exception") || text.startsWith("ssl exception")) {
      return Status.UNAVAILABLE.withCause(status.getCause());
    }
    if (text.startsWith("HTTP status")) {
      return Status.UNAVAILABLE.withDescription(text);
    }
    return BROKEN.stream()
        .filter(known -> text.contains(known.getKey()))
        .findFirst()
        .map(known -> Status.UNAVAILABLE.withDescription(known.getValue()))
        .orElse(status);
  }

  /**
   * Returns the gRPC status behind a jetcd failure. If jetcd has converted the status to an
   * EtcdException, rebuilds it from the code, message and cause.
   */
  static Status ofJetcd(Throwable failure) {
    if (failure instanceof EtcdException known) {
      return Status.Code.valueOf(known.getErrorCode().name())
          .toStatus()
          .withDescription(known.getMessage())
          .withCause(known.getCause());
    }
    return Status.fromThrowable(failure);
  }

  /** Whether the failure is a response from the member, which means the request has finished. */
  static boolean isAnswer(Status failure) {
    return failure.getCause() == null
        && failure.getCode() != Status.Code.DEADLINE_EXCEEDED
        && failure.getCode() != Status.Code.CANCELLED;
  }

  /**
   * Reports a rejected certificate as the likely cause when a TLS connection closes early. The real
   * cause is lost: in TLS 1.3 the client is still writing when the server rejects its certificate,
   * and after a failed write Java does not read the server's alert.
   */
  static Status beforeFirstAnswer(Status failure) {
    String text = GrpcStatusText.of(plain(failure));
    return Stream.of(ENDED, "Broken pipe", "Connection reset", "SSLEngine closed")
            .anyMatch(text::contains)
        ? Status.UNAVAILABLE.withDescription(
            "the member closed the TLS connection immediately, possibly because it refuses this node's"
                + " certificate; its log has the reason")
        : failure;
  }

  /** Returns the status that gRPC would report for a connection failure. */
  private static Status status(IOException failure) {
    if (Thread.currentThread().isInterrupted()) {
      return Status.CANCELLED;
    }
    if (failure instanceof SocketTimeoutException) {
      return Status.DEADLINE_EXCEEDED;
    }
    return failure instanceof EOFException || failure instanceof ClosedChannelException
        ? Status.UNAVAILABLE.withDescription(ENDED)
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

  private static String describe(Status status) {
    String text = GrpcStatusText.of(status);
    return AUTHENTICATION.entrySet().stream()
        .filter(answer -> text.contains(answer.getKey()))
        .findFirst()
        .map(answer -> text + "; " + answer.getValue())
        .orElse(text);
  }
}
