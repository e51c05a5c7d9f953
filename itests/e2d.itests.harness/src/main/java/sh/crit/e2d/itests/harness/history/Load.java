package sh.crit.e2d.itests.harness.history;

import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Waits;

/** Clients that write and read continuously. Each switches to the next member when one fails. */
public final class Load implements AutoCloseable {
  /** The number of clients that write. */
  public static final int WRITERS = 4;

  private static final int READERS = 2;
  private static final long END_SECONDS = 30;

  private final History history;
  private final List<EtcdConnection> endpoints;
  private final Duration deadline;
  private final AtomicLong answered = new AtomicLong();
  private final Set<String> failures = ConcurrentHashMap.newKeySet();
  private final AtomicLong mostFailures = new AtomicLong();
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(WRITERS + READERS);

  /**
   * Starts the clients.
   *
   * @param pause between two requests of a client
   * @param deadline of a request
   */
  public Load(History history, List<EtcdConnection> endpoints, Duration pause, Duration deadline) {
    this.history = history;
    this.endpoints = endpoints;
    this.deadline = deadline;
    for (int i = 0; i < WRITERS + READERS; i++) {
      Runnable client = i < WRITERS ? new Writer(i)::write : new Reader(i)::read;
      var _ =
          threads.scheduleWithFixedDelay(
              guarded(client), pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** Returns the maximum number of concurrent requests. */
  public int clients() {
    return WRITERS + READERS;
  }

  /** Waits until a write that begins from now on has been acknowledged. */
  public void awaitWrite() {
    long before = answered.get();
    Waits.until("a write", () -> answered.get() > before + WRITERS);
  }

  /** Returns the distinct errors that writes have got. */
  public Set<String> failures() {
    return Set.copyOf(failures);
  }

  /** Returns how many writes have failed for the client that was hit most often. */
  public long mostFailuresOfOneWriter() {
    return mostFailures.get();
  }

  /** A client that fails unnoticed would make every check easier to pass. */
  private Runnable guarded(Runnable client) {
    return () -> {
      try {
        client.run();
      } catch (RuntimeException e) {
        history.violate("a client failed: " + e);
        throw e;
      }
    };
  }

  private final class Writer {
    private int at;
    private long failed;

    Writer(int id) {
      this.at = id;
    }

    void write() {
      String key = Access.PREFIX + history.nextKey();
      long before = history.highest();
      try {
        PutResponse answer = endpoint(at).put(key, key, deadline);
        history.written(key, answer.getHeader(), before);
        answered.incrementAndGet();
      } catch (StatusRuntimeException e) {
        failures.add(endpoint(at) + ": " + e.getMessage());
        mostFailures.accumulateAndGet(++failed, Math::max);
        history.unanswered();
        at++;
      }
    }
  }

  private final class Reader {
    private final Random random;
    private int at;

    Reader(int id) {
      this.random = new Random(id);
      this.at = id;
    }

    void read() {
      Optional<Ack> ack = history.any(random);
      if (ack.isEmpty()) {
        return;
      }
      long before = history.highest();
      try {
        RangeResponse answer = endpoint(at).get(ack.get().key(), deadline);
        Optional<Long> found =
            answer.getKvsList().stream().map(kv -> kv.getModRevision()).findFirst();
        history.read(ack.get(), found, answer.getHeader(), before);
      } catch (StatusRuntimeException e) {
        at++;
      }
    }
  }

  private EtcdConnection endpoint(int number) {
    return endpoints.get(Math.floorMod(number, endpoints.size()));
  }

  /** Ends the clients after their current requests. */
  @Override
  public void close() {
    threads.shutdown();
    try {
      if (!threads.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        history.violate("a client does not stop");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
