package sh.crit.e2d.etcd.internal.client;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.etcd.EtcdContent;

/** A stream of a member's snapshot. It only reaches its regular end if the snapshot is complete. */
final class MemberSnapshot extends InputStream implements EtcdContent.Snapshot {
  private static final String OPERATION = "etcd.snapshot";
  private static final String METHOD =
      "/" + MaintenanceGrpc.getSnapshotMethod().getFullMethodName();

  /** etcd's hash follows the database and is not included in the number of remaining bytes. */
  private static final int HASH = 32;

  private final String url;
  private final ChannelPool channels;
  private final Socket connection;
  private final SnapshotMessages messages;
  private long announced;
  private long received;
  private boolean whole;
  private volatile boolean closed;

  private MemberSnapshot(
      String url, ChannelPool channels, Socket connection, SnapshotMessages messages) {
    this.url = url;
    this.channels = channels;
    this.connection = connection;
    this.messages = messages;
  }

  /**
   * Requests a snapshot; returns when its first bytes have arrived.
   *
   * @param silence how long to wait for data, now and later
   * @throws E2dException UNREACHABLE, or the failure that the member reported
   */
  static MemberSnapshot open(String url, ChannelPool channels, Duration silence)
      throws E2dException {
    String token = channels.logIn(url, silence);
    Socket connection = null;
    try {
      connection = channels.connect(url, silence);
      CallStream answer =
          new CallStream(
              connection.getInputStream(),
              connection.getOutputStream(),
              Endpoint.parse(url),
              METHOD,
              token,
              silence);
      MemberSnapshot snapshot =
          new MemberSnapshot(url, channels, connection, new SnapshotMessages(answer));
      snapshot.advance();
      snapshot.announced = snapshot.messages.available() + snapshot.messages.remaining() + HASH;
      connection = null;
      return snapshot;
    } catch (IOException e) {
      throw EtcdErrors.of(OPERATION, url, e);
    } finally {
      if (connection != null) {
        channels.release(connection);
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
    while (!whole && messages.available() == 0) {
      advanceOrFail();
    }
    return whole ? -1 : messages.take(target, offset, length);
  }

  /** Returns how much can be read without waiting. */
  @Override
  public int available() {
    return messages.available();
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
      // A partly read message cannot be started again.
      channels.release(connection);
      throw Thread.currentThread().isInterrupted()
          ? (IOException) new InterruptedIOException(e.getMessage()).initCause(e)
          : new IOException(e.getMessage(), e);
    }
  }

  /** Reads the next message, or notes the end. */
  private void advance() throws E2dException {
    if (next()) {
      received += messages.available();
      return;
    }
    if (messages.remaining() != 0 || received < announced || received == 0) {
      throw new E2dException(
          ErrorCode.FAILED,
          OPERATION,
          url,
          url + ": the snapshot ended after " + received + " of " + announced + " bytes");
    }
    whole = true;
  }

  private boolean next() throws E2dException {
    try {
      return messages.next();
    } catch (IOException e) {
      throw EtcdErrors.of(OPERATION, url, e);
    } catch (StatusRuntimeException e) {
      throw EtcdErrors.of(OPERATION, url, e, ErrorCode.UNREACHABLE);
    }
  }

  /** Closing tells the member to stop sending. */
  @Override
  public void close() {
    closed = true;
    channels.release(connection);
  }
}
