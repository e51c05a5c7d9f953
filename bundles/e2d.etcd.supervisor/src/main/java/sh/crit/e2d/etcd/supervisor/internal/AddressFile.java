package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;

/** The file with the address that etcd advertised at its last start. */
record AddressFile(EtcdSettings settings) {
  private static final Logger LOGGER = LoggerFactory.getLogger(AddressFile.class);

  /**
   * Returns a reason for a restart if this node's address differs from the one that the running
   * etcd advertises. Clients cannot reach etcd at the old address.
   */
  Optional<String> change() throws IOException {
    String now = settings.advertisePeer().host();
    Path file = settings.files().address();
    return Files.exists(file)
        ? Optional.of(Files.readString(file).strip())
            .filter(before -> !before.equals(now))
            .map(before -> "with the address " + now + " instead of " + before)
        : Optional.empty();
  }

  /** Records the address, so that the next start advertises it again if {@code host} is not set. */
  void save(String address) {
    Path file = settings.files().address();
    try {
      if (!Files.exists(file) || !Files.readString(file).strip().equals(address)) {
        DurableFile.replace(file, address + "\n");
      }
    } catch (IOException e) {
      LOGGER.warn("cannot record the address of this node in {}", file, e);
    }
  }
}
