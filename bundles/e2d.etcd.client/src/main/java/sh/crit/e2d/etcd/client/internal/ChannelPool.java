package sh.crit.e2d.etcd.client.internal;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.transport.EtcdUser;

/**
 * A pool of clients for etcd members. Thread-safe.
 *
 * <p>The pool has one client per member, and more only when calls overlap. Concurrent calls cannot
 * share a client, because abandoning a call resets the connection. That would also abort a
 * defragmentation or a backup on the same connection.
 *
 * <p>A client that has lost its connection is replaced, because gRPC would wait up to two minutes
 * before it reconnects. The new client resolves the host name and reads the PEM files again.
 */
public final class ChannelPool implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(ChannelPool.class);

  /**
   * The maximum number of idle clients: more than a cluster has members, to allow for concurrent
   * calls.
   */
  private static final int KEPT = 12;

  private static final Duration CLOSING = Duration.ofSeconds(2);
  private static final EtcdUser NOBODY = new EtcdUser("", "");

  private final PemFiles pem;
  private final EtcdUser user;
  private final Optional<OwnListener> listener;
  private final LastStatuses statuses = new LastStatuses();

  /** The idle clients, most recently used first. */
  private final Deque<Idle> idle = new ArrayDeque<>();

  private final Set<MemberClient> all = ConcurrentHashMap.newKeySet();

  /** The clients that are receiving a snapshot, each with the URL of the sending member. */
  private final Map<MemberClient, String> snapshots = new ConcurrentHashMap<>();

  /** Each call holds the read lock, so that closing can take the write lock to wait for them. */
  private final ReadWriteLock calls = new ReentrantReadWriteLock();

  /** Created with the first client, so that startup does not wait for Netty to load. */
  private volatile NettyTransport transport;

  private volatile boolean closed;

  /**
   * The target and TLS files that a URL resolves to. They change when this process starts or stops
   * a temporary etcd, or an etcd that listens on a private port.
   */
  private record Route(String url, String target, PemFiles pem) {}

  private record Idle(Route route, MemberClient client) {}

  /**
   * Does not connect yet.
   *
   * @param pem the TLS files for https URLs
   */
  public ChannelPool(PemFiles pem) {
    this(pem, NOBODY, Optional.empty());
  }

  /** Does not connect yet. Calls log in as {@code user} if etcd requires authentication. */
  ChannelPool(PemFiles pem, EtcdUser user, Optional<OwnListener> listener) {
    this.pem = pem;
    this.user = user;
    this.listener = listener;
  }

  /**
   * Makes a call, and retries it only if etcd requires a login first.
   *
   * @param silence the error code for a missed deadline
   * @throws E2dException the member's error, or an error of {@link #open}
   */
  public <T> T call(
      String operation,
      String url,
      Deadline deadline,
      ErrorCode silence,
      Function<MemberClient, T> rpc)
      throws E2dException {
    calls.readLock().lock();
    try {
      requireOpen(url);
      if (deadline.hasPassed()) {
        // Do not send a request after its deadline: if this process was stalled, the cluster lock
        // that allowed the change may have expired.
        throw Status.DEADLINE_EXCEEDED.asRuntimeException();
      }
      if (Thread.currentThread().isInterrupted()) {
        // Check for an interrupt here, because gRPC would notice it only after sending the request.
        throw Status.CANCELLED.asRuntimeException();
      }
      return callAt(route(url), deadline, rpc);
    } catch (StatusRuntimeException e) {
      throw failure(operation, url, e, silence);
    } finally {
      calls.readLock().unlock();
    }
  }

  /** Translates a member's error, with advice that fits this node's etcd user. */
  E2dException failure(String operation, String url, StatusRuntimeException e, ErrorCode silence) {
    return EtcdErrors.forUser(userAt(url).name(), EtcdErrors.of(operation, url, e, silence));
  }

  private <T> T callAt(Route route, Deadline deadline, Function<MemberClient, T> rpc)
      throws E2dException {
    closeIdle(
        each -> !each.client().isConnected() || !each.route().equals(route(each.route().url())));
    Optional<MemberClient> kept = take(route);
    MemberClient client = kept.isPresent() ? kept.get() : open(route.url(), deadline);
    boolean answered = false;
    try {
      T answer =
          userAt(route.url())
              .call(client.channel(), deadline::leftNanos, () -> client.until(deadline, rpc));
      answered = true;
      return answer;
    } catch (StatusRuntimeException e) {
      answered = client.isConnected() && EtcdErrors.isAnswer(e.getStatus());
      throw e;
    } finally {
      if (answered) {
        keep(new Idle(route, client)).ifPresent(MemberClient::close);
      } else {
        client.close();
        // Close this route's idle clients too: after a machine failure or a partition, each would
        // make another call time out.
        closeIdle(each -> each.route().equals(route));
      }
    }
  }

  private synchronized Optional<MemberClient> take(Route route) {
    if (transport != null && transport.hasEnded()) {
      // Reuse no client: without the transport's threads, a dead client may still report being
      // connected.
      return Optional.empty();
    }
    Optional<Idle> found = idle.stream().filter(each -> each.route().equals(route)).findFirst();
    found.ifPresent(idle::remove);
    return found.map(Idle::client);
  }

  /**
   * Keeps a client for later calls. If the pool is full, evicts and returns the least recently
   * used.
   */
  private synchronized Optional<MemberClient> keep(Idle used) {
    idle.addFirst(used);
    return idle.size() > KEPT ? Optional.of(idle.removeLast().client()) : Optional.empty();
  }

  private void closeIdle(Predicate<Idle> useless) {
    List<Idle> found;
    synchronized (this) {
      found = idle.stream().filter(useless).toList();
      idle.removeAll(found);
    }
    found.forEach(each -> each.client().close());
  }

  /**
   * Creates a client for streaming calls. If the caller does not close it, {@link #close} does.
   *
   * @param deadline the deadline for resolving the member's host name and for connecting
   * @throws E2dException BAD_CONFIGURATION or STORAGE_UNUSABLE if the URL or the PEM files are
   *     unusable, UNREACHABLE if the host name cannot be resolved, FAILED after {@link #close}
   */
  public MemberClient open(String url, Deadline deadline) throws E2dException {
    return open(url, deadline, NettyTransport.Use.CALLS);
  }

  MemberClient open(String url, Deadline deadline, NettyTransport.Use use) throws E2dException {
    try {
      MemberClient client =
          new MemberClient(
              transport(url), endpoint(url), route(url).pem(), userAt(url), deadline, use);
      all.removeIf(MemberClient::hasEnded);
      all.add(client);
      if (closed) {
        client.close();
        requireOpen(url);
      }
      return client;
    } catch (IOException e) {
      throw EtcdErrors.of("etcd.connect", url, e);
    }
  }

  /**
   * Creates a client as {@link #open} does. The member counts as sending a snapshot until {@link
   * #endSnapshot}.
   */
  MemberClient openForSnapshot(String url, Duration time) throws E2dException {
    logIn(url, time);
    MemberClient client = open(url, Deadline.after(time), NettyTransport.Use.SNAPSHOT);
    snapshots.put(client, url);
    return client;
  }

  void endSnapshot(MemberClient client) {
    client.close();
    snapshots.remove(client);
  }

  /** Whether a member is currently sending a snapshot to this node. */
  boolean isSending(String url) {
    return snapshots.containsValue(url);
  }

  /** Starts a call whose responses are read as a stream, because they may exceed the heap. */
  AnswerBytes stream(
      String url, MethodDescriptor<?, ?> method, MessageLite request, Duration silence)
      throws IOException, E2dException {
    logIn(url, silence);
    Endpoint to = endpoint(url);
    AnswerBytes.Frames frames = new AnswerBytes.Frames(to, method, userAt(url).token(), request);
    return new AnswerBytes(
        transport(url).frames(to, route(url).pem(), Deadline.after(silence), frames),
        frames,
        silence);
  }

  /** Renews the login if necessary. Used before calls that cannot log in and retry on failure. */
  private void logIn(String url, Duration time) throws E2dException {
    if (userAt(url).isNamed()) {
      new MemberCalls("etcd.login", url, this, Deadline.after(time)).checkLogin();
    }
  }

  /** Returns the TLS files for the member at a URL. Throws if this pool is closed. */
  PemFiles pemAt(String url) throws E2dException {
    requireOpen(url);
    return route(url).pem();
  }

  LastStatuses statuses() {
    return statuses;
  }

  /** Finds out where to connect for a URL. */
  Endpoint endpoint(String url) throws E2dException {
    Endpoint published = Endpoint.parse(OwnEtcds.target(url));
    return listener.map(own -> own.applyTo(published)).orElse(published);
  }

  private Route route(String url) {
    return new Route(url, OwnEtcds.target(url), OwnEtcds.at(url, pem));
  }

  /**
   * Returns the etcd user for a URL. The etcd instances that this process runs for its own use need
   * no login, because they identify this process by its certificate.
   */
  private EtcdUser userAt(String url) {
    return OwnEtcds.isAt(url) ? NOBODY : user;
  }

  /**
   * Returns the transport, and replaces it first if one of its threads has died, for example from
   * lack of memory.
   */
  synchronized NettyTransport transport(String url) throws E2dException {
    requireOpen(url);
    if (transport == null || transport.hasEnded()) {
      // Discard the old transport's clients: with its thread dead, they can neither make a call nor
      // finish closing.
      all.forEach(MemberClient::close);
      all.clear();
      idle.clear();
      Optional.ofNullable(transport).ifPresent(NettyTransport::end);
      transport = new NettyTransport();
    }
    return transport;
  }

  private void requireOpen(String url) throws E2dException {
    if (closed) {
      throw new E2dException(
          ErrorCode.FAILED,
          "etcd.connect",
          url,
          url + " is no longer called, because e2d is stopping or has a new configuration");
    }
  }

  /** Closes all calls and connections, and then stops their threads. Closing again does nothing. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    all.forEach(MemberClient::close);
    if (!awaitEnd()) {
      LOGGER.warn("some connections of the client did not close in time");
    }
    if (transport != null && !transport.end()) {
      LOGGER.warn("the event loop of the client does not stop");
    }
  }

  /** Waits for the calls and the clients to finish, because they need the event loop until then. */
  private boolean awaitEnd() {
    Deadline end = Deadline.after(CLOSING);
    try {
      boolean ended = calls.writeLock().tryLock(end.leftNanos(), TimeUnit.NANOSECONDS);
      if (ended) {
        calls.writeLock().unlock();
      }
      for (MemberClient client : all) {
        ended &= client.awaitEnd(end);
      }
      return ended;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
