package sh.crit.e2d.etcd.proxy.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Relays the frames of one connection between a client and etcd, and refuses calls that write. Flow
 * control runs end to end, so responses of any size are not buffered here. Pings are forwarded too,
 * so they show the client whether etcd is alive.
 *
 * <p>Headers and checked request bodies are re-encoded, so etcd never gets the client's own bytes
 * for them. A refused call reaches etcd as a call that was cancelled before its body, so that
 * client and etcd agree on the stream IDs.
 *
 * <p>A tiny {@code max-request-bytes} cannot replace this relay, because etcd itself has to write
 * when it starts.
 */
final class Http2Relay extends Http2Peer.Forwarder {

  /**
   * The maximum number of request bytes that are held back for checking. It is half of the smallest
   * flow-control window, so that held-back transactions block no other call.
   */
  private static final int MAX_HELD = 1 << 15;

  private static final int MAX_TRANSACTIONS = 1024;
  private static final int REQUEST_HEADER_BYTES = 1 << 13;
  private static final int ANSWER_HEADER_BYTES = 1 << 20;
  private static final String FAILED_PRECONDITION = "9";
  private static final String UNAVAILABLE = "14";

  private final Http2Peer client;
  private final Http2Peer etcd;
  private final Predicate<String> node;
  private final BooleanSupplier admitted;
  private volatile boolean carriesData;
  private final CountDownLatch greeted = new CountDownLatch(1);

  /** The calls that are held back until their whole body can be checked, keyed by stream ID. */
  private final Map<Integer, HeldCall> held = new HashMap<>();

  private static final class HeldCall {
    private final String path;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    /** The bytes that this call has used of the client's flow-control window, with padding. */
    private int counted;

    HeldCall(String path) {
      this.path = path;
    }
  }

  /**
   * @param node tests whether the client may be another e2d node, given a call's user agent
   * @param admitted whether clients may currently read data
   */
  Http2Relay(Http2Peer client, Http2Peer etcd, Predicate<String> node, BooleanSupplier admitted) {
    super(etcd);
    this.admitted = admitted;
    this.client = client;
    this.etcd = etcd;
    this.node = node;
  }

  /** Whether the client has requested data from etcd on this connection. */
  boolean carriesData() {
    return carriesData;
  }

  /** Forwards the frames from etcd to the client, until the connection closes. */
  void answers() throws IOException, Http2Exception {
    try {
      etcd.read(
          new Http2Peer.Forwarder(client) {
            @Override
            public int onDataRead(
                ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean end)
                throws Http2Exception {
              if (carriesData && !admitted.getAsBoolean()) {
                throw new Http2Exception(Http2Error.CANCEL, AllowedCalls.OUTDATED_USERS);
              }
              return super.onDataRead(ctx, stream, data, padding, end);
            }

            @Override
            public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
                throws Http2Exception {
              super.onSettingsRead(ctx, settings);
              greeted.countDown();
            }
          },
          ANSWER_HEADER_BYTES);
    } finally {
      greeted.countDown();
    }
  }

  /** Forwards the frames that follow the client's HTTP/2 preface, until the connection closes. */
  void requests() throws IOException, Http2Exception {
    client.read(this, REQUEST_HEADER_BYTES);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx, int stream, Http2Headers headers, int padding, boolean end)
      throws Http2Exception {
    if (headers.getAll(":path").size() != 1
        || held.containsKey(stream)
        || held.size() > MAX_TRANSACTIONS) {
      throw new Http2Exception(Http2Error.PROTOCOL_ERROR, "these are not the headers of a call");
    }
    String path = headers.path().toString();
    String agent = String.join(" ", headers.getAll("user-agent"));
    boolean checked = AllowedCalls.dependsOnContent(path) && !end;
    if (!checked && !AllowedCalls.allows(path, node.test(agent))) {
      refuseAtOnce(stream, headers, false);
      return;
    }
    if (AllowedCalls.returnsData(path)) {
      if (admitted.getAsBoolean()) {
        carriesData = true;
      } else if (path.equals(AllowedCalls.RANGE) && !end) {
        checked = true;
      } else {
        refuseAtOnce(stream, headers, true);
        return;
      }
    }
    if (checked) {
      held.put(stream, new HeldCall(path));
    }
    etcd.headers(stream, headers, end);
  }

