package sh.crit.e2d.spi.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.http.Reply;

/**
 * Holds the state of one call of {@link DiscoveryProvider#discover} or {@link
 * DiscoveryProvider#machines} that queries an HTTP API: the {@code discovery.matches} settings, the
 * deadline, the errors and the results so far. Not thread-safe.
 */
public final class PeerSearch {
  private final Query query;
  private final String operation;
  private final String platform;
  private final long endNanos;
  private final List<HostPort> peers = new ArrayList<>();
  private final List<String> leftOut = new ArrayList<>();
  private final List<E2dException> gaps = new ArrayList<>();
  private final Map<String, CloudMachine> machines = new LinkedHashMap<>();
  private boolean lacksId;

  /**
   * Begins the search; its deadline counts from now.
   *
   * @param operation the operation name for errors, for example {@code discovery.hetzner}
   * @param platform the name with which messages begin, for example {@code Hetzner Cloud}
   */
  public PeerSearch(Query query, String operation, String platform) {
    this.query = query;
    this.operation = operation;
    this.platform = platform;
    this.endNanos = System.nanoTime() + query.deadline().toNanos();
  }

  /** All of {@code discovery.matches}. */
  public Map<String, String> matches() {
    return query.matches();
  }

  /** A value of {@code discovery.matches}; empty if it is missing or blank. */
  public Optional<String> match(String key) {
    return Optional.ofNullable(query.matches().get(key))
        .map(String::strip)
        .filter(v -> !v.isEmpty());
  }

  /**
   * Returns the time left for the next request.
   *
   * @throws E2dException UNREACHABLE if none is left, which also stops endless pagination
   */
  public Duration left() throws E2dException {
    long nanos = endNanos - System.nanoTime();
    if (nanos <= 0) {
      throw failure(ErrorCode.UNREACHABLE, "has not answered completely in time");
    }
    return Duration.ofNanos(nanos);
  }

  /**
   * Parses an HTTP response.
   *
   * @param reader parses the body; if it throws an exception or returns null, the response is
   *     invalid
   * @param reason extracts the server's message from the body of an error response; it may also
   *     throw or return null
   * @param remedy the advice to show if access is denied
   * @throws E2dException for any status but 200; retryable unless the configuration must be
   *     corrected
   */
  public <T> T read(
      Reply reply, Function<String, T> reader, Function<String, String> reason, String remedy)
      throws E2dException {
    int status = reply.status();
    if (status == 200) {
      return reply
          .read(reader)
          .orElseThrow(() -> failure(ErrorCode.UNREACHABLE, "sent an invalid answer"));
    }
    String said =
        " (" + status + reply.read(reason).map(r -> ", " + Reply.line(r)).orElse("") + ")";
    throw switch (status) {
      case 401, 403 -> failure(ErrorCode.BAD_CONFIGURATION, "denies access" + said + "; " + remedy);
      case 400, 404, 422 -> failure(ErrorCode.BAD_CONFIGURATION, "refuses the request" + said);
      case 429 -> failure(ErrorCode.REFUSED_FOR_NOW, "has received too many requests" + said);
      default -> failure(ErrorCode.UNREACHABLE, "failed" + said);
    };
  }

  /**
   * Adds a peer at the default port.
   *
   * @throws E2dException UNREACHABLE if the platform has sent an invalid host
   */
  public void add(String host) throws E2dException {
    if (!host.matches("[A-Za-z0-9:][A-Za-z0-9:._-]*")) {
      throw failure(ErrorCode.UNREACHABLE, "sent an invalid address: " + Reply.line(host));
    }
    peers.add(new HostPort(host, query.defaultPort()));
  }

  /**
   * Records a machine that matches the query, whether or not it is a peer.
   *
   * @param id the machine's ID; empty if the platform has sent none, which makes only {@link
   *     #machines} fail
   * @param zone the machine's zone; null if it is not known
   */
  public void describe(String id, Optional<String> host, String zone, State state) {
    if (id.isEmpty()) {
      lacksId = true;
    } else {
      machines.put(
          id, new CloudMachine(id, host.orElse(""), Objects.requireNonNullElse(zone, ""), state));
    }
  }

  /**
   * Returns all machines that were described, without duplicates.
   *
   * @throws E2dException if the list may be incomplete
   */
  public List<CloudMachine> machines() throws E2dException {
    if (!gaps.isEmpty()) {
      throw gaps.get(0);
    }
    if (lacksId) {
      throw failure(ErrorCode.UNREACHABLE, "sent a machine without an ID");
    }
    return List.copyOf(machines.values());
  }

  boolean hasAllMachines() {
    return gaps.isEmpty() && !lacksId;
  }

  /** Records something that matches the query but is not a peer, with the reason. */
  public void leaveOut(String what, String why) {
    leftOut.add(what + ": " + why);
  }

  /**
   * Records a failure that may have hidden some peers, so that the search can continue for the
   * others.
   *
   * @throws E2dException the given failure, if the search was cancelled
   */
  public void mayLack(E2dException failure) throws E2dException {
    if (failure.code() == ErrorCode.CANCELLED) {
      throw failure;
    }
    gaps.add(failure);
  }

  /**
   * Returns everything that was found, if the search was complete.
   *
   * @throws E2dException the first failure passed to {@link #mayLack}, with a {@link PartialAnswer}
   *     as its cause
   */
  public Answer complete() throws E2dException {
    if (gaps.isEmpty()) {
      return answer();
    }
    E2dException first = gaps.get(0);
    throw new E2dException(
        first.code(), operation, first.subject(), first.getMessage(), new PartialAnswer(answer()));
  }

  /**
   * Returns all that was found. A provider that uses {@link #mayLack} must call {@link #complete}
   * instead.
   */
  public Answer answer() {
    return new Answer(peers, leftOut);
  }

  /** An error whose message is the platform's name followed by {@code what}. */
  public E2dException failure(ErrorCode code, String what) {
    return new E2dException(code, operation, platform, platform + " " + what);
  }

  /** Creates the error for an invalid setting in {@code discovery.matches}. */
  public E2dException wrong(String key, String why) {
    String name = "discovery.matches." + key;
    return new E2dException(ErrorCode.BAD_CONFIGURATION, operation, name, name + ": " + why);
  }
}
