package sh.crit.e2d.etcd.internal.client;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;

/**
 * The answer of a member to a gRPC call, as a stream of gRPC messages, each with its header of five
 * bytes. The connection serves one call at a time. One thread may ask while another reads.
 *
 * <p>It implements only the part of HTTP/2 that this needs. gRPC's own client passes each byte of a
 * database between several threads and buffers, which costs more than hashing and writing it.
 */
final class CallStream extends InputStream {
  /** The flow-control window: how much the member may send before more is read. */
  static final int WINDOW = 1 << 20;

  private static final int BUFFER = 128 << 10;

  /** The length of the header of a gRPC message. */
  static final int MESSAGE_HEAD = 5;

  /** The longest frame that every server takes. It is also less than each one's window. */
  private static final int LONGEST_SENT = 16 << 10;

  private static final Status NO_STATUS =
      Status.UNAVAILABLE.withDescription("the member ended without a status");
  private static final int LONGEST = 1 << 20;
  private static final String STRANGE = "the server does not speak HTTP/2 like etcd";

  private final DataInputStream in;
  private final OutputStream out;
  private final Endpoint to;
  private final long silence;
  private final DefaultHttp2HeadersDecoder headers = new DefaultHttp2HeadersDecoder();
  private int left;
  private int unacknowledged;
  private boolean last;
  private Status status = NO_STATUS;
  private volatile int call = 1;
  private volatile boolean leaving;
  private volatile boolean heard;

  /**
   * Sends a call without arguments; returns before any answer.
   *
   * @param path the method, such as {@code /etcdserverpb.Maintenance/Snapshot}
   * @param token of a user of etcd's authentication; empty for none
   * @param silence how long to wait for data of the answer, whatever other frames arrive
   */
  CallStream(
      InputStream in, OutputStream out, Endpoint to, String path, String token, Duration silence)
      throws IOException {
    this(in, out, to, BUFFER, silence);
    ask(path, token, new byte[0]);
  }

  /** Begins the connection; calls follow by {@link #ask}. */
  CallStream(InputStream in, OutputStream out, Endpoint to, int buffer, Duration silence)
      throws IOException {
    this.in = new DataInputStream(new BufferedInputStream(in, buffer));
    this.to = to;
    this.out = out;
    this.silence = silence.toNanos();
    ByteBuf request = Unpooled.buffer();
    request.writeBytes(Http2CodecUtil.connectionPrefaceBuf());
    frame(request, Http2FrameTypes.SETTINGS, 0, 0, Http2CodecUtil.SETTING_ENTRY_LENGTH);
    request.writeShort(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE).writeInt(WINDOW);
    frame(request, Http2FrameTypes.WINDOW_UPDATE, 0, 0, Integer.BYTES);
    request.writeInt(WINDOW - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    send(request);
  }

  /** Sends a call with one message, after the last answer was read to its end. */
  void ask(String path, String token, byte[] message) throws IOException {
    ByteBuf head = Unpooled.buffer();
    field(head, ":method", "POST");
    field(head, ":scheme", to.tls() ? "https" : "http");
    field(head, ":path", path);
    field(head, ":authority", to.name().toString());
    field(head, "te", "trailers");
    field(head, "content-type", "application/grpc");
    if (!token.isEmpty()) {
      field(head, "token", token);
    }
    int length = MESSAGE_HEAD + message.length;
    if (Math.max(head.readableBytes(), length) > LONGEST_SENT) {
      throw new IOException("the request has more than " + LONGEST_SENT + " bytes");
    }
    ByteBuf request = Unpooled.buffer();
    frame(request, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, call, head.readableBytes());
    request.writeBytes(head);
    frame(request, Http2FrameTypes.DATA, Http2Flags.END_STREAM, call, length);
    send(request.writeByte(0).writeInt(message.length).writeBytes(message));
  }

  /** A header as HPACK's literal without an index, which leaves no state on either side. */
  private static void field(ByteBuf head, String name, String value) {
    head.writeByte(0);
    literal(head, name);
    literal(head, value);
  }

  private static void literal(ByteBuf head, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    head.writeByte(Math.min(bytes.length, 127));
    for (int more = bytes.length - 127; more >= 0; more = more < 128 ? -1 : more >>> 7) {
      head.writeByte(more < 128 ? more : more | 128);
    }
    head.writeBytes(bytes);
  }

  /** Whether the member has ended the call itself, also with a failure. */
  boolean isAnswered() {
    return last;
  }

  /** Whether the member has announced that it takes no further calls. */
  boolean isLeft() {
    return leaving;
  }

  /** Goes on to the answer of the next call, which need not be asked yet. */
  void expectNext() {
    int answered = call;
    call = answered + 2;
    last = false;
    status = NO_STATUS;
  }

  private static void frame(ByteBuf to, byte type, int flags, int stream, int length) {
    to.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream);
  }

  private synchronized void send(ByteBuf frames) throws IOException {
    try {
      out.write(ByteBufUtil.getBytes(frames));
      out.flush();
    } catch (IOException e) {
      throw explained(e);
    }
  }

