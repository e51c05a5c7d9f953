package sh.crit.e2d.itests.appliance;

import static sh.crit.e2d.itests.harness.Waits.await;

import io.etcd.jetcd.api.Event;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Puts new keys at a steady rate, whatever the answers are, and times their arrival elsewhere. */
final class SteadyLoad implements AutoCloseable {

  static final String PREFIX = "load/";

  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
  private final Queue<Long> delays = new ConcurrentLinkedQueue<>();
  private final Queue<String> order = new ConcurrentLinkedQueue<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final long begun = System.nanoTime();
  private final Thread thread;

  SteadyLoad(GrpcClient to, GrpcClient watched, int perSecond) {
    watched.watch(PREFIX, 0, answer -> answer.getEventsList().forEach(this::arrived));
    thread = new Thread(() -> write(to, TimeUnit.SECONDS.toNanos(1) / perSecond), "load");
    thread.start();
  }

  private void write(GrpcClient to, long period) {
    try {
      for (long i = 0;
          !ended.await(begun + i * period - System.nanoTime(), TimeUnit.NANOSECONDS);
          i++) {
        String key = PREFIX + i;
        to.send(key, Long.toString(System.nanoTime()), revision -> acknowledged.put(key, revision));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void arrived(Event event) {
    order.add(event.getKv().getKey().toStringUtf8());
    delays.add(System.nanoTime() - Long.parseLong(event.getKv().getValue().toStringUtf8()));
  }

  /** The revisions by key. */
  Map<String, Long> acknowledged() {
    return Map.copyOf(acknowledged);
  }

  /** The revisions that the writes were acknowledged with, in the order of their arrival. */
  List<Long> arrivedRevisions() {
    return order.stream().map(acknowledged::get).filter(Objects::nonNull).toList();
  }

  int arrived() {
    return delays.size();
  }

  /** Acknowledged writes a second. */
  double rate() {
    return acknowledged.size() * 1e9 / (System.nanoTime() - begun);
  }

  /**
   * The seconds from sending to arrival that this part of the writes after the first took at most.
   */
  double delay(double part, int skipped) {
    List<Long> sorted = delays.stream().skip(skipped).sorted().toList();
    return sorted.get((int) Math.ceil(part * sorted.size()) - 1) / 1e9;
  }

  @Override
  public void close() {
    ended.countDown();
    await().until(() -> !thread.isAlive());
  }
}
