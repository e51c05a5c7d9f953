package sh.crit.e2d.gossip.internal.link;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * A plaintext TLS alert that rejects a connection when only one of the two nodes uses TLS. Both
 * kinds of node understand it, so the rejected node can report the reason.
 */
enum TlsAlert {
  /** Sent by a node without TLS to a node with TLS. */
  NOT_SECURED(71, "insufficient_security"),
  /** Sent by a node with TLS to a node without TLS. */
  SECURED(116, "certificate_required");

  private static final int MAX_DRAINED_BYTES = 64 * 1024;
  private static final byte RECORD = 21;
  private static final byte MAJOR = 3;
  private static final byte FATAL = 2;

  private final int code;
  private final String platformName;

  TlsAlert(int code, String platformName) {
    this.code = code;
    this.platformName = platformName;
  }

  /** The alert's name as it appears in the JDK's exception messages. */
  String platformName() {
    return platformName;
  }

  /**
   * Sends the alert and shuts down the output. Then drains the input, because closing a connection
   * with unread bytes resets it, and the alert could be lost.
   *
   * @param in the input, which must have a deadline
   */
  void sendAndEnd(Link link, OutputStream out, InputStream in) throws IOException {
    out.write(new byte[] {RECORD, MAJOR, 3, 0, 2, FATAL, (byte) code});
    out.flush();
    link.shutdownOutput();
    in.readNBytes(MAX_DRAINED_BYTES);
  }

  /**
   * Whether these bytes begin like a TLS alert. A gossip message cannot be mistaken for an alert:
   * it begins with its length, and these bytes would mean a length that no message has.
   */
  static boolean begins(byte[] bytes, int offset, int length) {
    return length >= 2
        && Arrays.equals(bytes, offset, offset + 2, new byte[] {RECORD, MAJOR}, 0, 2);
  }
}
