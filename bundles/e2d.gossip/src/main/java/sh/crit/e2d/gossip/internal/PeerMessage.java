package sh.crit.e2d.gossip.internal;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonNull;
import com.google.gson.JsonSerializer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Collectors;
import sh.crit.e2d.internal.gossip.Questions;

/**
 * A question from one node to another, or the reply. It uses the same connections as {@link
 * GossipMessage}, and is distinguished by its first byte.
 *
 * <p>Later versions only add fields; a reader ignores those that it does not know. In a binary
 * answer, the JSON fields are followed by a zero byte and the payload. Only a node that has
 * requested a binary answer receives this format.
 *
 * @param kind whether this is a question, or else which kind of reply
 * @param id the number that the asking node gave the question
 * @param heard for a question, the sequence number of the last gossip message that the asking node
 *     has received from the recipient. The question cannot be older than that message, so the
 *     recipient can bound its age
 * @param topic the subject of a question; otherwise empty
 * @param text the question, the answer, or why there is none
 * @param bytes the answer, if it is binary; otherwise empty
 */
record PeerMessage(Kind kind, long id, long heard, String topic, String text, ByteBuffer bytes) {
  private static final byte MARK = '?';

  /**
   * The size limit of an encoded message. JSON needs up to six bytes per character, for example for
   * a control character.
   */
  private static final int MAX_BYTES = 6 * Questions.MAX_BYTES + 1_024;

  private static final JsonSerializer<ByteBuffer> OMITTED =
      (bytes, type, context) -> JsonNull.INSTANCE;

  private static final Gson GSON =
      new GsonBuilder()
          .disableHtmlEscaping()
          .registerTypeHierarchyAdapter(ByteBuffer.class, OMITTED)
          .create();

  /** The constants' names are sent to other nodes, so they must not be renamed. */
  enum Kind {
    QUESTION,
    ANSWERED,
    REFUSED,
    UNKNOWN
  }

  /** Whether received bytes are a question or a reply and not a gossip message. */
  static boolean matches(byte[] bytes, int offset, int length) {
    return length > 0 && bytes[offset] == MARK;
  }

  /** Whether the text of a question or an answer is within the size limit. */
  static boolean fits(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length <= Questions.MAX_BYTES;
  }

  byte[] encode() {
    byte[] fields = ((char) MARK + GSON.toJson(this)).getBytes(StandardCharsets.UTF_8);
    if (!bytes.hasRemaining()) {
      return fields;
    }
    byte[] all = Arrays.copyOf(fields, fields.length + 1 + bytes.remaining());
    bytes.duplicate().get(all, fields.length + 1, bytes.remaining());
    return all;
  }

  /**
   * Reads a question or a reply. Characters that could forge a log line or control a terminal are
   * replaced; only answers keep their line breaks.
   *
   * @throws IOException with the problem in one line
   */
  static PeerMessage decode(byte[] bytes, int offset, int length) throws IOException {
    if (length > MAX_BYTES) {
      throw new IOException("a request or reply has " + length + " bytes, more than " + MAX_BYTES);
    }
    int end = offset + length;
    int separator = offset + 1;
    while (separator < end && bytes[separator] != 0) {
      separator++;
    }
    PeerMessage read;
    try {
      String json = new String(bytes, offset + 1, separator - offset - 1, StandardCharsets.UTF_8);
      read = GSON.fromJson(json, PeerMessage.class);
    } catch (RuntimeException | StackOverflowError e) {
      throw new IOException(
          "a request or reply cannot be read: " + GossipMessage.printable(e.toString()), e);
    }
    if (read == null || read.kind == null || read.topic == null || read.text == null) {
      throw new IOException("a request or reply is incomplete or of an unknown kind");
    }
    byte[] content = Arrays.copyOfRange(bytes, Math.min(separator + 1, end), end);
    return new PeerMessage(
        read.kind,
        read.id,
        read.heard,
        GossipMessage.printable(read.topic),
        read.printableText(),
        ByteBuffer.wrap(content));
  }

  private String printableText() {
    return kind == Kind.ANSWERED
        ? Arrays.stream(text.split("\n", -1))
            .map(GossipMessage::printable)
            .collect(Collectors.joining("\n"))
        : GossipMessage.printable(text);
  }
}
