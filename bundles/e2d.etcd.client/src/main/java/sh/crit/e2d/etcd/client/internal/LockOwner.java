package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.common.machine.StartConditions;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.internal.files.ProcessRecord;

/**
 * Identifies the process that holds the cluster-wide lock. The value of the lock's key is a claim
 * (who holds the lock and why), followed by this identity. Only one e2d process runs on a data
 * directory at a time, so a lock held by another process of the same node is abandoned.
 *
 * <p>Work that the dead process delegated to another node may still be running. That node reports
 * that it is busy, and every cluster change checks for this before it stops or removes a member.
 */
record LockOwner(String node, String process) {
  private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");
  private static final Pattern SUFFIX = Pattern.compile(" \\[(\\w+)/(\\w+)]$");

  /**
   * Identifies this process. The node's identity includes its peer URL or host name, because
   * containers have no machine ID.
   */
  static LockOwner of(EtcdConfig config) {
    String process =
        ProcessRecord.of(ProcessHandle.current().pid())
            .map(own -> own.pid() + " " + own.started())
            .orElse("");
    try {
      String address = config.companion() ? Files.readString(HOST_NAME) : config.advertisePeerUrl();
      String node = StartConditions.machine() + " " + config.dataDir() + " " + address;
      return new LockOwner(digest(node), digest(process));
    } catch (IOException e) {
      // With a random identity, the node does not recognise its old lock, and waits for it to
      // expire.
      return new LockOwner(digest(UUID.randomUUID().toString()), digest(process));
    }
  }

  private static String digest(String text) {
    return Long.toHexString(UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getMostSignificantBits());
  }

  /** Appends this owner's identity to a claim, which gives the value of the lock's key. */
  String sign(String claim) {
    return "%s [%s/%s]".formatted(claim, node, process);
  }

  /** Returns the claim in a value of the lock's key, without the owner's identity. */
  static String claimIn(String value) {
    return SUFFIX.matcher(value).replaceFirst("");
  }

  /** Whether an earlier process of this node wrote the value. */
  boolean hasAbandoned(String value) {
    Matcher owner = SUFFIX.matcher(value);
    return owner.find() && owner.group(1).equals(node) && !owner.group(2).equals(process);
  }
}
