package sh.crit.e2d.transport;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthGrpc.AuthBlockingStub;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Logs in as an etcd user, and adds the user's token to calls to all members of a cluster. No login
 * happens while authentication is disabled.
 *
 * <p>etcd issues a token in exchange for name and password. It loses its tokens when it restarts,
 * and expires a token that was not used for some minutes. So a call that is refused because of its
 * token gets a new token and is retried, which is safe because etcd has not executed the call.
 *
 * <p>The token is also discarded when a call times out, because after a restore etcd blocks a call
 * with an old token while it waits for the revision that the token refers to.
 */
public final class EtcdUser implements ClientInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** etcd's error messages for a token that has become invalid. */
  private static final List<String> OUTDATED =
      List.of("invalid auth token", "revision of auth store is old");

  /**
   * etcd's error messages for a call without a token. There are several, because etcd may take the
   * user name from the client certificate instead.
   */
  private static final List<String> NO_TOKEN_ERRORS =
      List.of("user name is empty", "user name not found", "permission denied");

  private static final long LOGIN_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * The pause before a refused password is sent again. Checking a password is deliberately slow, so
   * a wrong one is not sent with each call.
   */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * After this many consecutive login timeouts, a login may exceed its call's deadline. On a busy
   * CPU, etcd may never manage to check a password within that deadline, and each attempt adds
   * load.
   */
  private static final int HASTY_LOGINS = 3;

  private static final long PATIENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** With this header, a member that has no leader fails the call at once instead of blocking. */
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final String name;
  private final Supplier<String> password;
  private final boolean patient;
  private volatile String token = "";
  private volatile String accepted = "";
  private final AtomicInteger timeouts = new AtomicInteger();
  private final Map<String, Lock> logins = new ConcurrentHashMap<>();
  private long forgottenNanos = System.nanoTime() - PAUSE_NANOS;

  /**
   * The last refused login at each member. A refusal also shows that the member has a quorum, so it
   * is not reused for other members.
   */
  private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

  private static final class Refusal {
    final long nanos = System.nanoTime();
    final String password;
    final StatusRuntimeException answer;

    Refusal(String password, StatusRuntimeException answer) {
      this.password = password;
      this.answer = answer;
    }
  }

  /**
   * Creates the user without logging in.
   *
   * @param name the user name, or empty to never log in; etcd may then use the name in the client's
   *     certificate
   */
  public EtcdUser(String name, String password) {
    this(name, () -> password, false);
  }

  /**
   * Creates a user whose password may change. While etcd refuses the new password, the old one is
   * used.
   *
   * @param patient whether a login may exceed its call's deadline after several logins have timed
   *     out
   */
  public EtcdUser(String name, Supplier<String> password, boolean patient) {
    this.patient = patient;
    this.name = name;
    this.password = password;
  }

  /** The name to log in with; empty for none. */
  public String name() {
    return name;
  }

  /** Whether there is a name to log in with. */
  public boolean isNamed() {
    return !name.isEmpty();
  }

  /**
   * The value of the {@code token} header, for calls that do not use a gRPC channel; empty for
   * none.
   */
  public String token() {
    return token;
  }

  /** Whether a call was refused for a missing or outdated token, so that a login can help. */
  private boolean needsLogin(StatusRuntimeException failure, String used) {
    String text = String.valueOf(failure.getStatus().getDescription());
    List<String> reasons = used.isEmpty() ? NO_TOKEN_ERRORS : OUTDATED;
    return isNamed() && reasons.stream().anyMatch(text::contains);
  }

  /**
   * Makes a call. If etcd requires a login, logs in and retries the call.
   *
   * @param channel the channel to the member that is called
   * @param rpc makes the call with the current token, and throws a StatusRuntimeException if etcd
   *     refuses the call
   */
  public <T> T call(Channel channel, Supplier<T> rpc) {
    return call(channel, () -> LOGIN_NANOS, rpc);
  }

  /**
   * Makes a call, with a time limit for the login. A login blocks at a member without a quorum, and
   * the caller may still need time to try other members.
   *
   * @param left supplies the remaining time in nanoseconds
   */
  public <T> T call(Channel channel, LongSupplier left, Supplier<T> rpc) {
    String used = token;
    try {
      return rpc.get();
    } catch (StatusRuntimeException e) {
      if (!needsLogin(e, used)) {
        if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
          forget(used);
        }
        throw e;
      }
      logIn(channel, used, Math.min(LOGIN_NANOS, left.getAsLong()));
      return rpc.get();
    }
  }

  /**
   * Discards the token, but not too often, because a login after each slow call would make a busy
   * etcd even slower.
   */
  private synchronized void forget(String used) {
    long now = System.nanoTime();
    if (!used.isEmpty() && token.equals(used) && now - forgottenNanos >= PAUSE_NANOS) {
      forgottenNanos = now;
      token = "";
    }
  }

  /**
   * Logs in under a per-member lock with a timeout, so that a hung member neither blocks logins at
   * other members nor delays a call past its deadline.
   */
  private void logIn(Channel channel, String used, long nanos) {
    long end = System.nanoTime() + nanos;
    Lock lock = logins.computeIfAbsent(channel.authority(), any -> new ReentrantLock());
    try {
      if (!lock.tryLock(nanos, TimeUnit.NANOSECONDS)) {
        throw noLogin(Status.DEADLINE_EXCEEDED.asRuntimeException());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withCause(e).asRuntimeException();
    }
    try {
      if (token.equals(used)) {
        offerPasswords(channel, end - System.nanoTime());
      }
    } finally {
      lock.unlock();
    }
  }

  private void offerPasswords(Channel channel, long nanos) {
    String wanted = password.get();
    long began = System.nanoTime();
    refusals.values().removeIf(r -> began - r.nanos >= PAUSE_NANOS || !r.password.equals(wanted));
    Refusal refusal = refusals.get(channel.authority());
    if (refusal != null) {
      throw refusal.answer;
    }
    AuthBlockingStub auth = stub(channel, nanos);
    Optional<StatusRuntimeException> refused = offer(auth, wanted);
    if (refused.isPresent() && usesOtherThan(wanted)) {
      refused = offer(auth, accepted);
    }
    if (refused.isPresent()) {
      // Discard the outdated token, because etcd would log each further use of it.
      token = "";
      accepted = "";
      refusals.put(channel.authority(), new Refusal(wanted, refused.get()));
      throw refused.get();
    }
  }

  private synchronized AuthBlockingStub stub(Channel channel, long nanos) {
    AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
    if (!patient || timeouts.get() < HASTY_LOGINS) {
      return auth.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS);
    }
    // Allow only one long login. The member may be hung rather than busy, and the next calls must
    // then reach other members in time.
    timeouts.set(0);
    // Logins are slow at the moment, so keep the new token even if the next call times out.
    forgottenNanos = System.nanoTime() + PATIENT_NANOS;
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    return auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .withDeadlineAfter(PATIENT_NANOS, TimeUnit.NANOSECONDS);
  }

  /** Gets a token, or returns etcd's error if the password is wrong. */
  private Optional<StatusRuntimeException> offer(AuthBlockingStub auth, String offered) {
    try {
      token =
          auth.authenticate(
                  AuthenticateRequest.newBuilder().setName(name).setPassword(offered).build())
              .getToken();
      accepted = offered;
      timeouts.set(0);
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        timeouts.incrementAndGet();
        throw noLogin(e);
      }
      if (e.getStatus().getCode() == Status.Code.INVALID_ARGUMENT) {
        return Optional.of(e);
      }
      throw e;
    }
  }

  /**
   * Reports a login timeout as a missing leader. The member is reachable, because it has just
   * answered the call, but it needs a quorum to issue a token.
   */
  private StatusRuntimeException noLogin(StatusRuntimeException timeout) {
    return Status.UNAVAILABLE
        .withDescription("there is no leader to authenticate etcd user " + name)
        .withCause(timeout)
        .asRuntimeException();
  }

  /** Whether the last successful login used a different password than the given one. */
  public boolean usesOtherThan(String wanted) {
    String last = accepted;
    return !last.isEmpty() && !last.equals(wanted);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    String now = token;
    ClientCall<Q, R> call = next.newCall(method, options);
    // Send no token with a login, because etcd 3.4 refuses a login that carries an outdated token.
    boolean login =
        method.getFullMethodName().equals(AuthGrpc.getAuthenticateMethod().getFullMethodName());
    return now.isEmpty() || login
        ? call
        : new SimpleForwardingClientCall<>(call) {
          @Override
          public void start(Listener<R> listener, Metadata headers) {
            headers.put(TOKEN, now);
            super.start(listener, headers);
          }
        };
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "EtcdUser[" + name + "]";
  }
}
