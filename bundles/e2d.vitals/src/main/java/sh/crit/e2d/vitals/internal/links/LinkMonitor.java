package sh.crit.e2d.vitals.internal.links;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.doctor.PortProbe;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Port;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.runtime.Loop;

/** Probes the ports and clocks of the other nodes in the background. Thread-safe. */
public final class LinkMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LinkMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** The probe interval on systems where etcd notices the probes, and may log each of them. */
  private static final Duration LONG_INTERVAL = Duration.ofMinutes(5);

  /**
   * Clocks are compared only once in this many probe rounds, because asking a node for its time
   * costs more than all probes of a round, and clocks drift slowly.
   */
  private static final int TURNS_PER_CLOCK = 3;

  private final Gossip gossip;
  private final Questions questions;
  private final Gossip.Subscription answering;
  private final Loop loop = new Loop("the probing of other nodes", Loop.BRIEF, LOG::error);
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.named("e2d-probe"));
  private volatile Map<Map<Port, HostPort>, LinkHistory> histories = Map.of();
  private long turns;

  LinkMonitor(Gossip gossip, Questions questions) {
    this.gossip = gossip;
    this.questions = questions;
    this.answering = ClockQuestion.answer(questions);
  }

  /** Starts probing the other nodes, and starts answering their requests for this node's time. */
  public static LinkMonitor start(Gossip gossip, Questions questions) {
    LinkMonitor watch = new LinkMonitor(gossip, questions);
    watch.loop.start(
        "e2d-links",
        Duration.ZERO,
        PortProbe.isUnnoticed() ? INTERVAL : LONG_INTERVAL,
        () -> watch.turn(watch.threads));
    return watch;
  }

  /**
   * Starts one round of probes without waiting for them, so that a slow node does not delay the
   * probes of another.
   */
  synchronized void turn(Executor executor) {
    if (threads.isShutdown()) {
      return;
    }
    forgetOutdated();
    Map<Map<Port, HostPort>, LinkHistory> next = new LinkedHashMap<>();
    for (OtherNode node :
        isWaitingForCluster() ? OtherNode.all(gossip) : OtherNode.reachable(gossip)) {
      LinkHistory history = histories.getOrDefault(node.ports(), new LinkHistory(node));
      next.put(node.ports(), history);

      history.update(node);
      node.ports().forEach((port, address) -> executor.execute(() -> history.probe(port, address)));
      if (turns % TURNS_PER_CLOCK == 0) {
        executor.execute(() -> ClockQuestion.ask(questions, node).ifPresent(history::compare));
      }
    }
    histories = next;
    turns++;
  }

  /**
   * Returns the links to the nodes that have been reachable, in the order of their peer URLs. Does
   * not block.
   */
  public List<Measurements.Link> links() {
    forgetOutdated();
    List<Measurements.Link> links = new ArrayList<>();
    histories.values().forEach(history -> history.link().ifPresent(links::add));
    return links;
  }

  /**
   * Returns warnings about the ports that this node cannot reach; empty unless this node is waiting
   * for the cluster. Does not block.
   */
  public List<String> warnings() {
    if (!isWaitingForCluster()) {
      return List.of();
    }
    forgetOutdated();
    return histories.values().stream().flatMap(history -> history.warning().stream()).toList();
  }

  private void forgetOutdated() {
    List<PeerSighting> sightings = gossip.sightings();
    histories.values().forEach(history -> history.forgetIfOutdated(sightings));
  }

  private boolean isWaitingForCluster() {
    NodeStatus status = gossip.published().map(NodeInfo::status).orElse(NodeStatus.RUNNING);
    return status != NodeStatus.RUNNING && status != NodeStatus.STOPPING;
  }

  @Override
  public synchronized void close() {
    loop.close();
    answering.close();
    threads.shutdownNow();
  }
}
