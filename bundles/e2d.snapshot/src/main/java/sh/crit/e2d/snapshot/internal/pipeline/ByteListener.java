package sh.crit.e2d.snapshot.internal.pipeline;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import sh.crit.e2d.common.text.HumanText;

/**
 * Observes the writing or reading of a backup, on the thread that does it. It is called every 64
 * KiB and must be quick.
 */
public interface ByteListener {
  /** Never cancels. */
  ByteListener NONE = (bytesIn, bytesOut) -> true;

  /**
   * Reports progress every 256 MiB, and cancels when the thread is interrupted.
   *
   * @param verb what happened to the bytes, for example {@code read}
   * @param object the name of the object
   */
  static ByteListener reporting(String verb, String object, Consumer<String> progress) {
    long step = 256L << 20;
    AtomicLong next = new AtomicLong(step);
    return (bytesIn, bytesOut) -> {
      if (bytesIn >= next.get()) {
        next.set(bytesIn + step);
        progress.accept(object + ": " + HumanText.size(bytesIn) + " " + verb);
      }
      return !Thread.currentThread().isInterrupted();
    };
  }

  /**
   * Receives the bytes read from the source and written to the sink so far.
   *
   * @return whether to continue; otherwise the work ends with CANCELLED
   */
  boolean moved(long bytesIn, long bytesOut);
}
