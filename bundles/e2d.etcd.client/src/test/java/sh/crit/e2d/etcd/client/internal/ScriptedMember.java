package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.SnapshotResponse;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2PingFrame;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A fake member that answers one call as scripted, over Netty's HTTP/2, and ends it in ways that a
 * real etcd cannot be made to.
 */
final class ScriptedMember implements AutoCloseable {
  private static final int PING_MILLIS = 20;

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Channel listener;
  private volatile boolean pingAnswered;

  /**
   * Starts it.
   *
   * @param accepted its actions when a connection is accepted
   * @param called its answer to a call
   */
  ScriptedMember(Consumer<Answer> accepted, Consumer<Answer> called) {
    ChannelInitializer<Channel> connection =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            channel
                .pipeline()
                .addLast(Http2FrameCodecBuilder.forServer().build(), new Actor(accepted, called));
          }
        };
    listener =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(connection)
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .syncUninterruptibly()
            .channel();
  }

  boolean wasPingAnswered() {
    return pingAnswered;
  }

  String url() {
    return "http://127.0.0.1:" + ((InetSocketAddress) listener.localAddress()).getPort();
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private final class Actor extends ChannelInboundHandlerAdapter {
    private final Consumer<Answer> accepted;
    private final Consumer<Answer> called;

    Actor(Consumer<Answer> accepted, Consumer<Answer> called) {
      this.accepted = accepted;
      this.called = called;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      accepted.accept(new Answer(context, null));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
      if (frame instanceof Http2HeadersFrame headers) {
        called.accept(new Answer(context, headers.stream()));
      } else if (frame instanceof Http2PingFrame ping && ping.ack()) {
        pingAnswered = true;
      }
      ReferenceCountUtil.release(frame);
    }

    /** Later frames of a call that it refused are ignored. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }

  /** The actions, in order. */
  record Answer(ChannelHandlerContext context, Http2FrameStream stream) {
    /** A failure to send shows on the other side. */
    private void send(Object frame) {
      var _ = context.writeAndFlush(frame);
    }

    Answer head() {
      DefaultHttp2Headers headers = new DefaultHttp2Headers();
      headers.status("200").add("content-type", "application/grpc");
      send(new DefaultHttp2HeadersFrame(headers).stream(stream));
      return this;
    }

    Answer message(int bytes, long remaining) {
      return part(bytes, remaining, Integer.MAX_VALUE);
    }

    /** Sends only the first bytes of a message. */
    Answer part(int bytes, long remaining, int sent) {
      byte[] message =
          SnapshotResponse.newBuilder()
              .setBlob(ByteString.copyFrom(new byte[bytes]))
              .setRemainingBytes(remaining)
              .build()
              .toByteArray();
      ByteBuf content = Unpooled.buffer().writeByte(0).writeInt(message.length).writeBytes(message);
      ByteBuf cut = content.slice(0, Math.min(sent, content.readableBytes()));
      send(new DefaultHttp2DataFrame(cut).stream(stream));
      return this;
    }

    Answer status(int code) {
      DefaultHttp2Headers trailers = new DefaultHttp2Headers();
      trailers.add("grpc-status", String.valueOf(code));
      send(new DefaultHttp2HeadersFrame(trailers, true).stream(stream));
      return this;
    }

    void refuse(String words) {
      Http2Headers trailers =
          new DefaultHttp2Headers().add("grpc-status", "14").add("grpc-message", words);
      send(new DefaultHttp2HeadersFrame(trailers, true).stream(stream));
    }

    void endWithoutStatus() {
      send(new DefaultHttp2DataFrame(true).stream(stream));
    }

    void speakHttp1() {
      var _ =
          context
              .pipeline()
              .firstContext()
              .writeAndFlush(Unpooled.copiedBuffer("HTTP/1.1 400 Bad Request\r\n\r\n", UTF_8));
      hangUp();
    }

    void reset(Http2Error error) {
      send(new DefaultHttp2ResetFrame(error).stream(stream));
    }

    /** Refuses further calls. */
    Answer goAway() {
      send(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
      return this;
    }

    void ping() {
      send(new DefaultHttp2PingFrame(1));
    }

    /** Answers pings, but sends no data. */
    void pingForEver() {
      Future<?> _ =
          context.executor().scheduleAtFixedRate(this::ping, 0, PING_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Sends something other than HTTP/2. */
    void hangUp() {
      var _ = context.pipeline().firstContext().close();
    }

    /** Resets the connection, as a machine does that no longer knows it. */
    void tear() {
      context.channel().config().setOption(ChannelOption.SO_LINGER, 0);
      hangUp();
    }
  }
}
