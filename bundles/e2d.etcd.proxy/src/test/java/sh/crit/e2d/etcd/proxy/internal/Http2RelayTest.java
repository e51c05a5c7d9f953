package sh.crit.e2d.etcd.proxy.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The relay between streams in memory, for what real clients do not show. */
class Http2RelayTest {
  private static final String TRANSACTION = "/etcdserverpb.KV/Txn";
  private static final int FRAME = 1 << 14;

  private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
  private final ByteArrayOutputStream toEtcd = new ByteArrayOutputStream();
  private final ByteArrayOutputStream toClient = new ByteArrayOutputStream();
  private Http2Peer sender;

  @BeforeEach
  void create() throws Exception {
    sender = writing(sent);
  }

  private static Http2Peer writing(OutputStream out) throws Http2Exception {
    return new Http2Peer(InputStream.nullInputStream(), out);
  }

  private void relayRequests() throws Exception {
    Http2Peer client = new Http2Peer(new ByteArrayInputStream(sent.toByteArray()), toClient);
    Http2Relay relay = new Http2Relay(client, writing(toEtcd), agent -> false, () -> true);
    relay.answers();
    relay.requests();
  }

  private static Http2Headers call(String path) {
    return new DefaultHttp2Headers(false).path(path);
  }

  private static List<String> frames(ByteArrayOutputStream bytes) throws Exception {
    List<String> seen = new ArrayList<>();
    Http2FrameListener listener =
        new Http2FrameAdapter() {
          @Override
          public int onDataRead(
              ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean end) {
            seen.add("data " + (data.readableBytes() + padding));
            return 0;
          }

          @Override
          public void onRstStreamRead(ChannelHandlerContext ctx, int stream, long error) {
            seen.add("reset");
          }

          @Override
          public void onWindowUpdateRead(ChannelHandlerContext ctx, int stream, int more) {
            seen.add("window " + more);
          }
        };
    new Http2Peer(new ByteArrayInputStream(bytes.toByteArray()), OutputStream.nullOutputStream())
        .read(listener, FRAME);
    return seen;
  }

  @Test
  void readsNoMoreOfAnAnswerThanTheClientTakes() throws Exception {
    sender.data(1, Unpooled.wrappedBuffer(new byte[100 * FRAME]), 0, true);
    ByteArrayInputStream answer = new ByteArrayInputStream(sent.toByteArray());
    ByteArrayOutputStream taken =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int from, int length) {
            int inRelay = sent.size() - answer.available() - size();
            assertTrue(inRelay < 2 * FRAME, inRelay + " bytes are held");
            super.write(bytes, from, length);
          }
        };

    new Http2Relay(writing(taken), new Http2Peer(answer, toEtcd), agent -> false, () -> true)
        .answers();

    assertEquals(sent.size(), taken.size());
  }

  @Test
  void aClientGetsBackTheWindowOfATransactionThatItCancels() throws Exception {
    sender.headers(1, call(TRANSACTION), false);
    sender.data(1, Unpooled.wrappedBuffer(new byte[100]), 7, false);
    sender.reset(1, Http2Error.CANCEL.code());

    relayRequests();

    assertEquals(List.of("reset"), frames(toEtcd));
    assertEquals(List.of("window 107"), frames(toClient));
  }

  @Test
  void aLargeTransactionIsCancelledBeforeEtcdGetsAnyOfIt() throws Exception {
    sender.headers(1, call(TRANSACTION), false);
    sender.data(1, Unpooled.wrappedBuffer(new byte[2 * FRAME + 10]), 7, true);

    relayRequests();

    assertEquals(List.of("reset", "data 17"), frames(toEtcd));
    assertEquals(List.of("window " + 2 * FRAME), frames(toClient));
  }

  @Test
  void twoPathsEndTheConnection() throws Exception {
    sender.headers(1, call(AllowedCalls.RANGE).add(":path", TRANSACTION), false);

    assertThrows(Http2Exception.class, this::relayRequests);
    assertEquals(0, toEtcd.size());
  }

  @Test
  void hugeHeadersEndTheConnection() throws Exception {
    sender.headers(1, call(AllowedCalls.RANGE).add("token", "x".repeat(2 * FRAME)), false);

    assertThrows(Http2Exception.class, this::relayRequests);
    assertEquals(0, toEtcd.size());
  }
}
