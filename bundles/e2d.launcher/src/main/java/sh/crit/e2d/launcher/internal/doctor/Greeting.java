package sh.crit.e2d.launcher.internal.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.util.Arrays;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;

/**
 * The message that {@code e2d doctor} processes on two machines exchange, once in each direction of
 * a connection. It is short, so that it gets through a network that drops large packets.
 *
 * @param run a random ID of the sending process
 * @param verdict the problems that the sender has found on the path to the receiver, "" for none;
 *     absent until the sender has checked
 */
record Greeting(
    String run,
    String name,
    HostPort peer,
    HostPort client,
    long timeMillis,
    Optional<String> verdict) {
  static final int TIMEOUT_MILLIS = 2_000;

  /**
   * The first bytes of a greeting, which cannot be mistaken for gossip or TLS. The line ending
   * makes an HTTP server reject them at once.
   */
  private static final byte[] OPENING = "e2d-doctor/1 greets another one\r\n".getBytes(UTF_8);

  private static final int MAX_VERDICT = 300;

  /** Returns this greeting with the current time and the given verdict. */
  Greeting now(Optional<String> found) {
    return new Greeting(
        run,
        name,
        peer,
        client,
        System.currentTimeMillis(),
        found.map(text -> text.substring(0, Math.min(text.length(), MAX_VERDICT))));
  }

  void write(Socket socket) throws IOException {
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.write(OPENING);
    out.writeUTF(run);
    out.writeUTF(name);
    out.writeUTF(peer.toString());
    out.writeUTF(client.toString());
    out.writeLong(timeMillis);
    out.writeBoolean(verdict.isPresent());
    if (verdict.isPresent()) {
      out.writeUTF(verdict.get());
    }
    out.flush();
  }

  static Greeting read(Socket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    if (!Arrays.equals(OPENING, in.readNBytes(OPENING.length))) {
      throw new ProtocolException("the other side is not e2d doctor");
    }
    try {
      return new Greeting(
          in.readUTF(),
          in.readUTF(),
          HostPort.parse(in.readUTF(), 0),
          HostPort.parse(in.readUTF(), 0),
          in.readLong(),
          in.readBoolean() ? Optional.of(in.readUTF()) : Optional.empty());
    } catch (IllegalArgumentException e) {
      throw new IOException("the greeting has no valid address", e);
    }
  }
}
