package sh.crit.e2d.snapshot.internal.pipeline;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import sh.crit.e2d.common.text.HumanText;

/**
 * Observes the progress of writing or reading a backup. The listener is called every 64 KiB on the
 * thread that does the work, and must return quickly.
 */
public interface ByteListener {
  /** A listener that ignores the progress and never cancels. */
  ByteListener NONE = (bytesIn, bytesOut) -> true;

  /**
   * Returns a listener that reports progress every 256 MiB, and cancels the work when the thread is
   * interrupted.
   *
   * @param verb what happened to the bytes, for example {@code read}
   * @param object the name of the backup's object in the store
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
   * Receives the numbers of bytes read from the source and written to the sink so far.
   *
   * @return true to continue, or false to make the work fail with CANCELLED
   */
  boolean moved(long bytesIn, long bytesOut);
}
