package sh.crit.e2d.transport;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * Builds gRPC channels to the members of a cluster. The callers are responsible for memory limits,
 * idle timeouts and retries.
 */
public final class MemberChannels {
  private static final int CONNECT_MILLIS = 3000;
  private static final long END_SECONDS = 2;

  private MemberChannels() {}

  /**
   * Creates an event loop with one daemon thread, which is enough for the channels to all members.
   * NioEventLoopGroup is deprecated in Netty 4.2, but its replacement does not exist in 4.1, which
   * applications that use e2db may depend on.
   */
  @SuppressWarnings("deprecation")
  public static EventLoopGroup eventLoop(String threadName) {
    return new NioEventLoopGroup(1, new DefaultThreadFactory(threadName, true));
  }

  /**
   * Returns a builder for a channel that never retries a call automatically, because a write must
   * not be sent twice.
   *
   * @param host a name or an address, IPv6 without brackets
   */
  public static NettyChannelBuilder builder(String host, int port, EventLoopGroup eventLoop) {
    NettyChannelBuilder builder =
        host.indexOf('_') < 0 ? NettyChannelBuilder.forAddress(host, port) : resolved(host, port);
    return builder
        .eventLoopGroup(eventLoop)
        .channelType(NioSocketChannel.class)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        // Ignore any proxy set in environment variables: cluster members are never behind it.
        .proxyDetector(address -> null)
        .disableServiceConfigLookUp()
        .disableRetry();
  }

  /**
   * Resolves the host name here, because gRPC refuses names with underscores, which container names
   * can have.
   */
  private static NettyChannelBuilder resolved(String host, int port) {
    InetAddress found = new InetSocketAddress(host, port).getAddress();
    String address = found == null ? "unknown.invalid" : found.getHostAddress();
    return NettyChannelBuilder.forAddress(address, port).overrideAuthority(host + ":" + port);
  }

  /**
   * Shuts down an event loop. Close its channels first, or pending calls would find a loop that
   * accepts no work, and log stack traces.
   *
   * @return whether the loop terminated in time
   */
  public static boolean end(EventLoopGroup eventLoop) {
    return eventLoop
        .shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(2 * END_SECONDS, TimeUnit.SECONDS);
  }
}
