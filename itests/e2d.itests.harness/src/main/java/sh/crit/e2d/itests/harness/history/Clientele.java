package sh.crit.e2d.itests.harness.history;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;

/**
 * All clients of a cluster: one holds a lock, one watches, and the others write and read. Silent
 * clients write only between faults.
 */
public final class Clientele implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration DEADLINE = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final History history = new History();
  private final List<EtcdConnection> endpoints;
  private final Duration lease;
  private final boolean unresponsive;
  private Optional<Load> busy = Optional.empty();
  private Optional<LockHolder> lock = Optional.empty();
  private Optional<WatchClient> watch = Optional.empty();

  /**
   * Starts the writers and readers, unless they are silent.
   *
   * @param lease the life of the lock's lease
   */
  public Clientele(List<EtcdConnection> endpoints, boolean unresponsive, Duration lease) {
    this.endpoints = endpoints;
    this.lease = lease;
    this.unresponsive = unresponsive;
    start();
  }

  /** Starts the writers and readers again after {@link #stop}. */
  public void start() {
    busy = unresponsive ? Optional.empty() : Optional.of(load());
  }

  private Load load() {
    return new Load(history, endpoints, PAUSE, DEADLINE);
  }

  public History history() {
    return history;
  }

  /** Waits until a write that begins from now on has been acknowledged. */
  public void awaitWrite() {
    try (Load further = load()) {
      further.awaitWrite();
    }
  }

  /** Takes the lock and begins to watch, unless the clients do so already. */
  public void settle(EtcdConnection member) {
    if (watch.isEmpty()) {
      long revision = member.get(Access.PREFIX, PATIENCE).getHeader().getRevision();
      watch = Optional.of(new WatchClient(history, endpoints, revision));
    }
    if (lock.isEmpty()) {
      lock = Optional.of(new LockHolder(endpoints, member, lease));
    }
  }

  /** Ends the watch, because writes that it has seen are about to be lost. */
  public void expectLoss() {
    watch.ifPresent(WatchClient::close);
    watch = Optional.empty();
    history.expectRestore();
  }

  /** Checks that the watch has got each write once, and in order. */
  public void checkWatch() {
    watch.ifPresent(client -> client.check(PATIENCE));
  }

  /** Returns whether the lock was lost. The next {@link #settle} then takes it again. */
  public boolean hasLostLock(EtcdConnection member) {
    if (!lock.orElseThrow().holds(member)) {
      lock.orElseThrow().close();
      lock = Optional.empty();
    }
    return lock.isEmpty();
  }

  /** Returns the longest time without a write since the last call; zero for silent clients. */
  public Duration longestGap() {
    return busy.isPresent() ? history.longestGap() : Duration.ZERO;
  }

  /** Ends all clients, as an owner does who is about to replace the cluster. */
  public void stop() {
    busy.ifPresent(Load::close);
    lock.ifPresent(LockHolder::close);
    watch.ifPresent(WatchClient::close);
    busy = Optional.empty();
    lock = Optional.empty();
    watch = Optional.empty();
  }

  @Override
  public void close() {
    stop();
  }
}
