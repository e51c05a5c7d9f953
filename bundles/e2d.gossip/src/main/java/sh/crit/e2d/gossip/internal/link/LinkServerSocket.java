package sh.crit.e2d.gossip.internal.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * The listening socket for gossip. {@link #accept} returns only connections that have completed the
 * TLS handshake (if gossip is secured) and sent the JGroups preamble, so that a port scanner or a
 * hanging handshake never blocks the only accepting thread of JGroups.
 *
 * <p>New connections are checked in parallel, each with a timeout. The number of concurrent checks
 * is limited, in total and per address. Excess connections are closed, and a real member retries.
 *
 * <p>The listening thread also closes stalled connections, because it never writes and so cannot
 * get stuck. Any thread of JGroups can block in a write, even while it closes the connection.
 */
final class LinkServerSocket extends ServerSocket {
  private static final Logger LOG = LoggerFactory.getLogger(LinkServerSocket.class);
  private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int STALL_CHECK_MILLIS = 1_000;
  private static final int MAX_CHECKED = 32;
  private static final int MAX_CHECKED_PER_ADDRESS = 16;
  private static final int MAX_ACCEPTED = 64;

  private final Supplier<Link> links;
  private final Runnable closeStalled;
  private final ThreadFactory threads;
  private final MismatchedPeers mismatches;
  private final ThreadPoolExecutor checkers;
  private final BlockingQueue<Link> accepted = new LinkedBlockingQueue<>(MAX_ACCEPTED);
  private final Map<InetAddress, Integer> checkedByAddress = new ConcurrentHashMap<>();
  private final Set<Link> checked = ConcurrentHashMap.newKeySet();
  private volatile Thread acceptor;

  LinkServerSocket(
      Supplier<Link> links,
      Runnable closeStalled,
      ThreadFactory threads,
      MismatchedPeers mismatches)
      throws IOException {
    this.links = links;
    this.closeStalled = closeStalled;
    this.threads = threads;
    this.mismatches = mismatches;
    this.checkers =
        new ThreadPoolExecutor(
            0, MAX_CHECKED, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
  }

  @Override
  public void bind(SocketAddress endpoint, int backlog) throws IOException {
    super.bind(endpoint, backlog);
    setSoTimeout(STALL_CHECK_MILLIS);
    Thread thread = threads.newThread(this::receive);
    acceptor = thread;
    thread.start();
  }

  /** Waits for the next connection that has passed the checks. */
  @Override
  public Socket accept() throws IOException {
    try {
      return accepted.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SocketException("no longer accepting");
    }
  }

  @Override
  public void close() throws IOException {
    super.close();
    checkers.shutdownNow();
    for (Link link : checked) {
      link.close();
    }
    for (Link link = accepted.poll(); link != null; link = accepted.poll()) {
      link.close();
    }
    Thread thread = acceptor;
    if (thread != null) {
      thread.interrupt();
    }
  }

  private void receive() {
    try (Loop loop = new Loop("the gossip listener", Loop.BRIEF, LOG::error)) {
      Supplier<Boolean> turn = this::receiveNext;
      while (!isClosed()) {
        if (!loop.turn(turn, false) && !isClosed()) {
          // Most likely there are no free file descriptors or threads. Pause to avoid a busy loop.
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      }
    }
  }

  private boolean receiveNext() {
    closeStalled.run();
    Link link = links.get();
    try {
      implAccept(link);
      check(link);
      return true;
    } catch (SocketTimeoutException e) {
      link.discard();
      return true;
    } catch (IOException e) {
      discard(link, e);
      return false;
    }
  }

  private void check(Link link) {
    InetAddress from = link.getInetAddress();
    if (checkedByAddress.merge(from, 1, Integer::sum) > MAX_CHECKED_PER_ADDRESS) {
      done(link, from);
      discard(link, new IOException("too many connections from that address at once"));
      return;
    }
    checked.add(link);
    try {
      checkers.execute(() -> complete(link, from));
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      done(link, from);
      discard(link, e);
    }
  }

  private void complete(Link link, InetAddress from) {
    try {
      link.accept(TIMEOUT);
      mismatches.accepted(from);
      if (!accepted.offer(link) || isClosed()) {
        throw new SocketException("no longer accepting, or too many at once");
      }
    } catch (SecurityMismatch e) {
      mismatches.rejected(from, e);
      discard(link, e);
    } catch (IOException | RuntimeException e) {
      discard(link, e);
    } finally {
      done(link, from);
    }
  }

  private void done(Link link, InetAddress from) {
    checked.remove(link);
    checkedByAddress.computeIfPresent(from, (address, count) -> count > 1 ? count - 1 : null);
  }

  /** Closes a link. Logs at DEBUG only, because any port scanner causes such a failure. */
  private static void discard(Link link, Throwable reason) {
    LOG.debug("connection from {} closed: {}", link.getRemoteSocketAddress(), reason);
    link.discard();
  }
}
