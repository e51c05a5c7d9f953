package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Reads several objects of a store concurrently, so that their latencies do not add up. Results and
 * failures are returned in the order of the objects. Not thread-safe.
 */
public final class ReadAhead<T, R> implements AutoCloseable {
  private static final int MAX_OBJECTS = 32;

  /**
   * Limits the bytes in flight. Beyond this the CPUs are the bottleneck, and more threads would
   * only take CPU time from etcd.
   */
  private static final long MAX_BYTES = 32 << 20;

  /** At least this many objects are read concurrently, whatever their size. */
  private static final int MIN_OBJECTS = 4;

  private static final long END_SECONDS = 5;

  private final String url;
  private final Iterator<T> rest;
  private final ToLongFunction<T> size;
  private final Predicate<T> atHand;
  private final Reading<T, R> reading;
  private final Deque<Begun<R>> begun = new ArrayDeque<>();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.named("e2d-read-ahead"));
  private long bytes;

  /**
   * Reads one object, on any thread. The result must be small, because many results may be queued.
   */
  public interface Reading<T, R> {
    R read(T object) throws E2dException;
  }

  private record Begun<R>(Future<R> result, long bytes) {}

  /**
   * @param url identifies the store in messages
   * @param atHand whether an object can be read without accessing the store, and so is not worth a
   *     thread
   */
  public ReadAhead(
      String url,
      List<T> objects,
      ToLongFunction<T> size,
      Predicate<T> atHand,
      Reading<T, R> reading) {
    this.url = url;
    this.atHand = atHand;
    this.rest = objects.iterator();
    this.size = size;
    this.reading = reading;
  }

  /** Returns the result for the next object, or throws its failure. */
  public R next() throws E2dException {
    while (rest.hasNext() && hasSpace()) {
      T object = rest.next();
      if (begun.isEmpty() && (!rest.hasNext() || atHand.test(object))) {
        return reading.read(object);
      }
      begun.add(new Begun<>(threads.submit(() -> reading.read(object)), size.applyAsLong(object)));
      bytes += begun.getLast().bytes();
    }
    Begun<R> first = begun.remove();
    bytes -= first.bytes();
    return await(first.result());
  }

  private boolean hasSpace() {
    return begun.size() < (bytes < MAX_BYTES ? MAX_OBJECTS : MIN_OBJECTS);
  }

  private R await(Future<R> result) throws E2dException {
    try {
      return result.get();
    } catch (InterruptedException e) {
      throw Failures.interrupted(
          "snapshot.delta", url, url + ": reading the changes was interrupted", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof E2dException failure) {
        throw failure;
      }
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) e.getCause();
    }
  }

  /** Cancels the reads whose results are not needed, so that the store can be closed. */
  @Override
  public void close() {
    threads.shutdownNow();
    boolean interrupted = Thread.interrupted();
    try {
      threads.awaitTermination(END_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
