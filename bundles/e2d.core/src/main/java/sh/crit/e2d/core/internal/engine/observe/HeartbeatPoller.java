package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.brain.Observation.Heartbeat;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Records when each member's etcd last answered. The leader's node probes all members one at a
 * time; other nodes probe only the members whose node is unreachable by gossip. Used on the
 * decision thread only.
 */
final class HeartbeatPoller {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Scheduler scheduler;
  private final EngineParts parts;
  private final Map<Long, Long> answered = new TreeMap<>();
  private boolean asking;
  private long nextNanos;

  HeartbeatPoller(EngineParts parts) {
    this.scheduler = parts.scheduler();
    this.parts = parts;
    this.nextNanos = scheduler.nanos();
  }

  List<Heartbeat> heartbeats() {
    List<Heartbeat> heartbeats = new ArrayList<>();
    answered.forEach((id, at) -> heartbeats.add(new Heartbeat(id, at)));
    return heartbeats;
  }

  /** Probes the members if the interval has passed. */
  void poll(Optional<ClusterReading> cluster, Optional<DataDescriptor> own, List<Member> unseen) {
    long self = own.filter(DataDescriptor::isIntact).map(DataDescriptor::memberId).orElse(0L);
    boolean leads = cluster.filter(c -> self != 0 && c.leaderId() == self).isPresent();
    if ((!leads && unseen.isEmpty()) || asking || scheduler.nanos() < nextNanos) {
      return;
    }
    List<Member> others =
        (leads ? cluster.get().members() : unseen).stream().filter(m -> m.id() != self).toList();
    long clusterId =
        cluster
            .map(ClusterReading::clusterId)
            .or(() -> own.map(DataDescriptor::clusterId))
            .orElse(0L);
    scheduler.callBrief(
        "pulse", () -> ask(MemberProbe.of(parts, clusterId), others), this::answered);
    asking = true;
  }

  /**
   * Probes the members one at a time, because a cluster is small. A member that does not answer
   * takes a full timeout.
   */
  private Map<Long, Long> ask(MemberProbe probe, List<Member> members) {
    Map<Long, Long> alive = new TreeMap<>();
    for (Member member : members) {
      if (probe.answers(member)) {
        alive.put(member.id(), scheduler.nanos());
      }
    }
    return alive;
  }

  private void answered(Scheduler.Result<Map<Long, Long>> result) {
    asking = false;
    nextNanos = scheduler.nanos() + INTERVAL.toNanos();
    if (result.ok()) {
      answered.putAll(result.value());
    }
  }
}
