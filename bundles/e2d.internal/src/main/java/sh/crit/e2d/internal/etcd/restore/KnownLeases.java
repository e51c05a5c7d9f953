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
 * What a restore knows about individual leases. An unlisted lease survives if its time to live is
 * longer than the age of the database.
 *
 * @param leases the known leases, sorted by ID
 * @param complete whether every live lease without keys is listed, so that an unlisted lease
 *     without keys is known to have ended
 * @param strict whether a lease loses its keys if they differ from its last known ones, regardless
 *     of its time to live. False if the saved restore terms have no Raft index. Not part of {@link
 *     #toBytes}
 */
public record KnownLeases(List<Lease> leases, boolean complete, boolean strict) {
  private static final int LEASE_BYTES = 3 * Long.BYTES + 1;
  private static final long MIXER = 0x9e3779b97f4a7c15L;
  private static final Comparator<Lease> BY_ID = Comparator.comparingLong(Lease::id);

  public static final KnownLeases NONE = new KnownLeases(List.of(), false, false);

  /**
   * What a restore does with a lease. The order of the constants is part of the {@link #toBytes}
   * format.
   */
  public enum Fate {
    /** The lease has expired. */
    EXPIRED,
    /**
     * The lease was revoked before it expired. It stays if the database still has keys attached to
     * it.
     */
    REVOKED,
    /**
     * The lease is alive, but may be younger than the database. It stays only if the database has
     * it.
     */
    YOUNG,
    /** The lease is alive, and is granted if the database lacks it. */
    ALIVE
  }

  /** A placeholder for a key fingerprint that is unknown or irrelevant. */
  public static final long ANY_KEYS = Long.MIN_VALUE;

  /**
   * A lease with its granted TTL.
   *
   * @param keys the fingerprint of the lease's last known keys, which is the sum of their {@link
   *     #share}s. If the lease has other keys in the database, a lock may have changed hands in the
   *     lost writes, and its previous holder must not get it back. The lease then ends, or stays
   *     without keys if it was last known to have none
   * @param unrenewedKeys used instead of {@code keys} for a long lease that no client was seen to
   *     renew. Such a lease's keys may be locks or data, so a mismatch never deletes them. See
   *     {@link #heir}
   */
  public record Lease(long id, long ttlSeconds, Fate fate, long keys, long unrenewedKeys) {

    /** Whether the lease may keep the keys with this fingerprint. */
    public boolean fits(long found) {
      return keys == ANY_KEYS || keys == found;
    }

    /** Whether {@code keys} or {@code unrenewedKeys} holds a known fingerprint. */
    public boolean hasFingerprint() {
      return keys != ANY_KEYS || unrenewedKeys != ANY_KEYS;
    }

    /**
     * Whether no client was seen to renew the lease, and its last known keys differ from those
     * found in the database. The found keys then move to another lease, and this one is revoked.
     */
    public boolean isOutdated(long found) {
      return unrenewedKeys != ANY_KEYS && unrenewedKeys != found;
    }

    /**
     * Returns the ID of a new lease that takes over the found keys if this lease is {@link
     * #isOutdated outdated}. No client knows the new ID, so data expires as it would have, and a
     * released lock expires as if its holder had crashed. The old lease must be revoked, because
     * its client might otherwise renew it and believe that it still holds a lock.
     */
    public long heir(long found) {
      return ((((id * MIXER + ttlSeconds) * MIXER + found) * MIXER) >>> 1) | (1L << 62);
    }

    /**
     * Whether the lease is alive and may have no keys. Such a lease is granted again if the
     * database lacks it, or has it with keys that it has since released.
     */
    public boolean livesWithoutKeys() {
      return fate == Fate.ALIVE && fits(0);
    }
  }

  /** Returns what a key adds to a fingerprint: the first 8 bytes of its SHA-256, made odd. */
  public static long share(MessageDigest sha256, byte[] key) {
    return ByteBuffer.wrap(sha256.digest(key)).getLong() | 1;
  }

  public KnownLeases {
    leases = leases.stream().sorted(BY_ID).toList();
  }

  /** Returns a copy with {@link #strict} set, unless no leases are known. */
  public KnownLeases strictly() {
    return leases.isEmpty() ? this : new KnownLeases(leases, complete, true);
  }

  /**
   * Returns the time to live with which a lease in the database is restored; 0 if it is dropped.
   *
   * @param keys the fingerprint of the lease's keys in the database; 0 for none, and {@link
   *     #ANY_KEYS} if unknown
   * @param ageSeconds the age of the database
   */
  public long restoredTtl(long id, long ttlSeconds, long keys, long ageSeconds) {
    boolean hasKeys = keys != 0;
    // Clients can choose and reuse lease IDs. A lease that has keys and a different TTL is
    // therefore not the known lease.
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

  /**
   * Whether the fate of a lease depends on the fingerprint of its keys, regardless of its time to
   * live.
   */
  public boolean dependsOnKeys(long id) {
    return strict && find(id).filter(Lease::hasFingerprint).isPresent();
  }

  /**
   * Returns the {@link Lease#heir} that takes over a lease's keys; empty if the keys do not move.
   * Applies only to a lease whose {@link #restoredTtl} is not 0.
   */
  public OptionalLong heir(long id, long ttlSeconds, long keys) {
    return find(id).stream()
        .filter(lease -> strict && keys != 0 && keys != ANY_KEYS)
        .filter(lease -> lease.ttlSeconds() == ttlSeconds && lease.isOutdated(keys))
        .mapToLong(lease -> lease.heir(keys))
        .findAny();
  }

  /**
   * Returns the leases that the restored database must have, unless another lease takes over their
   * keys.
   */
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
   * Encodes the leases for exchange between initial members. For compatibility with e2d 1.1.0, a
   * lease's {@code unrenewedKeys} is written as an extra entry before it: an expired lease with ID
   * 0.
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

  /** Decodes the result of {@link #toBytes}. The caller must have verified that it is intact. */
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
