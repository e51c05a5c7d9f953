package sh.crit.e2d.web.internal.monitor;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.api.service.ExplanationView;
import sh.crit.e2d.api.service.PastOrderView;
import sh.crit.e2d.web.internal.history.TimelineEvent;
import sh.crit.e2d.web.internal.history.TimelineStore;

/** Turns changes of the cluster, decisions and orders into events. Used by one thread. */
final class EventRecorder {
  /** More than a node decides between two looks. */
  private static final int DECISIONS = 50;

  private final TimelineStore timeline;
  private final Consumer<TimelineEvent> shared;
  private Object newest = "";
  private Set<TimelineEvent> known = Set.of();
  private String cause = "";
  private long term;

  /**
   * @param shared gets the events that only this node knows of
   */
  EventRecorder(TimelineStore timeline, Consumer<TimelineEvent> shared) {
    this.timeline = timeline;
    this.shared = shared;
  }

  void record(Appliance appliance, ClusterState cluster, Headline headline, long now) {
    String node = cluster.status().node();
    if (!headline.cause().equals(cause)) {
      cause = headline.cause();
      timeline.add(
          new TimelineEvent(now, node, TimelineEvent.STATE, headline.text(), "", headline.level()));
    }
    if (cluster.serves() && cluster.term() != term) {
      term = cluster.term();
      String leader = cluster.leader().orElseThrow().name();
      timeline.add(new TimelineEvent(now, node, TimelineEvent.LEADER, leader, "term " + term, ""));
    }
    List<PastOrderView> orders = appliance.pastOrders();
    Object latest = List.of(appliance.explain(1), orders);
    if (!latest.equals(newest)) {
      newest = latest;
      List<TimelineEvent> all =
          Stream.concat(
                  appliance.explain(DECISIONS).stream().map(decision -> event(decision, node)),
                  orders.stream().map(order -> event(order, node)))
              .sorted(Comparator.comparingLong(TimelineEvent::time))
              .toList();
      all.stream().filter(event -> !known.contains(event)).forEach(shared.andThen(timeline::add));
      known = Set.copyOf(all);
    }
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
        TimelineEvent.DECISION,
        acts ? decision.step() : decision.reason(),
        acts ? decision.reason() : awaited,
        decision.outcome());
  }

  private static TimelineEvent event(PastOrderView order, String node) {
    return new TimelineEvent(
        millis(order.time()), node, TimelineEvent.ORDER, order.order(), "", order.outcome());
  }

  private static long millis(String time) {
    return Instant.parse(time).toEpochMilli();
  }
}
