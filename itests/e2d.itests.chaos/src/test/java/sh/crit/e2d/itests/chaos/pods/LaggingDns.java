package sh.crit.e2d.itests.chaos.pods;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;

/** The name server of a cluster whose caches are as stale as they may be: it learns all late. */
final class LaggingDns implements AutoCloseable {
  private static final int HEADER = 12;
  private static final int TYPE_A = 1;
  private static final int NO_SUCH_NAME = 3;

  private final DatagramSocket socket;
  private final Duration lag;
  private final List<Change> changes = new CopyOnWriteArrayList<>();

  private record Change(long nanos, Map<String, List<String>> names) {}

  /** The port is fixed by resolv.conf, and free in the test's own network. */
  LaggingDns(InetAddress address, Duration lag) throws IOException {
    this.socket = new DatagramSocket(53, address);
    this.lag = lag;
    Thread thread = new Thread(this::serve, "dns");
    thread.setDaemon(true);
    thread.start();
  }

  /** Replaces all names and their addresses. */
  void set(Map<String, List<String>> names) {
    changes.add(new Change(System.nanoTime() + lag.toNanos(), names));
  }

  private void serve() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        packet.setData(answer(packet.getData()));
        socket.send(packet);
      }
    } catch (IOException e) {
      if (!socket.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private byte[] answer(byte[] question) throws IOException {
    StringJoiner name = new StringJoiner(".");
    int at = HEADER;
    for (; question[at] != 0; at += question[at] + 1) {
      name.add(new String(question, at + 1, question[at], US_ASCII));
    }
    List<String> addresses =
        changes.stream()
            .filter(each -> each.nanos() - System.nanoTime() < 0)
            .reduce((earlier, later) -> later)
            .map(each -> each.names().get(name.toString()))
            .orElse(List.of());
    List<String> found = question[at + 2] == TYPE_A ? addresses : List.of();
    ByteBuffer out = ByteBuffer.allocate(512).put(question, 0, at + 5);
    out.putShort(2, (short) (0x8580 | (addresses.isEmpty() ? NO_SUCH_NAME : 0)));
    out.putShort(6, (short) found.size()).putInt(8, 0);
    for (String address : found) {
      // The name of the question, A, IN, a second to live, four bytes.
      out.put(HexFormat.of().parseHex("c00c00010001000000010004"));
      out.put(InetAddress.getByName(address).getAddress());
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  @Override
  public void close() {
    socket.close();
  }
}
