package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.step.LastVoter;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;

/**
 * Polls the cluster's state with quorum reads, through any member that answers. Used on the
 * decision thread only.
 */
final class ClusterPoller {
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** A longer deadline, so that a slow quorum does not look like a lost one. */
  private static final Duration PATIENT_DEADLINE = Duration.ofSeconds(9);

  private final EtcdCluster client;
  private final String clientUrl;
  private final LastVoter lastVoter;
  private final FactPoller<ClusterReading> watch;
  private volatile boolean patient;

  /** Whether the local etcd has served a quorum read since it was started. */
  private boolean hasServed;

  private boolean knowsMember;

  ClusterPoller(EngineParts parts, String clientUrl, Runnable onNews) {
    this.client = parts.cluster();
    this.clientUrl = clientUrl;
    this.lastVoter = new LastVoter(parts, clientUrl);
    this.watch = new FactPoller<>(parts.scheduler(), "etcd", onNews);
    watch.reset(new Fact.Unknown<>("not checked yet", "etcd", parts.scheduler().nanos(), true));
  }

  Fact<ClusterReading> fact() {
    return watch.fact();
  }

  List<Member> members() {
    return watch.fact().value().map(ClusterReading::members).orElse(List.of());
  }

  void bePatient(boolean slow) {
    patient = slow;
  }

  void refresh() {
    watch.refresh();
  }

  void poll(
      Duration interval,
      boolean running,
      Optional<DataDescriptor> data,
      List<PeerSighting> sightings) {
    fact().value().ifPresent(lastVoter::settleIfAlone);
    List<Member> members = members();
    boolean serves = fact().value().filter(c -> c.endpoint().equals(clientUrl)).isPresent();
    hasServed = running && (hasServed || serves);
    boolean wasLate = running && fact().problem().equals(clientUrl + ": no answer in time");
    boolean reconnects = wasLate || (hasServed && !serves);
    if (!knowsMember && !Endpoints.of(running, clientUrl, members, data, sightings).isEmpty()) {
      // The first endpoint has just become known, so read again without waiting for the interval.
      knowsMember = true;
      watch.refresh();
    }
    watch.poll(
        interval,
        () ->
            Endpoints.withOwn(
                readAfter(
                    members,
                    Endpoints.of(running, clientUrl, members, data, sightings),
                    reconnects),
                running,
                data,
                clientUrl));
  }

  /**
   * Reads the cluster, but skips the local etcd until the other members list it as a voter. A
   * learner cannot serve a quorum read, and does not answer at all while it starts.
   */
  private ClusterReading readAfter(List<Member> before, List<String> endpoints, boolean reconnects)
      throws E2dException {
    if (endpoints.contains(clientUrl) && isLearner(before)) {
      ClusterReading reading =
          read(endpoints.stream().filter(url -> !url.equals(clientUrl)).toList(), reconnects);
      if (isLearner(reading.members())) {
        return reading;
      }
    }
    return read(endpoints, reconnects);
  }

  /**
   * Whether the local member may be a learner. A learner has no client URL until it has started, so
   * it cannot be matched by URL.
   */
  private boolean isLearner(List<Member> members) {
    return members.stream().anyMatch(Member::learner)
        && members.stream().noneMatch(m -> !m.learner() && m.isServedAt(clientUrl));
  }

  /**
   * Reads the cluster. The deadline is longer if a timeout has closed the connection. All endpoints
   * share the deadline, and on a busy machine reconnecting takes longer than the usual share, so
   * the node would stay unready although its etcd is healthy.
   */
  private ClusterReading read(List<String> endpoints, boolean reconnects) throws E2dException {
    if (endpoints.isEmpty()) {
      throw new E2dException(
          ErrorCode.UNREACHABLE, "etcd.read", "", "no etcd member of this cluster is known yet");
    }
    return client.read(endpoints, patient || reconnects ? PATIENT_DEADLINE : DEADLINE);
  }
}
