package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.itests.harness.Commands;

/**
 * A client that counts up in one key. It repeats each number until it is acknowledged, so it knows
 * which value the key must have.
 */
final class Counter implements AutoCloseable {
  /** Each write starts a process; without a pause a client would take a whole processor. */
  private static final Duration BETWEEN = Duration.ofMillis(200);

  private final List<String> etcdctl;
  private final String key;
  private final Thread thread = new Thread(this::count, "counter");
  private volatile long acknowledged;
  private final CountDownLatch ended = new CountDownLatch(1);

  /**
   * Creates it.
   *
   * @param etcdctl the command with its endpoints and certificates
   */
  Counter(List<String> etcdctl) {
    this.etcdctl = List.copyOf(etcdctl);
    this.key = "counted/" + System.nanoTime();
    thread.start();
  }

  private void count() {
    try {
      while (!ended.await(BETWEEN.toMillis(), TimeUnit.MILLISECONDS)) {
        long next = acknowledged + 1;
        List<String> put = new ArrayList<>(etcdctl);
        put.addAll(List.of("put", key, Long.toString(next)));
        if (Commands.attempt(put, Map.of(), "").exit() == 0) {
          acknowledged = next;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  String key() {
    return key;
  }

  /** Checks the value after the end; the last number may exist without having been acknowledged. */
  void assertKept(String value) {
    long found = Long.parseLong(value);
    assertTrue(
        found == acknowledged || found == acknowledged + 1, acknowledged + " became " + found);
  }

  /** Waits until the client succeeds again. */
  void assertCounts() {
    long before = acknowledged;
    await("the client to be served").until(() -> acknowledged > before + 2);
  }

  @Override
  public void close() {
    end();
  }

  /** Stops the client after its current write. */
  void end() {
    ended.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }
}