  private void refuseAtOnce(int stream, Http2Headers headers, boolean forUsers)
      throws Http2Exception {
    Http2Headers harmless =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("https")
            .authority("127.0.0.1")
            .path(AllowedCalls.RANGE)
            .add("content-type", "application/grpc")
            .add("te", "trailers");
    etcd.headers(stream, harmless, false);
    refuse(stream, headers.getAll("content-type").toString().contains("grpc"), forUsers);
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean end)
      throws Http2Exception {
    HeldCall call = held.get(stream);
    if (call == null) {
      return super.onDataRead(ctx, stream, data, padding, end);
    }
    call.counted += data.readableBytes() + padding;
    call.body.writeBytes(ByteBufUtil.getBytes(data));
    if (end) {
      release(stream, call);
    } else if (held.values().stream().mapToInt(each -> each.counted).sum() >= MAX_HELD) {
      refuse(stream, call);
    }
    return 0;
  }

  @Override
  public void onRstStreamRead(ChannelHandlerContext ctx, int stream, long error)
      throws Http2Exception {
    etcd.reset(stream, error);
    forget(stream, 0);
  }

  /**
   * Checks a held call, and forwards or refuses it. The forwarded body is never larger than what
   * the call has used of the client's flow-control window.
   */
  private void release(int stream, HeldCall call) throws Http2Exception {
    Optional<byte[]> checked =
        AllowedCalls.checked(call.path, call.body.toByteArray())
            .filter(body -> body.length <= call.counted);
    if (checked.isPresent()) {
      etcd.data(stream, Unpooled.wrappedBuffer(checked.get()), 0, true);
      forget(stream, checked.get().length);
    } else {
      refuse(stream, call);
    }
  }

  private void refuse(int stream, HeldCall call) throws Http2Exception {
    refuse(stream, true, call.path.equals(AllowedCalls.RANGE));
  }

  /**
   * Refuses a call. The client gets its response first, because etcd may reset the stream once the
   * call is cancelled. etcd drops any further frames of the stream.
   *
   * @param forUsers whether the client should retry, because the standby refuses data only until it
   *     has the current users of its primary
   */
  private void refuse(int stream, boolean grpc, boolean forUsers) throws Http2Exception {
    Http2Headers answer =
        new DefaultHttp2Headers()
            .status(grpc ? "200" : "403")
            .add("content-type", "application/grpc")
            .add("grpc-status", forUsers ? UNAVAILABLE : FAILED_PRECONDITION)
            .add("grpc-message", forUsers ? AllowedCalls.OUTDATED_USERS : AllowedCalls.REFUSAL);
    greetedClient().headers(stream, answer, true);
    etcd.reset(stream, Http2Error.CANCEL.code());
    forget(stream, 0);
  }

  /**
   * Discards a held call, if any, and credits the client's flow-control window with the bytes that
   * were not forwarded to etcd.
   */
  private void forget(int stream, int passedOn) throws Http2Exception {
    HeldCall call = held.remove(stream);
    if (call != null && call.counted > passedOn) {
      greetedClient().widenWindow(Http2CodecUtil.CONNECTION_STREAM_ID, call.counted - passedOn);
    }
  }

  /**
   * Returns the client after waiting for etcd's settings, which must be the first frame it gets.
   */
  private Http2Peer greetedClient() throws Http2Exception {
    try {
      greeted.await();
      return client;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Http2Exception(Http2Error.INTERNAL_ERROR, "interrupted", e);
    }
  }
}
