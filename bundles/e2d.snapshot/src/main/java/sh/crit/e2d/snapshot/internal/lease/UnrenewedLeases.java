package sh.crit.e2d.snapshot.internal.lease;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdChanges;
import sh.crit.e2d.spi.etcd.KnownLeases;

/**
 * Finds the locks on long leases before their first renewal, which takes a third of their time.
 * Most such leases only let data expire, and must keep it when they gain keys or pass them on. One
 * thread at a time.
 */
final class UnrenewedLeases {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /**
   * So many are read at a time. Only of the first batch are plain keys remembered, to bound the
   * memory.
   */
  private static final int BATCH = 2000;

  private static final int MAX_KEYS = 8;

  private final EtcdChanges etcd;
  private final OwnMember member;
  private final Map<Long, Held> held = new HashMap<>();
  private final Set<Long> ofData = new HashSet<>();

  /** The keys that a lease was seen with, and a revision by which they existed. */
  private record Held(Set<Bytes> keys, long revision) {}

  UnrenewedLeases(EtcdChanges etcd, OwnMember member) {
    this.etcd = etcd;
    this.member = member;
  }

  /** Reads the keys of these leases, and returns what to record for them. */
  Map<Long, Long> look(List<Long> leases) throws E2dException {
    ofData.retainAll(new HashSet<>(leases));
    List<Long> open = leases.stream().filter(id -> !ofData.contains(id)).toList();
    Set<Long> remembered = Set.copyOf(open.subList(0, Math.min(BATCH, open.size())));
    held.keySet().retainAll(remembered);
    Map<Long, Long> prints = new HashMap<>();
    for (int from = 0; from < open.size(); from += BATCH) {
      prints.putAll(read(open.subList(from, Math.min(from + BATCH, open.size()))));
      held.keySet().retainAll(remembered);
    }
    return prints;
  }

  private Map<Long, Long> read(List<Long> leases) throws E2dException {
    Map<Long, Optional<List<Bytes>>> found = new HashMap<>();
    for (long lease : leases) {
      found.put(
          lease,
          etcd.leasedKeys(member.endpoint(), lease, DEADLINE)
              .filter(
                  keys ->
                      keys.size() <= MAX_KEYS
                          || keys.stream().anyMatch(key -> isLock(key, lease))));
    }
    long revision = member.status().revision();
    Map<Long, Long> prints = new HashMap<>();
    for (var each : found.entrySet()) {
      long lease = each.getKey();
      Optional<List<Bytes>> keys = each.getValue();
      if (keys.isEmpty() || hasPassedOn(lease, keys.get())) {
        ofData.add(lease);
        prints.put(lease, KnownLeases.ANY_KEYS);
      } else if (keys.get().stream().anyMatch(key -> isLock(key, lease))) {
        prints.put(lease, etcd.leaseKeys(member.endpoint(), lease, DEADLINE));
      } else if (!keys.get().isEmpty()) {
        held.put(lease, new Held(Set.copyOf(keys.get()), revision));
        prints.put(lease, KnownLeases.ANY_KEYS);
      } else if (held.replace(lease, new Held(Set.of(), revision)) != null) {
        prints.put(lease, LeaseRecord.EMPTIED);
      }
    }
    return prints;
  }

  /** Whether a key has left the lease without being deleted. */
  private boolean hasPassedOn(long lease, List<Bytes> keys) throws E2dException {
    Held before = held.getOrDefault(lease, new Held(Set.of(), 0));
    for (Bytes key : before.keys()) {
      if (!keys.contains(key)
          && etcd.existsSince(member.endpoint(), key, before.revision(), DEADLINE)) {
        return true;
      }
    }
    return false;
  }

  /** etcd's own locks and elections name their keys after the lease. */
  private static boolean isLock(Bytes key, long lease) {
    return new String(key.toArray(), StandardCharsets.ISO_8859_1)
        .endsWith("/" + Long.toHexString(lease));
  }
}
