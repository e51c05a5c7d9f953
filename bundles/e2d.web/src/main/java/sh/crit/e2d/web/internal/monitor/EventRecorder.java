package sh.crit.e2d.web.internal.monitor;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealingCause;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.operation.PastOperationView;
import sh.crit.e2d.web.internal.history.TimelineEvent;
import sh.crit.e2d.web.internal.history.TimelineStore;

/**
 * Records timeline events for changes of the cluster's state, for this node's decisions, and for
 * operators' commands. Not thread-safe.
 */
final class EventRecorder {
  /** How many recent decisions are read. This is more than a node makes between two polls. */
  private static final int DECISIONS = 50;

  /**
   * An automatic repair up to this long before this recorder was created still counts as new,
   * because the previous recorder may have missed it.
   */
  private static final long OVERLAP_MILLIS = 10_000;

  private final TimelineStore timeline;
  private final Consumer<TimelineEvent> shared;
  private Object newest = "";
  private Set<TimelineEvent> known = Set.of();
  private String cause = "";
  private List<String> leadership = List.of();
  private List<String> ailing = List.of();

  /** Automatic repairs before this time are not reported. This applies only to the first poll. */
  private long reportedUntil;

  /**
   * @param shared receives the events that only this node knows of, to send them to other nodes
   */
  EventRecorder(TimelineStore timeline, Consumer<TimelineEvent> shared, long now) {
    this.reportedUntil = now - OVERLAP_MILLIS;
    this.timeline = timeline;
    this.shared = shared;
  }

  /**
   * Records new events, and returns the automatic repair steps that this node has completed since
   * the last call.
   */
  List<ExplanationView> record(
      NodeService nodeService, ClusterState cluster, Headline headline, long now) {
    String node = cluster.status().node();
    if (cause.isEmpty()) {
      ProcessHandle.current()
          .info()
          .startInstant()
          .ifPresent(start ->
              timeline.add(
                  new TimelineEvent(
                      start.toEpochMilli(), node, TimelineEvent.START, "e2d has started", "", "")));
    }
    if (!headline.cause().equals(cause)) {
      cause = headline.cause();
      timeline.add(
          new TimelineEvent(now, node, TimelineEvent.STATE, headline.text(), "", headline.level()));
    }
    if (cluster.leader().isPresent() && !cluster.status().members().isEmpty()) {
      recordLeader(cluster, now);
    }
    recordHealthProblems(cluster.status().ailments(), now);
    return recordActions(nodeService, node);
  }

  /**
   * Records a change of the leader or term. The cluster ID is included, because a restored cluster
   * has the same member names and counts its terms from the start again.
   */
  private void recordLeader(ClusterState cluster, long now) {
    NodeStatusView status = cluster.status();
    String leader = cluster.leader().orElseThrow().name();
    String term =
        "term "
            + cluster.term()
            + (status.clusterId().isEmpty() ? "" : " of cluster " + status.clusterId());
    if (!leadership.equals(List.of(leader, term))) {
      leadership = List.of(leader, term);
      timeline.add(new TimelineEvent(now, status.node(), TimelineEvent.LEADER, leader, term, ""));
    }
  }

  private void recordHealthProblems(List<HealthProblem> healthProblems, long now) {
    for (HealthProblem each : healthProblems) {
      if (!ailing.containsAll(HealthProblemText.essence(List.of(each)))) {
        timeline.add(
            new TimelineEvent(
                now,
                each.member(),
                TimelineEvent.HEALTH_PROBLEM,
                each.summary(),
                each.remedy(),
                ""));
      }
    }
    ailing = HealthProblemText.essence(healthProblems);
  }

  private List<ExplanationView> recordActions(NodeService nodeService, String node) {
    List<PastOperationView> operations = nodeService.pastOperations();
    Object latest = List.of(nodeService.explain(1), operations);
    if (latest.equals(newest)) {
      return List.of();
    }
    newest = latest;
    List<ExplanationView> decisions = nodeService.explain(DECISIONS);
    List<ExplanationView> healed =
        Stream.of(HealingCause.values())
            .flatMap(healing -> healing.lastIn(decisions).stream())
            .filter(
                step -> millis(step.time()) >= reportedUntil && !known.contains(event(step, node)))
            .toList();
    List<TimelineEvent> all =
        Stream.concat(
                decisions.stream().map(decision -> event(decision, node)),
                operations.stream().map(operation -> event(operation, node)))
            .sorted(Comparator.comparingLong(TimelineEvent::time))
            .toList();
    all.stream().filter(event -> !known.contains(event)).forEach(shared.andThen(timeline::add));
    known = Set.copyOf(all);
    reportedUntil = 0;
    return healed;
  }

  private static TimelineEvent event(ExplanationView decision, String node) {
    boolean acts = !decision.step().isEmpty();
    String awaited =
        decision.waitingFor().isEmpty()
            ? ""
            : "waits for " + String.join("; ", decision.waitingFor());
    return new TimelineEvent(
        millis(decision.time()),
        node,
        HealingCause.of(decision).isPresent() ? TimelineEvent.HEALING : TimelineEvent.DECISION,
        acts ? decision.step() : decision.reason(),
        acts ? decision.reason() : awaited,
        decision.outcome());
  }

  private static TimelineEvent event(PastOperationView operation, String node) {
    return new TimelineEvent(
        millis(operation.time()),
        node,
        TimelineEvent.ORDER,
        operation.order(),
        "",
        operation.outcome());
  }

  private static long millis(String time) {
    return Instant.parse(time).toEpochMilli();
  }
}
