package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import sh.crit.e2d.common.process.ProcessInfo;

/** Finds out from /proc which processes listen on an address. */
final class ListeningSockets {
  /** A row of /proc/net/tcp in the state LISTEN. The groups are its address, port and inode. */
  private static final Pattern ROW =
      Pattern.compile(" *\\d+: (\\p{XDigit}+):(\\p{XDigit}+) \\S+ 0A(?: +\\S+){5} +(\\d+).*");

  private ListeningSockets() {}

  /** Whether the address is in use, but will be free when these processes have exited. */
  static boolean heldOnlyBy(List<ProcessHandle> processes, InetSocketAddress address) {
    if (processes.isEmpty()) {
      return false;
    }
    try {
      List<Path> sockets = blocking(address);
      Set<Path> open =
          processes.stream()
              .flatMap(process -> ProcessInfo.of(process).openFiles().stream())
              .collect(Collectors.toSet());
      return !sockets.isEmpty() && open.containsAll(sockets);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns the listening sockets that conflict with an address, in the form socket:[inode] that
   * /proc uses for a process's open files.
   */
  private static List<Path> blocking(InetSocketAddress wanted) throws IOException {
    List<Path> sockets = new ArrayList<>();
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        Matcher row = ROW.matcher(line);
        boolean samePort = row.matches() && Integer.parseInt(row.group(2), 16) == wanted.getPort();
        if (samePort && overlap(address(row.group(1)), wanted.getAddress())) {
          sockets.add(Path.of("socket:[" + row.group(3) + "]"));
        }
      }
    }
    return sockets;
  }

  private static boolean overlap(InetAddress one, InetAddress other) {
    return one.isAnyLocalAddress() || other.isAnyLocalAddress() || one.equals(other);
  }

  /** Parses an address, which the kernel prints as 32-bit words in the byte order of the CPU. */
  private static InetAddress address(String hex) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    for (int i = 0; i < hex.length(); i += 8) {
      bytes.putInt(Integer.parseUnsignedInt(hex, i, i + 8, 16));
    }
    return InetAddress.getByAddress(bytes.array());
  }
}
