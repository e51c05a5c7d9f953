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
 * Identifies the process that holds the cluster's lock, in a suffix of the claim (the value of the
 * lock's key). Only one e2d runs on a data directory at a time, so a claim by another process of
 * the same node counts as abandoned.
 *
 * <p>Work that such a process has delegated to another node may continue. That node reports that it
 * is busy, and each change checks this before it stops or removes a member.
 */
record LockOwner(String node, String process) {
  private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");
  private static final Pattern SUFFIX = Pattern.compile(" \\[(\\w+)/(\\w+)]$");

  /**
   * Identifies this process. Containers have no machine ID, but have their own peer URL or host
   * name.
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
      // A node that cannot identify itself waits for its old lock to expire.
      return new LockOwner(digest(UUID.randomUUID().toString()), digest(process));
    }
  }

  private static String digest(String text) {
    return Long.toHexString(UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getMostSignificantBits());
  }

  /** Returns the value of the lock's key for a claim. */
  String sign(String claim) {
    return "%s [%s/%s]".formatted(claim, node, process);
  }

  /** Returns the claim in a value of the lock's key. */
  static String claimIn(String value) {
    return SUFFIX.matcher(value).replaceFirst("");
  }

  /** Whether an earlier process of this node wrote the value. */
  boolean hasAbandoned(String value) {
    Matcher owner = SUFFIX.matcher(value);
    return owner.find() && owner.group(1).equals(node) && !owner.group(2).equals(process);
  }
}
