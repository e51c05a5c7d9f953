package sh.crit.e2d.launcher.internal.client;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.Frame;
import sh.crit.e2d.commands.Request;
import sh.crit.e2d.commands.SocketStreams;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.spi.command.Call;

/** A connection to the running e2d process of a data directory. */
final class ControlConnection implements AutoCloseable {
  /** The time that a starting e2d process needs to open its socket on a busy machine. */
  private static final Duration OPENS = Duration.ofSeconds(10);

  private static final int LARGEST_FRAME = 64 * 1024 * 1024;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final NodeFiles files;
  private final SocketChannel channel;
  private final ChannelTimeout watch;
  private final DataInputStream in;
  private final DataOutputStream out;
  private boolean accepted;

  private ControlConnection(NodeFiles files, SocketChannel channel, ChannelTimeout watch) {
    this.files = files;
    this.channel = channel;
    this.watch = watch;
    this.in = SocketStreams.in(channel);
    this.out = new DataOutputStream(new BufferedOutputStream(SocketStreams.out(channel)));
  }

  /**
   * Like {@link #open}, but retries if the e2d process has just been started, because that process
   * starts etcd before it opens its socket.
   *
   * @throws E2dException as {@link #open}
   */
  static ControlConnection openWhenStarted(NodeFiles files, Duration timeout) throws E2dException {
    long begin = System.nanoTime();
    while (true) {
      try {
        return open(files, timeout);
      } catch (E2dException e) {
        boolean late = System.nanoTime() - begin > Math.min(timeout.toNanos(), OPENS.toNanos());
        if (late || !SocketDiagnosis.hasJustStarted(files)) {
          throw e;
        }
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  /**
   * Connects and starts the timeout for e2d to accept the request, which runs until {@link
   * #restartTimeout} is called.
   *
   * @throws E2dException NOT_RUNNING if there is no e2d process, UNREACHABLE if there is one that
   *     does not listen (yet)
   */
  static ControlConnection open(NodeFiles files, Duration timeout) throws E2dException {
    try {
      SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
      ControlConnection connection =
          new ControlConnection(files, channel, ChannelTimeout.over(channel, timeout));
      connection.connect();
      return connection;
    } catch (IOException e) {
      throw SocketDiagnosis.of(files, e);
    }
  }

  /**
   * Returns the path of the control socket. If the data directory's path is too long for a socket,
   * the socket is in a temporary directory of the node's user, who may not be the current user.
   */
  private Path socket() throws IOException {
    Path own = files.controlSocket();
    if (own.startsWith(files.home()) || Files.exists(own) || !Files.exists(files.home())) {
      return own;
    }
    UserPrincipal user = Files.getOwner(files.home());
    Path directory = own.getParent().resolveSibling("e2d-" + user.getName());
    return Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(user)
        ? directory.resolve(own.getFileName())
        : own;
  }

  private void connect() throws E2dException, IOException {
    try {
      channel.connect(UnixDomainSocketAddress.of(socket()));
    } catch (IOException e) {
      watch.end();
      channel.close();
      if (watch.expired()) {
        throw failed(e);
      }
      throw e;
    }
  }

  /**
   * Must be called for each part of the answer. Sets the timeout for the next part; zero means no
   * limit.
   */
  void restartTimeout(Duration timeout) {
    accepted = true;
    if (timeout.isZero()) {
      watch.end();
    } else {
      watch.allow(timeout);
    }
  }

  /** Converts an I/O failure of this connection to an error for the user. */
  E2dException failed(IOException e) throws E2dException {
    if (watch.expired()) {
      return SocketDiagnosis.unresponsive(files, accepted, e);
    }
    String message =
        e instanceof EOFException
            ? "e2d exited before it answered"
            : "the connection to e2d broke: " + e.getMessage();
    return new E2dException(
        ErrorCode.UNREACHABLE, "client.call", files.controlSocket().toString(), message, e);
  }

  void send(Request request) throws IOException {
    request.write(out);
    send(new Frame(Frame.LOGIN, LoginUser.name().getBytes(StandardCharsets.UTF_8)));
  }

  /** Sends a frame. May be called from any thread. */
  synchronized void send(Frame frame) throws IOException {
    frame.write(out);
    out.flush();
  }

  /** Applies the configuration change that a frame requests, and sends the result to the node. */
  void edit(Frame request, Call.Editor editor) throws IOException {
    try {
      editor.apply(request.words());
      send(Frame.edit(List.of()));
    } catch (E2dException e) {
      send(Frame.edit(List.of(e.code().name(), e.getMessage())));
    }
  }

  /** Blocks until a frame arrives. */
  Frame receive() throws IOException {
    return Frame.read(in, LARGEST_FRAME);
  }

  @Override
  public void close() throws IOException {
    watch.end();
    channel.close();
  }
}
