package sh.crit.e2d.spi.etcd;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a restore knows of single leases. One that is not listed lives on if its time to live is
 * longer than the age of the database.
 *
 * @param leases sorted by ID
 * @param complete whether every living lease without keys is listed, so that the others have ended
 */
public record KnownLeases(List<Lease> leases, boolean complete) {
  private static final int LEASE_BYTES = 2 * Long.BYTES + 1;
  private static final Comparator<Lease> BY_ID = Comparator.comparingLong(Lease::id);

  public static final KnownLeases NONE = new KnownLeases(List.of(), false);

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

  /** A lease, with the seconds that it was granted for. */
  public record Lease(long id, long ttlSeconds, Fate fate) {}

  public KnownLeases {
    leases = leases.stream().sorted(BY_ID).toList();
  }

  /**
   * Returns the time to live with which a lease of the database is restored; 0 if it is not.
   *
   * @param ageSeconds of the database
   */
  public long restoredTtl(long id, long ttlSeconds, boolean hasKeys, long ageSeconds) {
    // Clients choose IDs, so one with keys and another time to live is another lease.
    Optional<Lease> known = find(id).filter(l -> l.ttlSeconds() == ttlSeconds || !hasKeys);
    if (known.isEmpty()) {
      return ttlSeconds > ageSeconds && (hasKeys || !complete) ? ttlSeconds : 0;
    }
    Fate fate = known.get().fate();
    return fate == Fate.EXPIRED || (fate == Fate.REVOKED && !hasKeys)
        ? 0
        : known.get().ttlSeconds();
  }

  /** Returns the leases that the restored database must have. */
  public List<Lease> alive() {
    return leases.stream().filter(lease -> lease.fate() == Fate.ALIVE).toList();
  }

  private Optional<Lease> find(long id) {
    int at = Collections.binarySearch(leases, new Lease(id, 0, Fate.EXPIRED), BY_ID);
    return at < 0 ? Optional.empty() : Optional.of(leases.get(at));
  }

  /** The form in which founders send it to each other. */
  public byte[] toBytes() {
    byte[] bytes = new byte[1 + leases.size() * LEASE_BYTES];
    ByteBuffer out = ByteBuffer.wrap(bytes).put((byte) (complete ? 1 : 0));
    for (Lease lease : leases) {
      out.putLong(lease.id()).putLong(lease.ttlSeconds()).put(code(lease.fate()));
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
    while (in.hasRemaining()) {
      leases.add(new Lease(in.getLong(), in.getLong(), Fate.values()[in.get()]));
    }
    return new KnownLeases(leases, complete);
  }
}
