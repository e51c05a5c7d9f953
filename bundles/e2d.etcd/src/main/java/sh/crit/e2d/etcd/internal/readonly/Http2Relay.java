package sh.crit.e2d.etcd.internal.readonly;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * Passes the frames of one connection between a client and etcd, without the calls that write.
 * Client and etcd control the flow between themselves, so answers of any size need no memory here.
 *
 * <p>etcd gets headers and checked requests as they were understood here, never the client's bytes.
 * A refused call reaches it as one that was cancelled before its content, so both ends count the
 * same streams and bytes.
 */
final class Http2Relay {

  private static final int LARGEST_FRAME = 1 << 20;

  /** Half of the smallest window, so that transactions that are held back stop no other call. */
  private static final int MOST_HELD = 1 << 15;

  private static final int MOST_TRANSACTIONS = 1024;
  private static final String FAILED_PRECONDITION = "9";

  private final OutputStream toClient;
  private final OutputStream toEtcd;
  private final Predicate<String> node;
  private final Lock clientTurn = new ReentrantLock();
  private final CountDownLatch greeted = new CountDownLatch(1);
  private final Http2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);

  /** Calls whose content decides and whose end has not arrived, by stream. */
  private final Map<Integer, HeldCall> held = new HashMap<>();

  private record HeldCall(String path, List<Http2Frame> frames) {
    /** As the client counts them against its window. */
    int bytes() {
      return frames.stream().mapToInt(frame -> frame.payload.length).sum();
    }
  }

  /**
   * @param node whether the client may be another node, given the user agent of its call
   */
  Http2Relay(OutputStream toClient, OutputStream toEtcd, Predicate<String> node) {
    this.node = node;
    this.toClient = toClient;
    this.toEtcd = toEtcd;
  }

  /** Passes on what etcd sends, until the connection ends. */
  void answers(DataInputStream fromEtcd) throws IOException {
    try {
      while (true) {
        Http2Frame frame = Http2Frame.read(fromEtcd, Integer.MAX_VALUE);
        clientTurn.lock();
        try {
          frame.writeTo(toClient);
          while (frame.isContinued()) {
            frame = Http2Frame.read(fromEtcd, Integer.MAX_VALUE);
            frame.writeTo(toClient);
          }
        } finally {
          clientTurn.unlock();
        }
        greeted.countDown();
      }
    } finally {
      greeted.countDown();
    }
  }

  /** Passes on what the client sends after its preface, until the connection ends. */
  void requests(DataInputStream fromClient) throws IOException {
    while (true) {
      Http2Frame frame = Http2Frame.read(fromClient, LARGEST_FRAME);
      if (frame.type == Http2Frame.HEADERS) {
        begin(frame, headers(frame, fromClient));
      } else if (frame.type == Http2Frame.CONTINUATION) {
        throw new IOException("headers are continued that did not begin");
      } else if (frame.type == Http2Frame.DATA && held.containsKey(frame.stream)) {
        hold(frame);
      } else if (frame.type == Http2Frame.RESET && held.containsKey(frame.stream)) {
        cancel(frame.stream);
      } else {
        frame.writeTo(toEtcd);
      }
    }
  }

  private List<Map.Entry<String, String>> headers(Http2Frame first, DataInputStream fromClient)
      throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    block.writeBytes(first.content());
    for (Http2Frame frame = first; frame.isContinued(); block.writeBytes(frame.payload)) {
      frame = Http2Frame.read(fromClient, Http2Frame.USUAL_SIZE);
      if (frame.type != Http2Frame.CONTINUATION || block.size() > Http2Frame.USUAL_SIZE) {
        throw new IOException("the headers of a call do not end");
      }
    }
    try {
      List<Map.Entry<String, String>> headers = new ArrayList<>();
      for (var header :
          decoder.decodeHeaders(first.stream, Unpooled.wrappedBuffer(block.toByteArray()))) {
        headers.add(Map.entry(header.getKey().toString(), header.getValue().toString()));
      }
      return headers;
    } catch (Http2Exception e) {
      throw new IOException("the headers of a call cannot be read", e);
    }
  }

  private void begin(Http2Frame frame, List<Map.Entry<String, String>> headers) throws IOException {
    List<String> paths = values(headers, ":path");
    if (paths.size() != 1 || held.containsKey(frame.stream) || held.size() > MOST_TRANSACTIONS) {
      throw new IOException("these are not the headers of a call");
    }
    String path = paths.get(0);
    boolean checked = AllowedCalls.dependsOnContent(path) && !frame.has(Http2Frame.END_STREAM);
    if (checked) {
      held.put(frame.stream, new HeldCall(path, new ArrayList<>()));
    }
    String agent = String.join(" ", values(headers, "user-agent"));
    if (checked || AllowedCalls.allows(path, node.test(agent))) {
      Http2Frame.headers(frame.stream, frame.flags, headers).writeTo(toEtcd);
      return;
    }
    Http2Frame.headers(
            frame.stream,
            0,
            List.of(
                Map.entry(":method", "POST"),
                Map.entry(":scheme", "https"),
                Map.entry(":authority", "127.0.0.1"),
                Map.entry(":path", AllowedCalls.RANGE),
                Map.entry("content-type", "application/grpc"),
                Map.entry("te", "trailers")))
        .writeTo(toEtcd);
    refuse(frame.stream, values(headers, "content-type").toString().contains("grpc"));
  }

  private static List<String> values(List<Map.Entry<String, String>> headers, String name) {
    return headers.stream().filter(h -> h.getKey().equals(name)).map(Map.Entry::getValue).toList();
  }

  private void hold(Http2Frame frame) throws IOException {
    held.get(frame.stream).frames().add(frame);
    if (frame.has(Http2Frame.END_STREAM)) {
      release(frame.stream);
    } else if (held.values().stream().mapToInt(call -> call.bytes() + call.frames().size()).sum()
        > MOST_HELD) {
      refuse(frame.stream, true);
    }
  }

  /** etcd never gets more bytes than the client has counted, and the client gets the rest back. */
  private void release(int stream) throws IOException {
    HeldCall call = held.get(stream);
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    for (Http2Frame part : call.frames()) {
      sent.writeBytes(part.content());
    }
    Optional<byte[]> checked =
        AllowedCalls.checked(call.path(), sent.toByteArray()).filter(b -> b.length <= call.bytes());
    if (checked.isEmpty()) {
      refuse(stream, true);
      return;
    }
    held.remove(stream);
    byte[] body = checked.get();
    for (int from = 0; from < body.length; from += Http2Frame.USUAL_SIZE) {
      int to = Math.min(body.length, from + Http2Frame.USUAL_SIZE);
      int flags = to == body.length ? Http2Frame.END_STREAM : 0;
      new Http2Frame(Http2Frame.DATA, flags, stream, Arrays.copyOfRange(body, from, to))
          .writeTo(toEtcd);
    }
    if (body.length < call.bytes()) {
      tellClient(Http2Frame.widenWindow(call.bytes() - body.length));
    }
  }

  /** etcd drops what follows on the stream. It gets as many bytes as the client has counted. */
  private void cancel(int stream) throws IOException {
    Http2Frame.cancel(stream).writeTo(toEtcd);
    if (held.containsKey(stream)) {
      for (Http2Frame frame : held.remove(stream).frames()) {
        new Http2Frame(Http2Frame.DATA, 0, stream, new byte[frame.payload.length]).writeTo(toEtcd);
      }
    }
  }

  /** Answers first, because etcd may reset the stream when it is cancelled. */
  private void refuse(int stream, boolean grpc) throws IOException {
    Http2Frame answer =
        Http2Frame.headers(
            stream,
            Http2Frame.END_STREAM,
            List.of(
                Map.entry(":status", grpc ? "200" : "403"),
                Map.entry("content-type", "application/grpc"),
                Map.entry("grpc-status", FAILED_PRECONDITION),
                Map.entry("grpc-message", AllowedCalls.REFUSAL)));
    tellClient(answer);
    cancel(stream);
  }

  private void tellClient(Http2Frame frame) throws IOException {
    try {
      greeted.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    clientTurn.lock();
    try {
      frame.writeTo(toClient);
    } finally {
      clientTurn.unlock();
    }
  }
}
