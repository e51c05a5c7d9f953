package sh.crit.e2d.db.internal;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.txn.OpenTable;

/**
 * The clocks of the clients that have written expiry times to a table. Thread-safe.
 *
 * <p>etcd does not report the time, but it counts leases down. So a writer publishes its clock as a
 * key with a lease. The key's value is the time on that clock at which the lease expires. By
 * subtracting the remaining TTL, any client can read the clock, even after the writer has exited.
 * Clients whose clocks agree share one key.
 *
 * <p>An election or a restart of etcd extends all leases, which makes a published clock fall
 * behind. The clients that shared its key then publish a replacement.
 */
final class WriterClocks {
  private static final Logger LOGGER = LoggerFactory.getLogger(WriterClocks.class);

  /** Clocks agree if they differ by no more than this. etcd reports whole seconds. */
  private static final Duration TOLERANCE = Duration.ofSeconds(3);

  /**
   * A published clock is replaced at this age. This limits how long a lag persists if an election
   * has extended the lease and no client has noticed.
   */
  private static final Duration MAX_AGE = Duration.ofMinutes(1);

  /**
   * The minimum distance from a written expiry time to the clock's horizon, which is the latest
   * expiry time that the clock covers. With this margin, few writes have to extend the horizon.
   */
  private static final Duration MARGIN = Duration.ofMinutes(5);

  /**
   * The maximum TTL of a published clock's lease. A clock that no client agrees with may be wrong,
   * so it expires after this time.
   */
  private static final Duration MAX_LEASE = Duration.ofDays(7);

  private static final Instant LAST_TIME = Instant.parse("9999-12-31T23:59:59.999999999Z");

  private final Etcd etcd;
  private final Clock clock;
  private final ByteString prefix;

  /** Keeps threads from publishing the same clock at once. Doing so is harmless, but wasteful. */
  private final Semaphore turn = new Semaphore(1);

  private volatile Own own = new Own(Set.of(), Instant.MIN, Instant.EPOCH, 0, 0);

  /**
   * A writer's clock as published in etcd. Rows with an expiry time between its reading and its
   * horizon must not be deleted yet.
   *
   * @param reading a lower bound for the clock's time at the moment it was read
   * @param horizon an upper bound for the expiry times written by the clients that share the clock
   * @param lag how far the clock was behind this client's clock
   */
  record Published(long lease, Instant reading, Instant horizon, Duration lag, Duration age) {
    boolean agrees() {
      return lag.abs().compareTo(TOLERANCE) <= 0;
    }
  }

  /**
   * The published clock that this client uses, and the values that reveal when it is outdated.
   *
   * @param origin this client's time at which {@link System#nanoTime} was 0; changes if the system
   *     clock jumps
   * @param connection the connection ID; changes with a restore, which can revert the published
   *     clock
   * @param description the revision of the table's description; changes if the table is dropped,
   *     which deletes the clock
   */
  private record Own(
      Set<Long> leases, Instant horizon, Instant origin, int connection, long description) {}

  WriterClocks(Etcd etcd, Clock clock, ByteString prefix) {
    this.etcd = etcd;
    this.clock = clock;
    this.prefix = prefix;
  }

  /**
   * Ensures that this client has published a clock that covers an expiry time it is about to write.
   */
  void beforeWrite(OpenTable table, Instant expiry) {
    Instant now = clock.instant();
    Instant time = later(expiry, now);
    if (covers(table, time)) {
      return;
    }
    boolean alone = awaitTurn();
    try {
      if (!covers(table, time)) {
        // Add headroom, or a series of ever later times would extend the horizon with each write.
        extend(table, time.plusSeconds(Duration.between(now, time).toSeconds() / 4));
      }
    } finally {
      turn.release(alone ? 1 : 0);
    }
  }

