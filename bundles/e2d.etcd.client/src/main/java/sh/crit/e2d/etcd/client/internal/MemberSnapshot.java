package sh.crit.e2d.etcd.client.internal;

import io.etcd.jetcd.maintenance.SnapshotResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics.Reaction;

/** A stream of a member's snapshot. It reports end of stream only if the snapshot is complete. */
final class MemberSnapshot extends InputStream implements EtcdContent.Snapshot {
  private static final String OPERATION = "etcd.snapshot";

  /** The size of the hash that etcd appends to the database, but omits from its remaining bytes. */
  private static final int HASH = 32;

  private final String url;
  private final ChannelPool channels;
  private final MemberClient client;
  private final Duration silence;
  private final SnapshotFlow messages = new SnapshotFlow();
  private ByteBuffer current = ByteBuffer.allocate(0);
  private long remaining;
  private long announced;
  private long received;
  private boolean whole;
  private volatile boolean closed;

  private MemberSnapshot(String url, ChannelPool channels, MemberClient client, Duration silence) {
    this.url = url;
    this.channels = channels;
    this.client = client;
    this.silence = silence;
  }

  /**
   * Requests a snapshot; returns when its first bytes have arrived.
   *
   * @param silence how long to wait for data, now and later
   * @throws E2dException UNREACHABLE, or the failure that the member reported
   */
  static MemberSnapshot open(String url, ChannelPool channels, Duration silence)
      throws E2dException {
    MemberClient client = channels.openForSnapshot(url, silence);
    MemberSnapshot snapshot = new MemberSnapshot(url, channels, client, silence);
    try {
      client.snapshot(snapshot.messages);
      snapshot.advance();
      snapshot.announced = snapshot.received + snapshot.remaining + HASH;
      return snapshot;
    } catch (StatusRuntimeException e) {
      throw channels.failure(OPERATION, url, e, ErrorCode.UNREACHABLE);
    } finally {
      if (snapshot.announced == 0) {
        snapshot.close();
      }
    }
  }

  @Override
  public InputStream stream() {
    return this;
  }

  @Override
  public OptionalLong bytes() {
    return OptionalLong.of(announced);
  }

  @Override
  public boolean memberAnswers(Duration time) {
    return client.reaction(time) == Reaction.ANSWER;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    if (length == 0) {
      return 0;
    }
    requireOpen();
    while (!whole && current.remaining() == 0) {
      advanceOrFail();
    }
    int count = Math.min(length, current.remaining());
    current.get(target, offset, count);
    return whole ? -1 : count;
  }

  /** Returns how much can be read without waiting. */
  @Override
  public int available() {
    return current.remaining();
  }

  private void requireOpen() throws IOException {
    if (closed) {
      throw new IOException(url + ": the snapshot is closed");
    }
  }

  private void advanceOrFail() throws IOException {
    try {
      advance();
    } catch (E2dException e) {
      close();
      throw Thread.currentThread().isInterrupted()
          ? (IOException) new InterruptedIOException(e.getMessage()).initCause(e)
          : new IOException(e.getMessage(), e);
    }
  }

  /** Reads the next message, or records that the snapshot is complete. */
  private void advance() throws E2dException {
    Optional<SnapshotResponse> message = next();
    if (message.isPresent()) {
      current = message.get().getBlob().asReadOnlyByteBuffer();
      remaining = message.get().getRemainingBytes();
      received += current.remaining();
      return;
    }
    if (remaining != 0 || received < announced || received == 0) {
      throw new E2dException(
          ErrorCode.FAILED,
          OPERATION,
          url,
          url + ": the snapshot ended after " + received + " of " + announced + " bytes");
    }
    whole = true;
  }

  private Optional<SnapshotResponse> next() throws E2dException {
    try {
      return messages.next(silence);
    } catch (StatusRuntimeException e) {
      Status failure = received == 0 ? client.explained(e.getStatus()) : e.getStatus();
      throw channels.failure(OPERATION, url, failure.asRuntimeException(), ErrorCode.UNREACHABLE);
    }
  }

  /** Closes the connection, which makes the member stop sending. */
  @Override
  public void close() {
    closed = true;
    channels.endSnapshot(client);
  }
}
