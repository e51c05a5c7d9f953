package sh.crit.e2d.core.internal.companion;

import static sh.crit.e2d.core.internal.companion.HealthyCluster.DEADLINE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock.Lease;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Defragments the members of a companion's cluster one at a time while they are running. Holds the
 * cluster-wide lock meanwhile.
 */
final class RollingDefrag {
  private static final Logger LOG = LoggerFactory.getLogger(RollingDefrag.class);
  private static final Duration LOCK_RENEWAL = Duration.ofSeconds(20);
  private static final Duration LEASE_RENEWAL = Duration.ofMillis(500);
  private static final Duration SHORT_LEASE = Duration.ofSeconds(150);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final long REST_MILLIS = 1000;
  private static final int MAX_TRANSFERS = 3;

  private final CompanionDefrag.Parts parts;
  private final DefragSpeed speed;
  private final EtcdCluster client;
  private final HealthyCluster before;
  private final Consumer<String> progress;
  private final Set<Long> begun = new HashSet<>();
  private final List<String> done = new ArrayList<>();
  private int transfers;

  /** A check that aborts the rolling defragmentation by throwing an exception. */
  interface Guard {
    void check() throws E2dException;
  }

  RollingDefrag(
      CompanionDefrag.Parts parts,
      DefragSpeed speed,
      HealthyCluster before,
      Consumer<String> progress) {
    this.speed = speed;
    this.parts = parts;
    this.client = parts.client();
    this.before = before;
    this.progress = progress;
  }

  /** Returns the IDs of the members that were asked to defragment, even if that failed. */
  Set<Long> begun() {
    return Set.copyOf(begun);
  }

  /**
   * Defragments members, disarms the NOSPACE alarm if there is space again, and returns a
   * description of what was done.
   *
   * @param wanted tests whether to defragment a member; evaluated again before each member
   * @param guard called between members, because the previous member may have been slower than
   *     expected
   */
  List<String> run(Predicate<DefragTarget> wanted, Guard guard) throws E2dException {
    try {
      return new ClusterChangeLock(parts.lock(), parts.clock())
          .whileHeld(
              before.urls(),
              parts.name(),
              "defrag",
              ClusterChangeLock.A_RESTART,
              lock -> locked(lock, wanted, guard));
    } catch (E2dException e) {
      if (done.isEmpty()) {
        throw e;
      }
      String message = e.getMessage() + ". Done so far: " + String.join("; ", done);
      throw new E2dException(e.code(), "order", "defrag", message, e);
    }
  }

  private List<String> locked(Lease lock, Predicate<DefragTarget> wanted, Guard guard)
      throws E2dException {
    try (Loop renewal = new Loop("lock renewal", Loop.LASTING, LOG::error)) {
      renewal.start("e2d-defrag-lock", LOCK_RENEWAL, LOCK_RENEWAL, () -> renew(lock));
      while (true) {
        if (!begun.isEmpty() && begun.size() < before.voters().size()) {
          guard.check();
        }
        // List the leases first: that may be slow, and the health check should be recent.
        Map<Long, Duration> leases = client.leases(before.leader().url(), SHORT_LEASE, DEADLINE);
        HealthyCluster now = awaitReady();
        Optional<DefragTarget> next =
            now.voters().stream().filter(v -> !begun.contains(v.id())).filter(wanted).findFirst();
        if (next.isEmpty()) {
          break;
        }
        parts.requireDisk(next.get());
        lock.renew();
        if (next.get().leads() && now.voters().size() > 1) {
          transferLeadership(now);
        } else {
          defragment(next.get(), now.leader(), leases);
        }
      }
    }
    disarm(HealthyCluster.require(client, before.reading()));
    return done;
  }

  private static void renew(Lease lock) {
    try {
      lock.renew();
    } catch (E2dException e) {
      LOG.debug("the lock is checked again before the next member: {}", e.getMessage());
    }
  }

