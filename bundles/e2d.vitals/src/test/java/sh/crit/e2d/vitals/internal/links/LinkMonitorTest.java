package sh.crit.e2d.vitals.internal.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static sh.crit.e2d.vitals.internal.links.ScriptedGossip.closedPort;
import static sh.crit.e2d.vitals.internal.links.ScriptedGossip.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.doctor.ClockOffset;
import sh.crit.e2d.doctor.PortProbe;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Port;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/** Probes real ports, behind which no program accepts connections. */
class LinkMonitorTest {
  /** The node stays present however slowly the test runs. */
  private static final Duration NOW = Duration.ofHours(-1);

  private final ScriptedGossip gossip = new ScriptedGossip();
  private final LinkMonitor watch = new LinkMonitor(gossip, gossip);
  private final HostPort closed = closedPort();
  private ServerSocket listener;
  private HostPort open;

  @BeforeEach
  void listen() throws IOException {
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    open = new HostPort("127.0.0.1", listener.getLocalPort());
  }

  @AfterEach
  void close() throws IOException {
    watch.close();
    listener.close();
  }

  private void turns(int count) {
    for (int i = 0; i < count; i++) {
      watch.turn(Runnable::run);
    }
  }

  private List<Port> unreachable() {
    return watch.links().get(0).unreachable();
  }

  @Test
  void aPortIsUnreachableAfterThreeFailures() {
    gossip.hear(node("n2", closed, open, NodeStatus.RUNNING), NOW);
    turns(2);
    assertEquals(List.of(), unreachable());
    turns(1);
    assertEquals(List.of(Port.PEER), unreachable());
    assertEquals(List.of(), watch.warnings());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void probesDoNotFillTheQueueOfAHungProgram() {
    gossip.hear(node("n2", open, open, NodeStatus.RUNNING), NOW);
    turns(21);
    assertEquals(List.of(), unreachable());
  }

  @Test
  void anEtcdThatStopsOrDoesNotRunMayRefuse() {
    for (NodeStatus status : List.of(NodeStatus.STOPPING, NodeStatus.WAITING)) {
      gossip.hear(node("n2", closed, open, status), NOW);
      turns(3);
      assertEquals(List.of(), unreachable());
    }
  }

  @Test
  void anUnreachableNodeIsProbedUntilItReturnsOrIsLongGone() {
    NodeInfo other = node("n2", closed, closed, NodeStatus.RUNNING);
    gossip.hear(other, Duration.ofSeconds(10));
    turns(3);
    assertEquals(List.of(Port.values()), unreachable());
    gossip.hear(other, NOW);
    assertEquals(List.of(), unreachable());
    gossip.hear(other, Duration.ofMinutes(2));
    turns(1);
    assertEquals(List.of(), watch.links());
  }

  @Test
  void aWaitingNodeNamesAddressesThatItNeverSeen() {
    HostPort own = closedPort();
    gossip.publish(
        node(
            "n1",
            own,
            own,
            NodeStatus.DEGRADED,
            new Member(2, "n2", List.of("https://" + closed), List.of(), false)));
    // This name fails without a question to a name server.
    gossip.seeds(List.of(own, open, new HostPort("[x", 1)));
    turns(3);
    assertLinesMatch(
        List.of(
            "this node cannot reach the peer port of n2 at " + closed + ": connection refused; .+",
            "this node cannot reach the gossip port at .x:1: no such name; .+"),
        watch.warnings());
    assertEquals(List.of(), watch.links());
  }

  @Test
  void theClockIsAskedFor() {
    gossip.responders.put(
        ClockQuestion.TOPIC, text -> Long.toString(System.currentTimeMillis() - 90_000));
    gossip.hear(node("n2", open, open, NodeStatus.RUNNING), NOW);
    turns(1);
    assertEquals(-1, watch.links().get(0).clockAheadMillis() / 60_000);
  }

  @Test
  void delaysChangeNoFigure() {
    gossip.hear(node("n2", open, open, NodeStatus.RUNNING), NOW);
    LinkHistory history = new LinkHistory(OtherNode.reachable(gossip).get(0));
    history.compare(new ClockOffset(2_040, 2_050));
    history.compare(new ClockOffset(-500, 2_400));
    for (long millis : new long[] {300, 1, 4, 900, 3, 2, 80, 4, 4, 3, 5, 700}) {
      history.add(Port.PEER, new PortProbe(open, PortProbe.Outcome.OPEN, millis));
    }
    assertEquals(
        new Measurements.Link("https://" + open, List.of(), 1, 2_000),
        history.link().orElseThrow());
    history.compare(new ClockOffset(-900, 900));
    for (int i = 0; i < 9; i++) {
      history.add(Port.PEER, new PortProbe(open, PortProbe.Outcome.OPEN, 200));
    }
    assertEquals(
        new Measurements.Link("https://" + open, List.of(), 200, 0), history.link().orElseThrow());
  }
}
