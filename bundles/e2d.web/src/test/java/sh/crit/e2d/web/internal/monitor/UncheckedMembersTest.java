package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.NodeStatusView;

/** A companion beside n1, whose fellow members serve clients only on their own machines. */
class UncheckedMembersTest {
  private static final String URL = "https://127.0.0.1:2379";

  @Test
  void theLocalMemberTellsWhetherTheClusterHasALeader() {
    Headline led = headline(2);
    assertTrue(led.isFine(), led.text());
    assertTrue(led.text().contains("n2 is the leader; n2 and n3 cannot be checked"), led.text());
    assertFalse(headline(0).isFine());
  }

  private static Headline headline(long leader) {
    List<MemberView> members = List.of(member(1), member(2), member(3));
    NodeStatusView status =
        new NodeStatusView(
            "n1",
            NodeStatus.RUNNING,
            "",
            "c1",
            3,
            members,
            "n2",
            "3.7.0",
            0,
            false,
            "https://n1:2380",
            URL,
            "",
            false,
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.of(CompanionView.NO_RECORDER),
            List.of(),
            List.of(),
            NodeStatusView.BackupHealth.PENDING);
    MemberStatus local =
        new MemberStatus(1, 1, leader, 2, 1, 10, 1, false, "3.7.0", List.of(), "", "", 1, 0, 1);
    Sampler.Sample sample = new Sampler.Sample(status, members);
    return new Diagnosis(
            ClusterState.of(sample, NodeReport.NONE, List.of(), url -> Optional.of(local)))
        .headline();
  }

  private static MemberView member(long id) {
    MemberView.Status status = id == 1 ? MemberView.Status.HEALTHY : MemberView.Status.UNKNOWN;
    return new MemberView(
        "n" + id,
        HexId.format(id),
        "https://n" + id + ":2380",
        URL,
        MemberView.Role.VOTER,
        status,
        0,
        0,
        Optional.empty(),
        "",
        "");
  }
}
