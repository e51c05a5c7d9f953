package sh.crit.e2d.internal.keyspace;

import java.util.List;

/**
 * How much of the database the keys with one prefix use. Sizes are the bytes of keys and values.
 *
 * @param revision the revision at which the keys were counted
 * @param time when they were counted, ISO-8601 in UTC
 * @param watchedSeconds the recent period over which growth and writes were measured; 0 if they are
 *     unknown
 * @param total all keys with the requested prefix
 * @param parts the largest parts of the total, largest first; they do not overlap
 * @param rest the total minus the parts; it has no prefix
 * @param namespaces the largest Kubernetes namespaces, summed over all resources, with empty
 *     prefixes; empty unless all of Kubernetes' keys were requested
 * @param busiestParts the parts with the most writes, whatever their size
 * @param leases the number of leases in the whole database
 * @param notes remarks for the reader, such as the age of the answer
 */
public record UsageView(
    long revision,
    String time,
    long watchedSeconds,
    Share total,
    List<Share> parts,
    Share rest,
    List<Share> namespaces,
    List<Share> busiestParts,
    List<LargeKey> largestKeys,
    List<BusyKey> busiestKeys,
    long leases,
    List<String> notes) {

  public UsageView {
    parts = List.copyOf(parts);
    namespaces = List.copyOf(namespaces);
    busiestParts = List.copyOf(busiestParts);
    largestKeys = List.copyOf(largestKeys);
    busiestKeys = List.copyOf(busiestKeys);
    notes = List.copyOf(notes);
  }

  /**
   * A group of keys.
   *
   * @param prefix the common prefix; for a part, one without a trailing slash or colon is a single
   *     key
   * @param resource the Kubernetes resource of the keys, or empty
   * @param namespace the Kubernetes namespace of the keys, or empty
   * @param keys the number of existing keys
   * @param leasedKeys how many of the existing keys have a lease
   * @param liveBytes the size of the existing keys
   * @param oldBytes the size of replaced and deleted revisions, which a compaction frees
   * @param growthBytesPerSecond how fast writes increase the sum of live and old bytes
   * @param growthKeysPerSecond creations minus deletions
   * @param writesPerSecond puts and deletions of single keys
   */
  public record Share(
      String prefix,
      String resource,
      String namespace,
      long keys,
      long leasedKeys,
      long liveBytes,
      long oldBytes,
      double growthBytesPerSecond,
      double growthKeysPerSecond,
      double writesPerSecond) {}

  /** A key that exists, with its size. */
  public record LargeKey(String key, long bytes) {}

  /** A key that was written often recently. */
  public record BusyKey(String key, double writesPerSecond, double growthBytesPerSecond) {}

  /** Whether the name of a part stands for all keys that begin with it, and not for one key. */
  public static boolean isGroup(String part) {
    return part.endsWith("/") || part.endsWith(":");
  }
}
