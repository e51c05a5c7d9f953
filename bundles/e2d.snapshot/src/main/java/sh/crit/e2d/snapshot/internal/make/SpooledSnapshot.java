package sh.crit.e2d.snapshot.internal.make;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * An etcd snapshot stream with one reader, which normally reads directly from the member. So that
 * the member need not wait for a slow reader, other threads can spool the rest of the snapshot to a
 * file, or abort it.
 */
final class SpooledSnapshot implements EtcdContent.Snapshot {
  private static final Logger LOG = LoggerFactory.getLogger(SpooledSnapshot.class);

  private final EtcdContent.Snapshot source;
  private final InputStream fromMember;
  private final Runnable onSent;
  private final InputStream toReader = stream(this::read);
  private final AtomicLong received = new AtomicLong();
  private final AtomicReference<E2dException> failure = new AtomicReference<>();

  /**
   * Held while the reader takes bytes from the member. The lock is fair, so that the spooling
   * thread can acquire it.
   */
  private final ReentrantLock direct = new ReentrantLock(true);

  private volatile Spool spool;
  private volatile boolean awaited;
  private volatile boolean released;
  private volatile boolean ended;

  private interface Reading {
    int read(byte[] target, int offset, int length) throws IOException;
  }

  /**
   * @param onSent called when the member has nothing more to send, perhaps repeatedly
   */
  SpooledSnapshot(EtcdContent.Snapshot source, Runnable onSent) {
    this.onSent = onSent;
    this.source = source;
    this.fromMember = source.stream();
  }

  @Override
  public OptionalLong bytes() {
    return source.bytes();
  }

  @Override
  public boolean memberAnswers(Duration time) {
    return source.memberAnswers(time);
  }

  /**
   * Returns how many bytes the member has yet to send; 0 after the snapshot is closed or aborted.
   */
  long outstanding() {
    return released ? 0 : source.bytes().orElseThrow() - received.get();
  }

  /**
   * Whether this node is waiting for data from the member, rather than the member for this node.
   */
  boolean awaitsMember() {
    return awaited;
  }

  @Override
  public InputStream stream() {
    return toReader;
  }

  private static InputStream stream(Reading reading) {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        return reading.read(target, offset, length);
      }
    };
  }

  private int read(byte[] target, int offset, int length) throws IOException {
    direct.lock();
    try {
      return spool == null ? receive(target, offset, length) : spool.read(target, offset, length);
    } catch (UnusableObjectException | InterruptedIOException | ClosedByInterruptException e) {
      throw e;
    } catch (IOException e) {
      // Wrap the error, because a plain IOException would be mistaken for a failure of the backup
      // store.
      abort("etcd's snapshot was aborted: " + Failures.firstLine(e));
      throw new UnusableObjectException(failure.get());
    } finally {
      direct.unlock();
    }
  }

  private int receive(byte[] target, int offset, int length) throws IOException {
    if (ended) {
      return -1;
    }
    awaited = true;
    try {
      int count = fromMember.read(target, offset, length);
      received.addAndGet(Math.max(0, count));
      if (outstanding() <= 0) {
        onSent.run();
      }
      if (count < 0) {
        ended = true;
        source.close();
      }
      return count;
    } finally {
      awaited = false;
    }
  }

  /** Returns how many bytes of disk space the spool uses. */
  long held() {
    return released || spool == null ? 0 : spool.size();
  }

  boolean isSpooled() {
    return spool != null;
  }

  /**
   * Copies the rest of the snapshot into a file, as fast as the member sends it. If no file can be
   * created, the reader continues to read directly from the member.
   */
  void spool(Path directory, LongSupplier spare) {
    try {
      Spool file = new Spool(directory);
      direct.lock();
      try {
        spool = file;
      } finally {
        direct.unlock();
      }
      file.fill(stream(this::receive), spare);
      if (released) {
        file.close();
      }
    } catch (IOException | RuntimeException | Error e) {
      if (isSpooled()) {
        abort("etcd's snapshot could not be spooled to " + directory + ": " + e.getMessage());
      } else {
        LOG.warn("etcd's snapshot cannot be spooled to {}: {}", directory, e.toString());
      }
    }
  }

  private void abort(String reason) {
    abort("etcd", reason);
  }

  /** Closes the stream from the member, and makes the reader fail with the given reason. */
  void abort(String subject, String reason) {
    failure.compareAndSet(
        null, new E2dException(ErrorCode.UNREACHABLE, "snapshot.make", subject, reason));
    close();
  }

  @Override
  public void close() {
    released = true;
    onSent.run();
    source.close();
    try {
      if (spool != null) {
        spool.close();
      }
    } catch (IOException e) {
      LOG.warn("the spooled snapshot cannot be closed: {}", Failures.firstLine(e));
    }
  }
}
