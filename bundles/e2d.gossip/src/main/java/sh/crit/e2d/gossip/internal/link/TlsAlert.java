package sh.crit.e2d.gossip.internal.link;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * Sent when a node with TLS connects to one without, or the other way round: a TLS alert in
 * plaintext. Both sides understand it, so that the rejected node can report the reason.
 */
enum TlsAlert {
  /** To a node with TLS, from one without. */
  NOT_SECURED(71, "insufficient_security"),
  /** To a node without TLS, from one with. */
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

  /** Its name in the messages of the JDK's exceptions. */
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
   * Whether these bytes begin like a TLS alert. A gossip message cannot be mistaken for one: it
   * begins with its length, and no message is that long.
   */
  static boolean begins(byte[] bytes, int offset, int length) {
    return length >= 2
        && Arrays.equals(bytes, offset, offset + 2, new byte[] {RECORD, MAJOR}, 0, 2);
  }
}
