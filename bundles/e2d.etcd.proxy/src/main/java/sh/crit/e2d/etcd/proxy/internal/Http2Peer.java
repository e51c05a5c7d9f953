package sh.crit.e2d.etcd.proxy.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Function;

/**
 * One end of a relayed connection: Netty's codec of HTTP/2 frames on the streams of a socket. One
 * thread reads, and any thread may send. Sending blocks while the peer does not read, so that no
 * frames pile up in memory.
 */
final class Http2Peer {
  private static final int FIRST_BUFFER = 1024;
  private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

  private final InputStream in;
  private final OutputStream out;
  private final DefaultHttp2FrameWriter writer = new DefaultHttp2FrameWriter();

  /**
   * A channel that collects the encoded bytes for the socket, because the codec can only write to a
   * channel.
   */
  private final EmbeddedChannel encoded = new EmbeddedChannel(new ChannelInboundHandlerAdapter());

  private final ChannelHandlerContext context = encoded.pipeline().firstContext();

  Http2Peer(InputStream in, OutputStream out) throws Http2Exception {
    this.in = in;
    this.out = out;
    encoded.config().setAllocator(HEAP);
    // Disable HPACK's dynamic table, so that a peer accepts the headers whatever its settings are.
    writer.headersConfiguration().maxHeaderTableSize(0);
  }

  /**
   * Passes each received frame to the listener, until the connection closes.
   *
   * @param headerBytes the maximum size of a call's headers
   */
  void read(Http2FrameListener listener, int headerBytes) throws IOException, Http2Exception {
    ByteBuf buffer = HEAP.heapBuffer(FIRST_BUFFER);
    try (var reader =
        new DefaultHttp2FrameReader(new DefaultHttp2HeadersDecoder(false, headerBytes))) {
      while (buffer.writeBytes(in, buffer.writableBytes()) >= 0) {
        reader.readFrame(context, buffer, listener);
        buffer.discardReadBytes().ensureWritable(1);
      }
    } finally {
      buffer.release();
    }
  }

  void headers(int stream, Http2Headers headers, boolean end) throws Http2Exception {
    send(done -> writer.writeHeaders(context, stream, headers, 0, end, done));
  }

  /** Sends a DATA frame. The caller still owns the buffer afterwards. */
  void data(int stream, ByteBuf data, int padding, boolean end) throws Http2Exception {
    send(done -> writer.writeData(context, stream, data.retain(), padding, end, done));
  }

  void reset(int stream, long error) throws Http2Exception {
    send(done -> writer.writeRstStream(context, stream, error, done));
  }

  void widenWindow(int stream, int bytes) throws Http2Exception {
    send(done -> writer.writeWindowUpdate(context, stream, bytes, done));
  }

  private synchronized void send(Function<ChannelPromise, ChannelFuture> frame)
      throws Http2Exception {
    ChannelFuture written = frame.apply(context.newPromise());
    encoded.flush();
    try {
      if (!written.isSuccess()) {
        throw new IOException("a frame cannot be encoded", written.cause());
      }
      ByteBuf whole = Unpooled.copiedBuffer(encoded.outboundMessages().toArray(new ByteBuf[0]));
      whole.readBytes(out, whole.readableBytes());
      out.flush();
    } catch (IOException e) {
      throw new Http2Exception(Http2Error.INTERNAL_ERROR, e.getMessage(), e);
    } finally {
      encoded.releaseOutbound();
    }
  }

  /**
   * Forwards the frames that it receives to a peer, except priority frames and those of unknown
   * types.
   */
  static class Forwarder extends Http2FrameAdapter {
    private final Http2Peer to;

    Forwarder(Http2Peer to) {
      this.to = to;
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx, int stream, Http2Headers headers, int padding, boolean end)
        throws Http2Exception {
      to.headers(stream, headers, end);
    }

    @Override
    public final void onHeadersRead(
        ChannelHandlerContext ctx,
        int stream,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean end)
        throws Http2Exception {
      onHeadersRead(ctx, stream, headers, padding, end);
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean end)
        throws Http2Exception {
      to.data(stream, data, padding, end);
      return 0;
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int stream, long error)
        throws Http2Exception {
      to.reset(stream, error);
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext ctx, int stream, int bytes)
        throws Http2Exception {
      to.widenWindow(stream, bytes);
    }

    /**
     * Forwards the settings, except the frame size and the header table size, because the proxy's
     * frame readers expect the default sizes.
     */
    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
        throws Http2Exception {
      settings.remove(Http2CodecUtil.SETTINGS_MAX_FRAME_SIZE);
      settings.remove(Http2CodecUtil.SETTINGS_HEADER_TABLE_SIZE);
      to.send(done -> to.writer.writeSettings(to.context, settings, done));
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext ctx) throws Http2Exception {
      to.send(done -> to.writer.writeSettingsAck(to.context, done));
    }

    @Override
    public void onPingRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
      to.send(done -> to.writer.writePing(to.context, false, data, done));
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
      to.send(done -> to.writer.writePing(to.context, true, data, done));
    }

    @Override
    public void onGoAwayRead(ChannelHandlerContext ctx, int lastStream, long error, ByteBuf reason)
        throws Http2Exception {
      to.send(done -> to.writer.writeGoAway(to.context, lastStream, error, reason.retain(), done));
    }
  }
}
