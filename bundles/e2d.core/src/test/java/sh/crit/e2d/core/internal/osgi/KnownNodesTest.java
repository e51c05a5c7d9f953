package sh.crit.e2d.core.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.core.internal.HandScheduler;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.NodeStatusView;

/** Which nodes belong to the cluster of node n1. */
class KnownNodesTest {
  private final OperationBench bench = new OperationBench();

  private void reachable(String name, int node, Duration ago) {
    bench.reachable(name, node, ago, true, DataDescriptor.absent());
  }

  static MemberView member(String name, int node) {
    return new MemberView(
        name,
        "1",
        "http://10.0.0." + node + ":2380",
        "",
        MemberView.Role.VOTER,
        MemberView.Status.HEALTHY,
        1,
        1,
        Optional.empty(),
        "",
        "");
  }

  /** Node n1's knowledge of a cluster. */
  static NodeStatusView status(String leader, MemberView... members) {
    return new NodeStatusView(
        "n1",
        NodeStatus.RUNNING,
        "",
        "1",
        3,
        List.of(members),
        leader,
        "3.5.30",
        7,
        false,
        "http://10.0.0.1:2380",
        "http://10.0.0.1:2379",
        "10.0.0.1:7980",
        true,
        List.of("n1"),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(),
        NodeStatusView.BackupHealth.PENDING,
        Optional.empty(),
        List.of(),
        List.of());
  }

  private List<String> others(MemberView... members) {
    return new KnownNodes(
            status("n1", members), List.copyOf(bench.sightings), () -> HandScheduler.NOW)
        .others().stream().map(KnownNodes.Node::name).toList();
  }

  @Test
  void knowsAMemberThatWasNeverSeen() {
    reachable("n2", 2, Duration.ofSeconds(1));

    assertEquals(
        List.of("http://10.0.0.4:2380", "n2", "n3"),
        others(member("n1", 1), member("n2", 2), member("n3", 3), member("", 4)));
  }

  @Test
  void forgetsAnUnreachableNodeThatIsNotAMember() {
    reachable("n2", 2, Duration.ofMinutes(2));
    reachable("n3", 3, Duration.ofMinutes(2));

    assertEquals(List.of("n2"), others(member("n1", 1), member("n2", 2)));
    assertEquals(List.of("n2", "n3"), others(), "the members are unknown");
  }

  @Test
  void nodeWithANewAddressIsOneNode() {
    reachable("n2", 2, Duration.ofMinutes(2));
    reachable("n2", 5, Duration.ofSeconds(1));

    assertEquals(List.of("n2"), others(member("n1", 1), member("n2", 2)));
    assertEquals(List.of("n2"), others());
  }
}
