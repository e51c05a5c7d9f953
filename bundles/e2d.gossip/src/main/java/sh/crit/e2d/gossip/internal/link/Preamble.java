package sh.crit.e2d.gossip.internal.link;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;

/**
 * The first bytes that a JGroups member sends on a connection that it opens: a cookie, its version,
 * and its length-prefixed address. They are read here before JGroups gets the connection, because
 * JGroups would block its only accepting thread while waiting for them.
 */
final class Preamble {
  private static final int COOKIE = 0x62656c61;
  private static final byte TLS_HANDSHAKE = 22;
  private static final byte TLS_MAJOR = 3;

  /** The number of bytes needed to distinguish a node with TLS from one without. */
  static final int OPENING = Integer.BYTES;

  private static final int FIXED = Integer.BYTES + 2 * Short.BYTES;

  /** A generous limit: an IPv6 address with length, scope and port has 23 bytes. */
  private static final int MAX_ADDRESS_BYTES = 64;

  private Preamble() {}

  /** Whether these are the first bytes of a member without TLS. */
  static boolean isGossip(byte[] opening) {
    return opening.length == OPENING && ByteBuffer.wrap(opening).getInt() == COOKIE;
  }

  /** Whether these are the first bytes of a TLS handshake. */
  static boolean isTls(byte[] opening) {
    return opening.length == OPENING && opening[0] == TLS_HANDSHAKE && opening[1] == TLS_MAJOR;
  }

  /**
   * Reads the rest of the first TLS record, and returns the whole record. Its header ends with two
   * bytes for the length, of which the opening contains the first.
   */
  static byte[] clientHello(byte[] opening, InputStream in) throws IOException {
    int low = new DataInputStream(in).readUnsignedByte();
    byte[] body = in.readNBytes(Byte.toUnsignedInt(opening[OPENING - 1]) << Byte.SIZE | low);
    return ByteBuffer.allocate(OPENING + 1 + body.length)
        .put(opening)
        .put((byte) low)
        .put(body)
        .array();
  }

  /**
   * Reads the preamble.
   *
   * @throws IOException if the other side is not a JGroups member, closes the connection, or is too
   *     slow
   */
  static byte[] read(InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(in);
    int cookie = data.readInt();
    if (cookie != COOKIE) {
      throw new ProtocolException("the other side is not an e2d node");
    }
    short version = data.readShort();
    short length = data.readShort();
    if (length < 1 || length > MAX_ADDRESS_BYTES) {
      throw new ProtocolException("an address of " + length + " bytes");
    }
    ByteBuffer all = ByteBuffer.allocate(FIXED + length);
    all.putInt(cookie).putShort(version).putShort(length);
    data.readFully(all.array(), FIXED, length);
    return all.array();
  }
}
