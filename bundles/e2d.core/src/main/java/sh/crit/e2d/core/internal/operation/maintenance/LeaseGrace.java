package sh.crit.e2d.core.internal.operation.maintenance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.operation.member.NodeControl;

/**
 * Keeps the leases of clients alive across a restart of the only voter. No lease expires while etcd
 * is stopped, and etcd resets each lease to its full TTL when it starts. But because of its
 * backoff, a client may take nearly as long as the outage to reconnect. e2d renews short leases on
 * the clients' behalf until then.
 */
public final class LeaseGrace {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseGrace.class);
  private static final Duration DEADLINE = Duration.ofSeconds(3);
  private static final long PAUSE_MILLIS = 500;

  /** The longest time that gRPC's clients wait between two attempts to connect. */
  private static final Duration MAX = Duration.ofSeconds(150);

  private final NodeControl control;
  private final Map<Long, Duration> leases;

  private LeaseGrace(NodeControl control, Map<Long, Duration> leases) {
    this.control = control;
    this.leases = leases;
  }

  /** Reads the short leases before etcd is stopped; empty if etcd fails to list them. */
  public static Optional<LeaseGrace> read(NodeControl control) {
    try {
      String url = control.config().clientUrl();
      return Optional.of(new LeaseGrace(control, control.client().leases(url, MAX, DEADLINE)));
    } catch (E2dException e) {
      LOG.warn("etcd does not list its leases, so e2d cannot renew them: {}", e.getMessage());
      return Optional.empty();
    }
  }

  Optional<Duration> shortest() {
    return leases.values().stream().min(Duration::compareTo);
  }

  /**
   * Renews the leases until their clients have had time to reconnect after an outage that lasted
   * for {@code pause}.
   */
  public void grant(Duration pause) throws E2dException {
    long begin = control.nanos();
    Duration grace = pause.compareTo(MAX) < 0 ? pause.plusSeconds(1) : MAX;
    List<Long> alive =
        leases.entrySet().stream()
            .filter(lease -> lease.getValue().compareTo(grace) <= 0)
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList();
    while (!alive.isEmpty() && !control.isOver(begin, grace)) {
      alive = renewed(alive);
      control.pause(PAUSE_MILLIS, "etcd serves again");
    }
  }

  private List<Long> renewed(List<Long> all) {
    List<Long> alive = new ArrayList<>();
    try {
      for (long lease : all) {
        if (control.client().renewLease(control.config().clientUrl(), lease, DEADLINE)) {
          alive.add(lease);
        }
      }
      return alive;
    } catch (E2dException e) {
      LOG.debug("the leases are renewed in the next round: {}", e.getMessage());
      return all;
    }
  }
}
