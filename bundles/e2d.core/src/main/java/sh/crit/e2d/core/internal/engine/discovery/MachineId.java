package sh.crit.e2d.core.internal.engine.discovery;

import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes IDs that distinguish a machine from its clones. A clone may keep the operating system's
 * machine ID, and containers have none, so the IDs also include an address.
 */
public final class MachineId {
  private static final Logger LOG = LoggerFactory.getLogger(MachineId.class);

  private MachineId() {}

  /**
   * Returns a hash that distinguishes this machine from another with the same address, which may
   * come from the same image. If the hash changes, the node may be a clone, and must first check
   * with the cluster that owns the backup store.
   */
  public static String fingerprint() {
    String card = "";
    try {
      for (NetworkInterface each :
          NetworkInterface.networkInterfaces()
              .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
              .toList()) {
        byte[] address = each.getHardwareAddress();
        if (address != null) {
          card = HexFormat.of().formatHex(address);
          break;
        }
      }
    } catch (IOException e) {
      LOG.debug("this machine has no network card: {}", e.toString());
    }
    return read(Path.of("/etc/machine-id"), read(Path.of("/proc/sys/kernel/hostname"), card));
  }

  /**
   * Returns a hash of the file's content and the host. The content is hashed because the operating
   * system's machine ID must not be disclosed.
   */
  public static String read(Path file, String host) {
    String id = "";
    try {
      id = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    } catch (IOException e) {
      LOG.debug("this machine has no ID: {}", e.toString());
    }
    return UUID.nameUUIDFromBytes((id + ' ' + host).getBytes(StandardCharsets.UTF_8)).toString();
  }
}
