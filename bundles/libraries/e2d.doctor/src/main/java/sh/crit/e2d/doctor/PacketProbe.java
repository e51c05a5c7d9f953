package sh.crit.e2d.doctor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView.Result;

/**
 * Detects MTU black holes: paths that drop large packets without notifying the sender.
 *
 * <p>The probe writes more than its small send buffer holds. The socket becomes writable again when
 * the remote kernel has acknowledged the data, so the remote application need not respond. The
 * probe is sent to a gossip port, where all versions of e2d discard these bytes without a warning.
 */
final class PacketProbe {
  /** The probe's size: larger than a jumbo frame, and smaller than any receive window. */
  private static final int BYTES = 10_000;

  private static final int SEND_BUFFER = 2_048;

  /**
   * How long to wait for an acknowledgement. The gossip port closes an idle connection after two
   * seconds, and the wait must end earlier, or the close would be mistaken for an acknowledgement.
   */
  private static final int WAIT_MILLIS = 1_500;

  private PacketProbe() {}

  /** Probes an address. The probe fails only if the packets are lost in two attempts. */
  static Result of(HostPort address) {
    Result first = attempt(address);
    return first == Result.PASSED ? first : attempt(address);
  }

  private static Result attempt(HostPort address) {
    try (SocketChannel channel = SocketChannel.open();
        Selector selector = Selector.open()) {
      channel.setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER);
      channel.setOption(StandardSocketOptions.SO_LINGER, 0);
      channel
          .socket()
          .connect(new InetSocketAddress(address.host(), address.port()), PortProbe.TIMEOUT_MILLIS);
      channel.configureBlocking(false);
      ByteBuffer bytes = ByteBuffer.allocate(BYTES);
      channel.register(selector, SelectionKey.OP_WRITE);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
        if (selector.select(ready -> {}, WAIT_MILLIS) == 0) {
          return Result.FAILED;
        }
      }
      return Result.PASSED;
    } catch (IOException e) {
      return Result.UNCHECKED;
    }
  }
}
