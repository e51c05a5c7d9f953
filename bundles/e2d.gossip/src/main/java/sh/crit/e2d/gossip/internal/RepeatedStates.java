package sh.crit.e2d.gossip.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;

/**
 * Encodes and decodes {@link GossipMessage}s, and caches recent node states with their encoded
 * bytes. An idle node's messages differ only in their sequence number, which comes first.
 * Thread-safe.
 */
final class RepeatedStates {
  private static final byte[] HEAD =
      ("{\"schema\":" + GossipMessage.SCHEMA + ",\"sequence\":").getBytes(StandardCharsets.UTF_8);

  /** The cache size: one state for each node of the largest cluster, plus a few outdated ones. */
  private static final int KEPT = 12;

  /** The largest state that is cached, in bytes, so that peers cannot use up this node's memory. */
  private static final int MAX = 16 << 10;

  /** The cached states, newest first. */
  private final Deque<Known> known = new ArrayDeque<>();

  /**
   * A node state with its encoded form.
   *
   * @param rest the bytes of the message after the sequence number
   */
  @SuppressWarnings("ArrayRecordComponent") // The records are never compared, so an array component
  // is harmless.
  private record Known(GossipMessage message, byte[] rest) {}

  /** Returns the same bytes as {@link GossipMessage#encode}. */
  byte[] encode(GossipMessage message) {
    Optional<Known> before = find(message);
    if (before.isEmpty()) {
      byte[] bytes = message.encode();
      keep(message, bytes, afterSequence(bytes, 0, bytes.length), bytes.length);
      return bytes;
    }
    byte[] number = Long.toString(message.sequence()).getBytes(StandardCharsets.UTF_8);
    byte[] rest = before.get().rest();
    return ByteBuffer.allocate(HEAD.length + number.length + rest.length)
        .put(HEAD)
        .put(number)
        .put(rest)
        .array();
  }

  /** Returns the same message as {@link GossipMessage#decode}. */
  GossipMessage decode(byte[] bytes, int offset, int length) throws IOException {
    int end = offset + length;
    int rest = afterSequence(bytes, offset, end);
    Optional<GossipMessage> same = rest < 0 ? Optional.empty() : find(bytes, rest, end);
    if (same.isEmpty()) {
      GossipMessage message = GossipMessage.decode(bytes, offset, length);
      keep(message, bytes, rest, end);
      return message;
    }
    int from = offset + HEAD.length;
    try {
      String number = new String(bytes, from, rest - from, StandardCharsets.UTF_8);
      return same.get().at(Long.parseLong(number));
    } catch (NumberFormatException e) {
      return GossipMessage.decode(bytes, offset, length);
    }
  }

  /**
   * Returns where the sequence number ends; -1 if the message does not begin with HEAD and a
   * number.
   */
  private static int afterSequence(byte[] bytes, int offset, int end) {
    int at = offset + HEAD.length;
    if (at > end || !Arrays.equals(HEAD, 0, HEAD.length, bytes, offset, at)) {
      return -1;
    }
    while (at < end && (bytes[at] == '-' || (bytes[at] >= '0' && bytes[at] <= '9'))) {
      at++;
    }
    return at < end && bytes[at] == ',' ? at : -1;
  }

  private synchronized void keep(GossipMessage message, byte[] bytes, int rest, int end) {
    if (rest >= 0 && end - rest <= MAX) {
      known.addFirst(new Known(message, Arrays.copyOfRange(bytes, rest, end)));
      if (known.size() > KEPT) {
        known.removeLast();
      }
    }
  }

  private synchronized Optional<Known> find(GossipMessage message) {
    return Optional.ofNullable(known.peekFirst())
        .filter(last -> last.message().at(message.sequence()).equals(message));
  }

  private synchronized Optional<GossipMessage> find(byte[] bytes, int from, int to) {
    for (Known each : known) {
      if (Arrays.equals(each.rest(), 0, each.rest().length, bytes, from, to)) {
        return Optional.of(each.message());
      }
    }
    return Optional.empty();
  }
}
