package sh.crit.e2d.etcd.internal.client;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.internal.tls.PemFiles;

/** Keeps connections to members between their calls. Safe for use by several threads. */
final class KeptConnections {
  private static final Logger LOGGER = LoggerFactory.getLogger(KeptConnections.class);

  /** More than a cluster has members, with room for calls at the same time. */
  private static final int KEPT = 12;

  /** Firewalls forget connections that are silent for long. */
  private static final long IDLE_NANOS = Duration.ofMinutes(1).toNanos();

  /** The one that was used last comes first. */
  private final Deque<Idle> idle = new ArrayDeque<>();

  /** Also those of calls in progress, and those that are still being opened. */
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  private record Idle(String url, MemberConnection connection, long sinceNanos) {}

  /**
   * A connection that nobody else uses until it is passed to {@link #keep}; empty if none is kept.
   */
  synchronized Optional<MemberConnection> take(String url) {
    long now = System.nanoTime();
    while (!idle.isEmpty() && now - idle.getLast().sinceNanos() > IDLE_NANOS) {
      idle.removeLast().connection().close();
    }
    for (Iterator<Idle> all = idle.iterator(); all.hasNext(); ) {
      Idle each = all.next();
      if (each.url().equals(url)) {
        all.remove();
        if (each.connection().isOpen()) {
          return Optional.of(each.connection());
        }
        each.connection().close();
      }
    }
    return Optional.empty();
  }

  /**
   * Opens a connection for {@link #keep}.
   *
   * @throws E2dException if the PEM files cannot be used
   */
  MemberConnection open(Endpoint to, PemFiles pem, Supplier<String> token, Deadline deadline)
      throws IOException, E2dException {
    Socket plain = Http2Connector.connect(to.target(), deadline);
    sockets.add(plain);
    try {
      if (closed) {
        hangUp(plain);
      }
      Socket socket = Http2Connector.over(plain, to, pem, Duration.ofNanos(deadline.leftNanos()));
      return new MemberConnection(socket, to, token, () -> hangUp(plain));
    } catch (IOException | E2dException | RuntimeException e) {
      hangUp(plain);
      throw e;
    }
  }

  /**
   * Takes a connection back after a call. If it has ended, the others to that member end too: after
   * a lost machine or a partition, each would cost another call its whole time.
   */
  synchronized void keep(String url, MemberConnection connection) {
    if (connection.isOpen()) {
      idle.addFirst(new Idle(url, connection, System.nanoTime()));
      if (idle.size() > KEPT) {
        idle.removeLast().connection().close();
      }
      return;
    }
    connection.close();
    idle.stream().filter(each -> each.url().equals(url)).forEach(each -> each.connection().close());
  }

  /** Ends all connections and their calls, for good. */
  void close() {
    closed = true;
    sockets.forEach(this::hangUp);
  }

  private void hangUp(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      LOGGER.debug("a connection was already closed: {}", e.getMessage());
    }
  }
}