  /**
   * Waits until the cluster is ready for the next defragmentation. Pauses first, so that clients
   * receive the responses that the previous defragmentation has delayed.
   */
  private HealthyCluster awaitReady() throws E2dException {
    long begin = parts.nanos().getAsLong();
    while (true) {
      try {
        parts.waiting().pause(REST_MILLIS);
        return parts.ready(before.reading());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new E2dException(ErrorCode.CANCELLED, "order", "defrag", "interrupted", e);
      } catch (E2dException e) {
        if (e.code() != ErrorCode.REFUSED_FOR_NOW || parts.since(begin).compareTo(PATIENCE) > 0) {
          throw e;
        }
      }
    }
  }

  /**
   * Transfers the leadership to another voter, because a leader renews no leases while it
   * defragments, so they could expire.
   */
  private void transferLeadership(HealthyCluster now) throws E2dException {
    if (++transfers > MAX_TRANSFERS) {
      throw HealthyCluster.refused("the leadership keeps returning to " + now.leader().name());
    }
    DefragTarget successor = now.voters().get(0);
    client.handOver(now.leader().url(), successor.id(), DEADLINE.multipliedBy(2));
    report("the leadership moved from " + now.leader().name() + " to " + successor.name());
  }

  private void defragment(DefragTarget member, DefragTarget leader, Map<Long, Duration> leases)
      throws E2dException {
    LOG.info("defragmenting {}", member.name());
    progress.accept("defragmenting " + member.name());
    begun.add(member.id());
    long begin = parts.nanos().getAsLong();
    try (Loop renewal = new Loop("lease renewal", Loop.LASTING, LOG::error)) {
      if (!member.leads()) {
        renewal.start(
            "e2d-defrag-leases",
            LEASE_RENEWAL,
            LEASE_RENEWAL,
            () -> keepAlive(leader, leases, begin));
      }
      client.defragment(member.url(), member.file().onlineTimeout());
      speed.record(member.file(), parts.since(begin));
    }
    report(
        "%s: %s before, %s after, in %s"
            .formatted(
                member.name(),
                HumanText.size(member.file().size()),
                HumanText.size(client.status(member.url(), PATIENCE).dbSize()),
                HumanText.millis(parts.since(begin).toMillis())));
  }

  /**
   * Renews leases on behalf of clients, which may be connected to the member that is defragmenting.
   * A lease is renewed once the defragmentation has lasted a third of its TTL, when a keep-alive is
   * due.
   */
  private void keepAlive(DefragTarget leader, Map<Long, Duration> leases, long begin) {
    try {
      for (Map.Entry<Long, Duration> lease : leases.entrySet()) {
        if (lease.getValue().dividedBy(3).compareTo(parts.since(begin)) <= 0) {
          client.renewLease(leader.url(), lease.getKey(), DEADLINE);
        }
      }
    } catch (E2dException e) {
      LOG.debug("the leases are renewed in the next round: {}", e.getMessage());
    }
  }

  private void disarm(HealthyCluster now) throws E2dException {
    if (!now.leader().isFull()) {
      return;
    }
    long fullSize = before.voters().stream().mapToLong(v -> v.file().size()).max().orElseThrow();
    for (DefragTarget voter : now.voters()) {
      if (!voter.hasSpace(fullSize)) {
        throw HealthyCluster.refused(
            "the alarm NOSPACE stays, because %s still takes %s of a quota of %s; delete keys, and run etcdctl compact and e2d defrag. If the quota is higher, run etcdctl alarm disarm"
                .formatted(
                    voter.name(),
                    HumanText.size(voter.file().size()),
                    HumanText.size(voter.file().quota())));
      }
    }
    client.acceptWrites(now.urls(), PATIENCE);
    report("the alarm NOSPACE was disarmed");
  }

  private void report(String line) {
    LOG.info("defragmentation: {}", line);
    done.add(line);
  }
}
