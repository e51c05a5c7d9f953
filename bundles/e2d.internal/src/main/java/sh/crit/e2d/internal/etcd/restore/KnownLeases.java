package sh.crit.e2d.internal.etcd.restore;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a restore knows of single leases. One that is not listed lives on if its time to live is
 * longer than the age of the database.
 *
 * @param leases sorted by ID
 * @param complete whether every living lease without keys is listed, so that the others have ended
 * @param strict whether a lease with other keys than it had last loses them, however long it is. It
 *     keeps them under saved terms without a Raft index. It is not part of {@link #toBytes}
 */
public record KnownLeases(List<Lease> leases, boolean complete, boolean strict) {
  private static final int LEASE_BYTES = 3 * Long.BYTES + 1;
  private static final long MIXER = 0x9e3779b97f4a7c15L;
  private static final Comparator<Lease> BY_ID = Comparator.comparingLong(Lease::id);

  public static final KnownLeases NONE = new KnownLeases(List.of(), false, false);

  /** What becomes of a lease. The order is part of {@link #toBytes}. */
  public enum Fate {
    /** It has run out. */
    EXPIRED,
    /** It was revoked with time left, and stays if the database still has keys of it. */
    REVOKED,
    /** It is alive, but may be younger than the database, and stays only if that has it. */
    YOUNG,
    /** It is alive, and is granted if the database lacks it. */
    ALIVE
  }

  /** In place of a fingerprint of keys that is not known, or does not matter. */
  public static final long ANY_KEYS = Long.MIN_VALUE;

  /**
   * A lease, with the seconds that it was granted for.
   *
   * @param keys the fingerprint of the keys that it had last, which is the sum of their {@link
   *     #share}s. If the database has others, a lock may have changed hands in the lost writes, and
   *     its previous holder must not get it back. The lease then ends, or stays without keys if it
   *     had none
   * @param unrenewedKeys that fingerprint instead, for a long lease that nobody was seen to renew.
   *     Its keys may be locks or data, so they are never deleted for a difference. See {@link
   *     #heir}
   */
  public record Lease(long id, long ttlSeconds, Fate fate, long keys, long unrenewedKeys) {

    /** Whether it may keep the keys with this fingerprint. */
    public boolean fits(long found) {
      return keys == ANY_KEYS || keys == found;
    }

    /** Whether one of its fingerprints is known. */
    public boolean hasFingerprint() {
      return keys != ANY_KEYS || unrenewedKeys != ANY_KEYS;
    }

    /** Whether it is unrenewed and had other keys last, so that it ends after they have moved. */
    public boolean isOutdated(long found) {
      return unrenewedKeys != ANY_KEYS && unrenewedKeys != found;
    }

    /**
     * Returns the ID of the lease that takes over the keys with this fingerprint from an {@link
     * #isOutdated outdated} one. No client knows it, so data expires as it would have, and a
     * released lock ends as after a crash of its holder. The old ID must end, because its client
     * might otherwise renew it in the belief that this keeps a lock.
     */
    public long heir(long found) {
      return ((((id * MIXER + ttlSeconds) * MIXER + found) * MIXER) >>> 1) | (1L << 62);
    }

    /**
     * Whether it is granted again if the data lacks it, or has it with keys that it has given up.
     */
    public boolean livesWithoutKeys() {
      return fate == Fate.ALIVE && fits(0);
    }
  }

  /** Returns what a key adds to a fingerprint: the beginning of its SHA-256, made odd. */
  public static long share(MessageDigest sha256, byte[] key) {
    return ByteBuffer.wrap(sha256.digest(key)).getLong() | 1;
  }

  public KnownLeases {
    leases = leases.stream().sorted(BY_ID).toList();
  }

  /** Returns the same knowledge, to be applied {@link #strict}ly. */
  public KnownLeases strictly() {
    return leases.isEmpty() ? this : new KnownLeases(leases, complete, true);
  }

  /**
   * Returns the time to live with which a lease of the database is restored; 0 if it is not.
   *
   * @param keys the fingerprint of its keys there; 0 for none, and {@link #ANY_KEYS} if unknown
   * @param ageSeconds of the database
   */
  public long restoredTtl(long id, long ttlSeconds, long keys, long ageSeconds) {
    boolean hasKeys = keys != 0;
    // Clients choose IDs, so one with keys and another time to live is another lease.
    Optional<Lease> known = find(id).filter(l -> l.ttlSeconds() == ttlSeconds || !hasKeys);
    if (known.isEmpty()) {
      return ttlSeconds > ageSeconds && (hasKeys || !complete) ? ttlSeconds : 0;
    }
    Fate fate = known.get().fate();
    boolean certain = strict && (keys != ANY_KEYS || known.get().keys() == 0);
    boolean stale = !known.get().fits(keys) && (certain || ttlSeconds <= ageSeconds);
    boolean endsIfEmpty = fate == Fate.REVOKED || (strict && known.get().isOutdated(0));
    return fate == Fate.EXPIRED || stale || (endsIfEmpty && !hasKeys)
        ? 0
        : known.get().ttlSeconds();
  }

  /** Whether the fate of a lease depends on the fingerprint of its keys, however long it is. */
  public boolean dependsOnKeys(long id) {
    return strict && find(id).filter(Lease::hasFingerprint).isPresent();
  }

  /**
   * Returns the {@link Lease#heir} of a lease that has a {@link #restoredTtl}, if its keys move.
   */
  public OptionalLong heir(long id, long ttlSeconds, long keys) {
    return find(id).stream()
        .filter(lease -> strict && keys != 0 && keys != ANY_KEYS)
        .filter(lease -> lease.ttlSeconds() == ttlSeconds && lease.isOutdated(keys))
        .mapToLong(lease -> lease.heir(keys))
        .findAny();
  }

  /** Returns the leases that the restored database must have, unless they have an heir. */
  public List<Lease> alive() {
    return leases.stream()
        .filter(lease -> lease.livesWithoutKeys() && !(strict && lease.isOutdated(0)))
        .toList();
  }

  private Optional<Lease> find(long id) {
    int at =
        Collections.binarySearch(leases, new Lease(id, 0, Fate.EXPIRED, ANY_KEYS, ANY_KEYS), BY_ID);
    return at < 0 ? Optional.empty() : Optional.of(leases.get(at));
  }

  /**
   * The form in which initial members send it to each other. Unrenewed keys precede their lease as
   * an expired one with the ID 0, as 1.1.0 expects.
   */
  public byte[] toBytes() {
    List<Lease> entries = new ArrayList<>();
    for (Lease lease : leases) {
      if (lease.unrenewedKeys() != ANY_KEYS) {
        entries.add(new Lease(0, 0, Fate.EXPIRED, lease.unrenewedKeys(), ANY_KEYS));
      }
      entries.add(lease);
    }
    byte[] bytes = new byte[1 + entries.size() * LEASE_BYTES];
    ByteBuffer out = ByteBuffer.wrap(bytes).put((byte) (complete ? 1 : 0));
    for (Lease lease : entries) {
      out.putLong(lease.id())
          .putLong(lease.ttlSeconds())
          .put(code(lease.fate()))
          .putLong(lease.keys());
    }
    return bytes;
  }

  private static byte code(Fate fate) {
    return switch (fate) {
      case EXPIRED -> 0;
      case REVOKED -> 1;
      case YOUNG -> 2;
      case ALIVE -> 3;
    };
  }

  /** Reads the result of {@link #toBytes}, which the caller has checked to be unchanged. */
  public static KnownLeases of(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    boolean complete = in.get() != 0;
    List<Lease> leases = new ArrayList<>();
    long unrenewed = ANY_KEYS;
    while (in.hasRemaining()) {
      Lease entry =
          new Lease(in.getLong(), in.getLong(), Fate.values()[in.get()], in.getLong(), unrenewed);
      unrenewed = entry.id() == 0 ? entry.keys() : ANY_KEYS;
      if (entry.id() != 0) {
        leases.add(entry);
      }
    }
    return new KnownLeases(leases, complete, false);
  }
}
