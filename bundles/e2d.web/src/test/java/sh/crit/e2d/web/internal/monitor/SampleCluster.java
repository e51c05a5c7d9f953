package sh.crit.e2d.web.internal.monitor;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.web.internal.FakeSources;

/** Three members as n1 sees them. All is well and n2 leads, until a test changes that. */
final class SampleCluster {
  final Map<Integer, MemberView.Role> members = new TreeMap<>();
  final Map<Integer, MemberStatus> etcds = new HashMap<>();
  final Map<Integer, PeerReports.Peer> peers = new TreeMap<>();
  String clusterId = "c1";
  NodeStatus state = NodeStatus.RUNNING;
  NodeReport own = NodeReport.NONE;
  List<Notice> warnings = List.of();
  List<Notice> alarms = List.of();
  List<NodeStatusView.Report> reports = List.of();
  Optional<StandbyView> standby = Optional.empty();
  long revision = 10;
  List<HealthProblem> healthProblems = List.of();

  SampleCluster() {
    for (int id = 1; id <= 3; id++) {
      members.put(id, MemberView.Role.VOTER);
      etcd(id, 2, 5, 10);
    }
    peer(2, true, NodeStatus.RUNNING, true, NodeReport.NONE);
    peer(3, true, NodeStatus.RUNNING, true, NodeReport.NONE);
  }

  /**
   * @param inUse of a quota of 100 bytes
   */
  void etcd(int id, long leader, long term, long inUse) {
    etcds.put(
        id,
        new MemberStatus(
            1, id, leader, term, 20, revision, 90, false, "3.5.30", List.of(), "", "", inUse, 100,
            20));
  }

  void peer(int id, boolean reachable, NodeStatus status, boolean etcdRuns, NodeReport report) {
    peers.put(id, new PeerReports.Peer(info(id, status, etcdRuns), reachable, report));
  }

  static NodeInfo info(int id, NodeStatus status, boolean etcdRuns) {
    String host = "127.0.0." + id;
    return new NodeInfo(
        "n" + id,
        "instance" + id,
        "http://" + host + ":2380",
        "http://" + host + ":2379",
        new HostPort(host, 7980),
        3,
        "e2d",
        status,
        "its reason",
        etcdRuns,
        null,
        null,
        Optional.empty(),
        List.of(),
        Optional.of(Stance.ACTIVE),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** The node has told this of its machine. */
  void machine(int id, boolean reachable, String zone, MachineInfo.Tenure tenure) {
    NodeInfo was = info(id, NodeStatus.RUNNING, true);
    NodeInfo info =
        new NodeInfo(
            was.name(),
            was.instance(),
            was.peerUrl(),
            was.clientUrl(),
            was.gossip(),
            3,
            was.clusterToken(),
            was.status(),
            was.reason(),
            true,
            null,
            null,
            was.recovery(),
            was.recoveries(),
            was.stance(),
            was.rewind(),
            0,
            was.backup(),
            was.vitals(),
            Optional.of(new MachineInfo("", zone, tenure, List.of(), false)),
            Optional.empty());
    peers.put(id, new PeerReports.Peer(info, reachable, NodeReport.NONE));
  }

  /** Its machine is off. */
  void lose(int id) {
    etcds.remove(id);
    peer(id, false, NodeStatus.RUNNING, true, NodeReport.NONE);
  }

  ClusterState state() {
    List<MemberView> listed =
        members.entrySet().stream()
            .map(each ->
                FakeSources.member(
                    each.getKey(),
                    "n" + each.getKey(),
                    each.getValue(),
                    etcds.containsKey(each.getKey()) ? revision : 0))
            .toList();
    List<Notice> all = new ArrayList<>(Notice.concat(alarms, warnings));
    if (!listed.stream().allMatch(MemberView::answers)) {
      all.add(WarningCode.MEMBER_UNREACHABLE.of("not answering"));
    }
    if (listed.size() < 3) {
      all.add(WarningCode.MEMBERS_MISSING.of("too few voters"));
    }
    NodeStatusView status =
        new NodeStatusView(
            "n1",
            state,
            "own reason",
            clusterId,
            3,
            listed,
            "n2",
            "3.5.30",
            1,
            false,
            "http://127.0.0.1:2380",
            "http://127.0.0.1:2379",
            "",
            true,
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            Notice.messages(all),
            Notice.messages(alarms),
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            all,
            NodeStatusView.BackupHealth.OK,
            Optional.of(0L),
            reports,
            List.of());
    return ClusterState.of(
        new Sampler.Sample(status.with(standby).withHealthProblems(healthProblems), listed),
        own,
        List.copyOf(peers.values()),
        url -> Optional.ofNullable(etcds.get(url.charAt("http://127.0.0.".length()) - '0')));
  }
}
