package sh.crit.e2d.core.internal;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.LocalNode;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.brain.SuccessorSigns;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;

/** Observations of a node in a cluster of three that hears no other. */
public final class Observations {
  public static final HostPort GOSSIP = new HostPort("10.0.0.1", 7980);
  public static final String PEER_URL = "http://10.0.0.1:2380";
  public static final String CLIENT_URL = "http://10.0.0.1:2379";

  private Observations() {}

  /** Intact data of member 1, a voter or a learner, beside two voters. */
  public static DataDescriptor intact(boolean learner) {
    List<Member> members = List.of(member(1, learner), member(2, false), member(3, false));
    return new DataDescriptor(
        DataDescriptor.State.INTACT, 0xc1, 1, "n1", 3, 3, 95, 40, members, "");
  }

  private static Member member(int node, boolean learner) {
    String url = "http://10.0.0." + node + ":2380";
    return new Member(node, "n" + node, List.of(url), List.of(), learner);
  }

  /** An exit of etcd. */
  public static EtcdExit ended(EtcdExit.Reason reason, String detail) {
    return new EtcdExit(reason, 1, detail);
  }

  /**
   * The observation of a node with this data.
   *
   * @return an observation with or without a running etcd, and with its last exit
   */
  public static Observation of(DataDescriptor data, boolean running, Optional<EtcdExit> lastExit) {
    return new Observation(
        new LocalNode("n1", "i1", PEER_URL, CLIENT_URL, GOSSIP),
        new Observation.LocalEtcd(
            new EtcdProcessState(running, running ? 7 : 0, false, 1, lastExit),
            new Fact.Known<>(data, "data directory", 9),
            Measurements.NONE,
            0),
        NodeState.NEW.withName("n1").withHeldData(true),
        new Observation.Peers(
            new Fact.Known<>(List.of(), "discovery", 9),
            List.of(),
            List.of(),
            SuccessorSigns.NONE,
            PlatformReport.NONE),
        Fact.Unknown.failed("nobody answers", "cluster", 9),
        new Fact.Known<>(BackupState.NOT_CONFIGURED, "configuration", 9),
        Optional.empty(),
        0);
  }
}
