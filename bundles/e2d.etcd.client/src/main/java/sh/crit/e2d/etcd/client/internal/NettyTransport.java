package sh.crit.e2d.etcd.client.internal;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.transport.MemberChannels;

/** The threads, the buffers and the settings that all connections to members share. */
final class NettyTransport {
  private static final Logger LOGGER = LoggerFactory.getLogger(NettyTransport.class);

  /** The flow-control window: how many bytes a member may send ahead of the reader. */
  static final int WINDOW = 1 << 20;

  /**
   * A single buffer pool that grows in steps of 1 MiB. Netty's default is two larger pools per CPU.
   */
  private static final ByteBufAllocator BUFFERS =
      new PooledByteBufAllocator(true, 1, 1, 8192, 7, 0, 0, false);

  /**
   * Idle connections are closed after this time, because firewalls drop those that are idle for
   * long.
   */
  private static final long IDLE_SECONDS = 60;

  /** gRPC treats an idle timeout of 30 days as unlimited. */
  private static final long NEVER_IDLE_SECONDS = TimeUnit.DAYS.toSeconds(30);

  private static final long RESET_SECONDS = 1;

  private final EventLoopGroup loop = MemberChannels.eventLoop("e2d-etcd-client");

  /**
   * A separate event loop for snapshots and large responses, which keep a thread busy. On a shared
   * loop of a slow machine, other calls would miss their deadlines, and a healthy member would seem
   * to hang.
   */
  private final EventLoopGroup bulkLoop = MemberChannels.eventLoop("e2d-etcd-bulk");

  /** What a connection is for. */
  enum Use {
    CALLS,
    /** Calls on a connection that stays open even while it is idle. */
    LASTING_CALLS,
    SNAPSHOT
  }

  /**
   * Prepares a gRPC channel that never retries a call. The channel's callbacks must not block.
   *
   * @param sockets receives each socket that the channel opens
   * @throws IOException if the host name cannot be resolved
   * @throws E2dException if the PEM files cannot be used
   */
  NettyChannelBuilder channel(
      Endpoint to, PemFiles pem, Deadline deadline, Use use, Consumer<NioSocketChannel> sockets)
      throws IOException, E2dException {
    InetAddress[] addresses = MemberSockets.lookUp(to.target().host(), deadline);
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(target(to, addresses))
            .eventLoopGroup(use == Use.SNAPSHOT ? bulkLoop : loop)
            .channelFactory(() -> {
              NioSocketChannel socket = new NioSocketChannel();
              sockets.accept(socket);
              return socket;
            })
            .withOption(ChannelOption.ALLOCATOR, BUFFERS)
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                MemberSockets.connectMillis(deadline, addresses.length))
            // Discard unsent data on close, or an abandoned request could still arrive when a
            // network partition heals.
            .withOption(ChannelOption.SO_LINGER, 0)
            // Use a fixed window, or gRPC would send a ping with each message to measure the
            // bandwidth.
            .flowControlWindow(WINDOW)
            .idleTimeout(
                use == Use.LASTING_CALLS ? NEVER_IDLE_SECONDS : IDLE_SECONDS, TimeUnit.SECONDS)
            .directExecutor()
            .disableRetry();
    return to.tls() ? builder.sslContext(tls(pem)) : builder.usePlaintext();
  }

  /** Returns the target URI for a member and its addresses, in the format of jetcd's resolver. */
  private static String target(Endpoint to, InetAddress[] addresses) throws IOException {
    String path =
        Arrays.stream(addresses)
            .map(address -> new HostPort(address.getHostAddress(), to.target().port()).toString())
            .collect(Collectors.joining(",", "/", ""));
    try {
      return new URI("ip", to.name().toString(), path, null, null).toString();
    } catch (URISyntaxException e) {
      throw new IOException("cannot resolve " + to.name(), e);
    }
  }

  /**
   * Opens a connection whose HTTP/2 frames go to a handler. Throws the same as {@link #channel}.
   */
  NioSocketChannel frames(
      Endpoint to, PemFiles pem, Deadline deadline, Http2ChannelDuplexHandler handler)
      throws IOException, E2dException {
    Optional<SslContext> tls = to.tls() ? Optional.of(tls(pem)) : Optional.empty();
    NioSocketChannel socket = new NioSocketChannel(MemberSockets.connect(to.target(), deadline));
    socket.config().setAllocator(BUFFERS);
    tls.ifPresent(context ->
        socket.pipeline().addLast(context.newHandler(BUFFERS, to.name().host(), to.name().port())));
    Http2Settings settings = Http2Settings.defaultSettings().initialWindowSize(WINDOW);
    socket
        .pipeline()
        .addLast(
            Http2FrameCodecBuilder.forClient().initialSettings(settings).build(),
            new ReadPacer(),
            handler);
    ChannelFuture registration = bulkLoop.register(socket).awaitUninterruptibly();
    if (!registration.isSuccess()) {
      throw new IOException("the connection ended", registration.cause());
    }
    return socket;
  }

  private static SslContext tls(PemFiles files) throws E2dException {
    try {
      return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
          .endpointIdentificationAlgorithm("HTTPS")
          .trustManager(files.trust())
          .keyManager(files.identity())
          .build();
    } catch (SSLException e) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "etcd.connect",
          files.cert(),
          "TLS cannot use these files: " + e.getMessage(),
          e);
    }
  }

  /**
   * Closes a socket immediately. HTTP/2 and TLS would first wait until their closing messages are
   * sent.
   */
  static void reset(NioSocketChannel socket) {
    if (!socket.isRegistered() && socket.isOpen()) {
      // The socket is not registered yet, so it has sent nothing. Leave it for gRPC to close.
      return;
    }
    try {
      ChannelHandlerContext first = socket.pipeline().firstContext();
      if (first != null && socket.isOpen()) {
        first.close().awaitUninterruptibly(RESET_SECONDS, TimeUnit.SECONDS);
      }
      // Wait for the next iteration of the event loop, because Java closes the operating system's
      // socket only then. The task is scheduled from within the loop, because only that guarantees
      // that it runs after the socket is closed.
      EventLoop loop = socket.eventLoop();
      Promise<Void> turned = loop.newPromise();
      loop.execute(() -> {
        var _ = loop.schedule(() -> turned.trySuccess(null), 0, TimeUnit.SECONDS);
      });
      turned.awaitUninterruptibly(RESET_SECONDS, TimeUnit.SECONDS);
    } catch (RejectedExecutionException e) {
      LOGGER.debug("the connection has ended with the event loop", e);
    }
  }

  boolean hasEnded() {
    return loop.isShuttingDown() || bulkLoop.isShuttingDown();
  }

  /** Stops the threads and closes all their connections; returns whether they stopped in time. */
  boolean end() {
    boolean ended = MemberChannels.end(loop);
    return MemberChannels.end(bulkLoop) && ended;
  }
}