  private boolean awaitTurn() {
    try {
      return turn.tryAcquire(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dbException(Reason.UNAVAILABLE, "", "interrupted while waiting for etcd", e);
    }
  }

  private boolean covers(OpenTable table, Instant time) {
    Own known = own;
    return !time.isAfter(known.horizon())
        && known.connection() == etcd.connection()
        && known.description() == table.state().revision()
        && !hasJumpedSince(known);
  }

  private boolean hasJumpedSince(Own known) {
    return Duration.between(known.origin(), origin()).abs().compareTo(TOLERANCE) > 0;
  }

  private Instant origin() {
    return clock.instant().minusNanos(System.nanoTime());
  }

  /** Publishes this client's clock with a horizon beyond the given time, and returns all clocks. */
  List<Published> extend(OpenTable table, Instant time) {
    Instant horizon = time.plus(MARGIN);
    return update(table, horizon.isAfter(LAST_TIME) ? LAST_TIME : horizon);
  }

  /** Replaces this client's published clock if it is old or behind, and returns all clocks. */
  List<Published> refresh(OpenTable table) {
    return update(table, Instant.MIN);
  }

  private List<Published> update(OpenTable table, Instant wanted) {
    int connection = etcd.connection();
    long description = table.state().revision();
    List<Published> all = read();
    Own before = own;
    Set<Long> agreed = hasJumpedSince(before) ? Set.of() : before.leases();
    List<Published> ours =
        all.stream().filter(one -> one.agrees() || agreed.contains(one.lease())).toList();
    Instant horizon = ours.stream().map(Published::horizon).reduce(wanted, WriterClocks::later);
    if (ours.size() != 1 || !isCurrent(ours.get(0), horizon)) {
      List<Published> replaced = ours;
      ours = publish(horizon).stream().toList();
      replaced.forEach(this::revoke);
      all.removeAll(replaced);
      all.addAll(ours);
    }
    Set<Long> leases = ours.stream().map(Published::lease).collect(Collectors.toSet());
    own = new Own(leases, horizon, origin(), connection, description);
    all.sort(Comparator.comparing(Published::reading));
    return all;
  }

  private static boolean isCurrent(Published published, Instant horizon) {
    return published.agrees()
        && published.age().compareTo(MAX_AGE) < 0
        && published.horizon().equals(horizon);
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  /** Returns the request for the keys of all clocks. */
  RangeRequest.Builder request() {
    return RangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyBytes.endOf(prefix));
  }

  private List<Published> read() {
    List<Published> all = new ArrayList<>();
    for (KeyValue key : etcd.range(request().build()).getKvsList()) {
      all.add(read(key));
    }
    return all;
  }

  private Published read(KeyValue key) {
    String value = key.getValue().toStringUtf8();
    int space = Math.max(0, value.indexOf(' '));
    try {
      Instant end = Instant.parse(value.substring(0, space));
      Instant horizon = Instant.parse(value.substring(space + 1));
      LeaseTimeToLiveResponse lease = etcd.timeToLive(key.getLease());
      // etcd rounds the remaining time down.
      Instant reading = end.minusSeconds(lease.getTTL() + 1);
      Duration age = Duration.ofSeconds(lease.getGrantedTTL() - lease.getTTL());
      return new Published(
          key.getLease(), reading, horizon, Duration.between(reading, clock.instant()), age);
    } catch (DateTimeParseException e) {
      throw new E2dbException(
          Reason.BAD_DATA, key.getKey().toStringUtf8(), "is not a clock; delete this key", e);
    }
  }

  /** Publishes this client's clock, unless the given horizon is already in the past. */
  private Optional<Published> publish(Instant horizon) {
    Instant now = clock.instant();
    if (!horizon.isAfter(now)) {
      return Optional.empty();
    }
    long seconds = Duration.between(now, horizon).toSeconds() + 1;
    LeaseGrantResponse lease = etcd.grant(Math.min(seconds, MAX_LEASE.toSeconds()));
    ByteString key = prefix.concat(ByteString.copyFromUtf8(Long.toHexString(lease.getID())));
    ByteString value = ByteString.copyFromUtf8(now.plusSeconds(lease.getTTL()) + " " + horizon);
    etcd.repeatable(
        TxnRequest.newBuilder().addSuccess(Requests.put(key, value, lease.getID())).build());
    return Optional.of(new Published(lease.getID(), now, horizon, Duration.ZERO, Duration.ZERO));
  }

  private void revoke(Published replaced) {
    try {
      etcd.revoke(replaced.lease());
    } catch (E2dbException e) {
      if (e.reason() != Reason.REFUSED) {
        throw e;
      }
      LOGGER.debug("another client has replaced the clock too", e);
    }
  }
}