  private IOException explained(IOException failure) {
    return to.tls() && !heard ? Http2Connector.beforeFirstAnswer(failure) : failure;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  /**
   * Reads the answer.
   *
   * @return -1 at its regular end
   * @throws io.grpc.StatusRuntimeException if the member reported a failure
   */
  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    long begin = System.nanoTime();
    while (left == 0 && length > 0) {
      if (last) {
        if (status.isOk()) {
          return -1;
        }
        throw status.asRuntimeException();
      }
      // A member whose disk hangs still answers pings, and so keeps its connections alive.
      if (System.nanoTime() - begin > silence) {
        throw new SocketTimeoutException("the member answers pings, but sends no data");
      }
      nextFrame();
    }
    int count = in.read(target, offset, Math.min(length, left));
    if (count < 0) {
      throw new EOFException("the connection ended within the answer");
    }
    left -= count;
    return count;
  }

  private void nextFrame() throws IOException {
    int first;
    try {
      first = in.readInt();
    } catch (IOException e) {
      throw explained(e);
    }
    heard = true;
    int length = first >>> 8;
    Http2Flags flags = new Http2Flags((short) in.readUnsignedByte());
    int stream = in.readInt() & Integer.MAX_VALUE;
    // gRPC servers send neither padding nor priorities.
    if (length > LONGEST || flags.paddingPresent() || flags.priorityPresent()) {
      throw new IOException(STRANGE);
    }
    switch ((byte) first) {
      case Http2FrameTypes.DATA -> data(length);
      case Http2FrameTypes.HEADERS -> answerHead(length, flags);
      case Http2FrameTypes.RST_STREAM -> reset(stream, in.readInt());
      case Http2FrameTypes.SETTINGS -> answer(Http2FrameTypes.SETTINGS, length, 0, flags);
      case Http2FrameTypes.PING -> answer(Http2FrameTypes.PING, length, length, flags);
      case Http2FrameTypes.GO_AWAY -> leave(length);
      default -> in.skipNBytes(length);
    }
    if (stream == call && flags.endOfStream()) {
      last = true;
    }
  }

  /** A server may reset a call that it has answered. */
  private void reset(int stream, int code) {
    if (stream >= call) {
      throw Status.UNAVAILABLE
          .withDescription("the member reset the call, code " + code)
          .asRuntimeException();
    }
  }

  private void data(int length) throws IOException {
    left = length;
    unacknowledged += length;
    if (unacknowledged >= WINDOW / 2) {
      ByteBuf more = Unpooled.buffer();
      for (int stream : new int[] {0, call}) {
        frame(more, Http2FrameTypes.WINDOW_UPDATE, 0, stream, Integer.BYTES);
        more.writeInt(unacknowledged);
      }
      send(more);
      unacknowledged = 0;
    }
  }

  /**
   * Handles the headers or trailers of the answer. The trailers have the status; after an immediate
   * failure the headers have it.
   */
  private void answerHead(int length, Http2Flags flags) throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    block.write(in.readNBytes(length));
    Http2Flags latest = flags;
    while (!latest.endOfHeaders()) {
      int next = in.readInt() >>> 8;
      latest = new Http2Flags((short) in.readUnsignedByte());
      in.skipNBytes(Integer.BYTES);
      block.write(in.readNBytes(next));
    }
    try {
      status(headers.decodeHeaders(call, Unpooled.wrappedBuffer(block.toByteArray())));
    } catch (Http2Exception | IllegalArgumentException e) {
      throw new IOException(STRANGE + ": " + e.getMessage(), e);
    }
  }

  /** Decodes the status message: percent-encoded, but a plus sign stands for itself. */
  private void status(Http2Headers fields) {
    CharSequence code = fields.get("grpc-status");
    CharSequence http = fields.status();
    if (code != null) {
      String message = fields.get("grpc-message", "").toString().replace("+", "%2B");
      status =
          Status.fromCodeValue(Integer.parseInt(code.toString()))
              .withDescription(URLDecoder.decode(message, StandardCharsets.UTF_8));
    } else if (http != null && !"200".contentEquals(http)) {
      throw Status.UNAVAILABLE.withDescription("HTTP status " + http).asRuntimeException();
    }
  }

  private void answer(byte type, int length, int echoed, Http2Flags flags) throws IOException {
    byte[] content = in.readNBytes(length);
    if (!flags.ack() && echoed <= content.length) {
      ByteBuf reply = Unpooled.buffer();
      frame(reply, type, Http2Flags.ACK, 0, echoed);
      send(reply.writeBytes(content, 0, echoed));
    }
  }

  /**
   * Handles GOAWAY: a member that shuts down announces it, and finishes the calls that it has
   * accepted.
   */
  private void leave(int length) throws IOException {
    int taken = in.readInt() & Integer.MAX_VALUE;
    in.skipNBytes(length - Integer.BYTES);
    leaving = true;
    if (taken < call) {
      throw Status.UNAVAILABLE.withDescription("the member is shutting down").asRuntimeException();
    }
  }
}
