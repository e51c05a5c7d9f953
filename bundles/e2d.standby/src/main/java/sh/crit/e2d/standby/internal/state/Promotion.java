package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.etcd.restore.LastSessions;

/** Turns a standby into a primary, in two steps that any of its nodes may take. */
public record Promotion(StandbyParts parts) {

  private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);

  /**
   * The minimum age assumed for a standby's data when expiring leases. As with a backup, the last
   * changes may be missing.
   */
  private static final Duration MIN_AGE = Duration.ofMinutes(1);

  private static final Duration OWN_STORE = Duration.ofMillis(500);
  private static final Duration FOLLOWED_STORE = Duration.ofSeconds(2);

  /** Returns the TTL up to which leases may have expired in a standby whose data has this age. */
  public static Duration leaseAge(Duration age) {
    return age.compareTo(MIN_AGE) < 0 ? MIN_AGE : age;
  }

  /**
   * Begins the promotion, which permanently stops applying the primary's changes, and then
   * completes it. Does nothing if another node has changed the role first.
   *
   * @param age the TTL up to which leases are treated as expired; zero for a planned failover
   */
  public void begin(State state, ClusterRole role, long id, Duration age) throws E2dException {
    parts.restores().requireNoRestore(role);
    long now = parts.node().now().toEpochMilli();
    if (parts.set(
        state,
        role.superseding(ownId(role))
            .with(new ClusterRole.Failover(id, age.toSeconds(), now, 0, 0, false)))) {
      State begun = parts.state();
      Optional<ClusterRole> next = ClusterRole.of(begun).filter(r -> !r.isPrimary());
      if (next.isPresent()) {
        complete(begun, next.get());
      }
    }
  }

  /**
   * Returns the ID of the succession record that marks this cluster as a standby in its own store.
   */
  private long ownId(ClusterRole role) {
    try {
      parts.memory().see(parts.store().within(OWN_STORE).read(parts.node().ownStore()).record());
    } catch (E2dException e) {
      LOG.debug("the cluster's own record cannot be read", e);
    }
    long seen = parts.memory().get().seen().id();
    return seen == 0 ? role.supersedes() : seen;
  }

  /** Revokes the expired leases and completes the promotion, before any client is admitted. */
  public void complete(State state, ClusterRole role) throws E2dException {
    ClusterRole.Failover failover = role.takeover();
    if (failover.leaseSeconds() > 0) {
      Duration age = Duration.ofSeconds(failover.leaseSeconds());
      parts.etcd().expireLeases(parts.node().clientUrl(), state, age);
      parts.etcd().releaseLocks(parts.node().clientUrl(), state, lastSessions(role));
    }
    long last = state.position().revision();
    if (parts.set(state, role.with(failover.completed(last, parts.state().revision())))) {
      LOG.info("this cluster has taken over from {} at its revision {}", role.source(), last);
      parts.node().wake();
    }
  }

  private LastSessions lastSessions(ClusterRole role) {
    StandbyStore store = parts.store().within(FOLLOWED_STORE);
    try {
      return store.call(
          role.source(),
          () ->
              store.replication().backups(role.source()).lastSessions(role.history().clusterId()));
    } catch (E2dException e) {
      LOG.warn("locks that were released in the lost writes are still held: {}", e.getMessage());
      return LastSessions.NONE;
    }
  }
}
