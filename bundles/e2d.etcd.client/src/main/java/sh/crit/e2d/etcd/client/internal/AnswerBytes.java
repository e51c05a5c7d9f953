package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.util.ReferenceCountUtil;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * The responses to a gRPC call, as raw bytes from Netty's HTTP/2 codec. Each response begins with
 * gRPC's five-byte header. A failed read throws {@link io.grpc.StatusRuntimeException}. See {@link
 * StreamedCall}.
 */
final class AnswerBytes extends InputStream {
  private final NioSocketChannel socket;
  private final Frames frames;
  private Duration silence;
  private ByteBuffer current = ByteBuffer.allocate(0);
  private Iterator<Data> batch = Collections.emptyIterator();
  private int consumed;

  AnswerBytes(NioSocketChannel socket, Frames frames, Duration silence) {
    this.socket = socket;
    this.frames = frames;
    this.silence = silence;
  }

  void waitForEver() {
    silence = Duration.ofNanos(Long.MAX_VALUE);
  }

  @Override
  public int read() {
    return fill() ? current.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    if (length > 0 && !fill()) {
      return -1;
    }
    int count = Math.min(length, current.remaining());
    current.get(target, offset, count);
    return count;
  }

  /**
   * Advances to the next unread data. Extends the member's flow-control window only for bytes that
   * have been read.
   */
  private boolean fill() {
    while (!current.hasRemaining()) {
      if (!batch.hasNext()) {
        batch = frames.queue.take(silence).orElse(List.of()).iterator();
      }
      if (!batch.hasNext()) {
        return false;
      }
      Data next = batch.next();
      current = next.bytes();
      consumed += next.window();
      if (consumed >= NettyTransport.WINDOW / 4 && socket.isOpen()) {
        var _ =
            socket.writeAndFlush(new DefaultHttp2WindowUpdateFrame(consumed).stream(frames.stream));
        consumed = 0;
      }
    }
    return true;
  }

  @Override
  public void close() {
    NettyTransport.reset(socket);
  }

  /** The content of a frame, and how many bytes of the flow-control window it uses. */
  private record Data(ByteBuffer bytes, int window) {}

  /** Sends the request and receives the responses, on Netty's event loop. */
  static final class Frames extends Http2ChannelDuplexHandler {
    private final StreamQueue<List<Data>> queue = new StreamQueue<>();
    private final List<Data> received = new ArrayList<>();
    private final Http2Headers headers;
    private final byte[] request;
    private volatile Http2FrameStream stream;

    /**
     * Prepares a call with one request.
     *
     * @param token the etcd user's authentication token; empty for none
     */
    Frames(Endpoint to, MethodDescriptor<?, ?> method, String token, MessageLite request) {
      this.request = request.toByteArray();
      headers =
          new DefaultHttp2Headers()
              .method("POST")
              .scheme(to.tls() ? "https" : "http")
              .path("/" + method.getFullMethodName())
              .authority(to.name().toString())
              .add("te", "trailers")
              .add("content-type", "application/grpc");
      if (!token.isEmpty()) {
        headers.add("token", token);
      }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      stream = newStream();
      ByteBuf message = Unpooled.buffer().writeByte(0).writeInt(request.length).writeBytes(request);
      // A failure to send closes the connection, and that is reported to the reader.
      ChannelFuture unusedHead =
          context.write(new DefaultHttp2HeadersFrame(headers).stream(stream));
      var _ = context.writeAndFlush(new DefaultHttp2DataFrame(message, true).stream(stream));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
      try {
        if (frame instanceof Http2DataFrame data) {
          received.add(
              new Data(
                  ByteBuffer.wrap(ByteBufUtil.getBytes(data.content())),
                  data.initialFlowControlledBytes()));
          if (data.isEndStream()) {
            fail("the member closed the stream without a status");
          }
        } else if (frame instanceof Http2HeadersFrame head) {
          readStatus(head);
        } else if (frame instanceof Http2ResetFrame reset) {
          fail("the member reset the call, code " + reset.errorCode());
        }
      } finally {
        ReferenceCountUtil.release(frame);
      }
    }

    /** Wakes the reading thread once per socket read, instead of once per frame. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      handOver();
    }

    private void handOver() {
      if (!received.isEmpty()) {
        queue.add(List.copyOf(received));
        received.clear();
      }
    }

    private void end(Status status) {
      handOver();
      queue.end(status);
    }

    private void readStatus(Http2HeadersFrame frame) {
      Http2Headers fields = frame.headers();
      Integer code = fields.getInt("grpc-status");
      if (code != null) {
        // The text is percent-encoded, but a plus sign stands for itself.
        String text = fields.get("grpc-message", "").toString().replace("+", "%2B");
        end(Status.fromCodeValue(code).withDescription(URLDecoder.decode(text, UTF_8)));
      } else if (fields.status() != null && !"200".contentEquals(fields.status())) {
        fail("HTTP status " + fields.status());
      } else if (frame.isEndStream()) {
        fail("the member closed the stream without a status");
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      fail(EtcdErrors.ENDED);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      end(Status.UNAVAILABLE.withCause(cause));
    }

    private void fail(String reason) {
      end(Status.UNAVAILABLE.withDescription(reason));
    }
  }
}
