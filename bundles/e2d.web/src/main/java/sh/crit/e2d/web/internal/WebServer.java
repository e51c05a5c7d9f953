package sh.crit.e2d.web.internal;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.web.internal.monitor.Viewers;

/**
 * An HTTP server at one address. If it cannot listen, it tries again later, and the rest of e2d
 * keeps running. Thread-safe.
 */
final class WebServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);

  static final Duration MAX_ANSWER = Duration.ofMinutes(1);

  /**
   * System properties for the JDK's HTTP server. They set timeouts, which it lacks by default, and
   * make it check them less often than once per second.
   */
  private static final Map<String, Long> PROPERTIES =
      Map.of(
          "sun.net.httpserver.maxReqTime",
          10L,
          "sun.net.httpserver.maxRspTime",
          MAX_ANSWER.toSeconds(),
          "sun.net.httpserver.timerMillis",
          5000L);

  /** The number of threads beyond those that stream to open status pages. Idle threads exit. */
  private static final int THREADS = 16;

  private static final int WAITING_CONNECTIONS = 50;

  private final String key;
  private final Opener opener;
  private final HttpHandler handler;
  private final Duration retry;
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          Viewers.MAX + THREADS,
          Viewers.MAX + THREADS,
          5,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          DaemonThreads.named("e2d-web"));
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, DaemonThreads.named("e2d-web-timer"));
  private HttpServer server;
  private volatile Optional<String> problem = Optional.empty();

  /** Creates a server that is bound to its address. */
  interface Opener {
    HttpServer open() throws IOException;
  }

  /**
   * @param key the server's name in messages, usually its configuration key
   * @param retry the delay before the next attempt to listen
   */
  WebServer(String key, Opener opener, HttpHandler handler, Duration retry) {
    this.key = key;
    this.opener = opener;
    this.handler = handler;
    this.retry = retry;
    threads.allowCoreThreadTimeOut(true);
    timer.setRemoveOnCancelPolicy(true);
  }

  static Opener plain(HostPort address) {
    return () -> HttpServer.create(free(address), WAITING_CONNECTIONS);
  }

  /**
   * Returns an opener that falls back to a free port. This is for a default address, which another
   * node on this machine may be using.
   */
  static Opener plainOrFreePort(HostPort address) {
    return () -> {
      try {
        return plain(address).open();
      } catch (IOException e) {
        LOG.debug("another port is taken: {}", e.getMessage());
        return HttpServer.create(new InetSocketAddress(address.host(), 0), WAITING_CONNECTIONS);
      }
    };
  }

  static Opener secure(HostPort address, String caCert, PortRules rules, String cert, String key) {
    return () -> {
      PageTls tls = PageTls.of(caCert, rules, cert, key);
      HttpsServer server = HttpsServer.create(free(address), WAITING_CONNECTIONS);
      server.setHttpsConfigurator(tls);
      return server;
    };
  }

  /**
   * Resolves the address and checks that it can be bound, because the JDK's server leaks its socket
   * when binding fails.
   */
  private static InetSocketAddress free(HostPort address) throws IOException {
    InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
    try (ServerSocket trial = new ServerSocket()) {
      trial.bind(resolved);
      return resolved;
    } catch (IOException e) {
      throw new IOException("cannot listen on " + address + " (" + e.getMessage() + ")", e);
    }
  }

  /** Starts listening, or schedules another attempt if that fails. */
  synchronized void start() {
    if (threads.isShutdown()) {
      return;
    }
    PROPERTIES.forEach((name, value) -> System.getProperties().putIfAbsent(name, value.toString()));
    try {
      server = opener.open();
      server.createContext("/", handler);
      server.setExecutor(this::runWithDeadline);
      server.start();
      problem = Optional.empty();
      LOG.info(
          "{}: listening on {}",
          key,
          new HostPort(server.getAddress().getHostString(), server.getAddress().getPort()));
    } catch (IOException | RuntimeException | Error e) {
      String now =
          key
              + ": "
              + JavaInstallation.explain(e).orElse(e.getMessage())
              + ", so nothing is served there; retrying";
      if (problem.isEmpty()) {
        LOG.warn("{}", now);
      }
      problem = Optional.of(now);
      var _ = timer.schedule(this::start, retry.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Runs an exchange, and interrupts it after {@link #MAX_ANSWER}, which closes its connection. The
   * JDK's own timeout cannot abort a blocked TLS write: it waits for the write, and holds up all
   * new requests meanwhile.
   */
  private void runWithDeadline(Runnable exchange) {
    FutureTask<Void> task = new FutureTask<>(exchange, null);
    Future<?> deadline =
        timer.schedule(() -> task.cancel(true), MAX_ANSWER.toMillis(), TimeUnit.MILLISECONDS);
    threads.execute(() -> {
      task.run();
      deadline.cancel(false);
    });
  }

  /** Why the server does not listen; empty if it does. */
  Optional<String> problem() {
    return problem;
  }

  /** Returns the address that the server listens on; empty while it is not listening. */
  synchronized Optional<InetSocketAddress> address() {
    return Optional.ofNullable(server).map(HttpServer::getAddress);
  }

  @Override
  public synchronized void close() {
    timer.shutdownNow();
    threads.shutdownNow();
    if (server != null) {
      server.stop(0);
    }
  }
}
