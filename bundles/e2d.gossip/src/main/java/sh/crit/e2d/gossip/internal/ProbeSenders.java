package sh.crit.e2d.gossip.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;

/**
 * Sends to addresses where there may be no node. Each address has its own thread, so that a hanging
 * send delays neither other addresses nor the caller.
 *
 * <p>If several messages are queued for an address, only the newest is sent: the older ones would
 * arrive late and be mistaken for current ones.
 */
final class ProbeSenders implements AutoCloseable {
  private static final int MAX_THREADS = 32;

  private final Consumer<Message> transport;
  private final ThreadPoolExecutor senders;
  private final Map<PhysicalAddress, Message> waiting = new ConcurrentHashMap<>();

  /**
   * @param transport sends a message, which may take seconds
   */
  ProbeSenders(Consumer<Message> transport, ThreadFactory threads) {
    this.transport = transport;
    this.senders =
        new ThreadPoolExecutor(
            MAX_THREADS,
            MAX_THREADS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            threads,
            new ThreadPoolExecutor.DiscardPolicy());
    senders.allowCoreThreadTimeOut(true);
  }

  /** Queues a message in place of any that is waiting for this address, and returns immediately. */
  void send(PhysicalAddress to, Message message) {
    if (waiting.put(to, message) == null) {
      senders.execute(() -> drain(to));
    }
  }

  private void drain(PhysicalAddress to) {
    boolean more = true;
    while (more && !senders.isShutdown()) {
      Message newest = waiting.get(to);
      try {
        transport.accept(newest);
      } finally {
        more = !waiting.remove(to, newest);
      }
    }
  }

  /** Drops the queued messages; a send in progress ends when it times out. */
  @Override
  public void close() {
    senders.shutdownNow();
    waiting.clear();
  }
}
