package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;

/**
 * Decides whether the clients of this standby node may read data. A standby keeps the etcd users
 * that it started with, so its permissions can become outdated. A client must then not read any
 * write that the primary accepted after changing its users. Thread-safe.
 *
 * <p>The users are marked as outdated in the cluster's role (primary or standby, stored in etcd) at
 * least {@link #VALIDITY} before such a write is applied. A quorum read of the role within that
 * time is therefore enough. Without a recent quorum read, the node reads the role from its own
 * member, which applies the role change before that write.
 */
public final class ClientGate {
  /** How long a role that was read stays valid. Each node reads it about once a second. */
  public static final Duration VALIDITY = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(ClientGate.class);

  private final StandbyParts parts;
  private volatile Reading last;

  private record Reading(boolean admits, long begunNanos) {}

  public ClientGate(StandbyParts parts) {
    this.parts = parts;
    this.last = new Reading(false, parts.node().longAgo());
  }

  /** Records the role that a quorum read returned, and the time at which that read began. */
  public void note(Optional<ClusterRole> role, long begunNanos) {
    last = new Reading(admits(role), begunNanos);
  }

  /**
   * Whether the role admits clients. A standby without a role admits none, because it was just
   * restored and has not yet compared its users with the primary's.
   */
  private static boolean admits(Optional<ClusterRole> role) {
    return role.filter(known -> !known.refusesClients()).isPresent();
  }

  /** Whether the data that etcd has sent so far may be passed to a client. May query etcd. */
  public boolean admitsClients() {
    StandbyMemory.Content known = parts.memory().get();
    if (!known.standby() || known.origin() != null) {
      return !known.standby();
    }
    Reading reading = last;
    if (!parts.node().isOver(reading.begunNanos(), VALIDITY)) {
      return reading.admits();
    }
    try {
      return admits(ClusterRole.of(parts.etcd().readLocally(parts.node().clientUrl())));
    } catch (E2dException e) {
      LOG.debug("clients are refused, because the member does not tell its role", e);
      return false;
    }
  }

  /** Whether the standby refused clients when this node last read the role. Never blocks. */
  public boolean isClosed() {
    return parts.memory().get().origin() != null || !last.admits();
  }
}
