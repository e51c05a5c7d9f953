package sh.crit.e2d.etcd.client.internal;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2DataFrame;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Pauses between socket reads while small messages arrive at a high rate, so that each read gets
 * many of them. Waking the threads for a message costs more CPU time than decoding it.
 */
final class ReadPacer extends ChannelInboundHandlerAdapter {
  static final long PAUSE_MILLIS = 10;

  /** A stream is busy if its frames follow each other more closely than this. */
  private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * No pause is made if the sampled frames total this many bytes or more. A pause would limit the
   * throughput unless most of the flow-control window is free.
   */
  private static final int MAX_BYTES = NettyTransport.WINDOW / 4;

  /**
   * No pause is made if the average frame has this size or more, because such frames belong to
   * large responses that a caller is waiting for.
   */
  private static final int SMALL_BYTES = 8 << 10;

  /** The minimum number of frames over which the rate is measured. */
  private static final int SAMPLE = 16;

  private long since;
  private int frames;
  private int bytes;

  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    if (frame instanceof Http2DataFrame data) {
      frames++;
      bytes += data.initialFlowControlledBytes();
    }
    context.fireChannelRead(frame);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.fireChannelReadComplete();
    if (frames < SAMPLE) {
      return;
    }
    long now = context.executor().ticker().nanoTime();
    boolean busy = now - since < frames * BUSY_NANOS;
    if (busy && bytes < MAX_BYTES && bytes / frames < SMALL_BYTES) {
      ChannelConfig config = context.channel().config().setAutoRead(false);
      Future<?> _ =
          context
              .executor()
              .schedule(() -> config.setAutoRead(true), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
    since = now;
    frames = 0;
    bytes = 0;
  }
}
