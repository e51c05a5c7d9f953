package sh.crit.e2d.gossip.internal.link;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;

/**
 * Detects a write that makes no progress. A socket has no write timeout: when the send buffer for a
 * dead machine is full, a write blocks until TCP gives up, which takes about 15 minutes on Linux.
 * JGroups sends to one peer after the other, so the live peers would receive nothing either.
 */
final class WriteProgress {
  /** The timeout is short, because each dead peer can delay messages to the live ones that long. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The timeout applies to each chunk, so that a slow network can carry a large message. */
  private static final int CHUNK_BYTES = 16 * 1024;

  private volatile long beganNanos;
  private volatile boolean writing;

  /** Wraps a socket's stream, to which one thread writes at a time. */
  OutputStream track(OutputStream socket) {
    return new FilterOutputStream(socket) {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
          for (int done = 0; done < length; done += CHUNK_BYTES) {
            beganNanos = System.nanoTime();
            writing = true;
            out.write(bytes, offset + done, Math.min(CHUNK_BYTES, length - done));
          }
        } finally {
          writing = false;
        }
      }
    };
  }

  boolean isStalled() {
    long now = System.nanoTime();
    return writing && now - beganNanos > TIMEOUT.toNanos();
  }
}
