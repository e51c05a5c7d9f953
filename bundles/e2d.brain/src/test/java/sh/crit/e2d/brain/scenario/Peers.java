package sh.crit.e2d.brain.scenario;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.OwnerInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.cluster.RecoveryBallot;
import sh.crit.e2d.internal.cluster.RecoveryRecord;

/**
 * What was heard of a peer. By default it was heard one second ago and waits, without data and
 * promises.
 */
final class Peers {
  private final int node;
  private String name;
  private HostPort gossip;
  private String instance;
  private int size;
  private String token;
  private NodeStatus status = NodeStatus.WAITING;
  private boolean etcd;
  private DataDescriptor data = DataDescriptor.absent();
  private final List<Ballot> votes = new ArrayList<>();
  private boolean committed;
  private Optional<RecoveryBallot> recovery = Optional.empty();
  private final List<RecoveryRecord> recoveries = new ArrayList<>();
  private Optional<InPlaceRestoreRecord> inPlaceRestore = Optional.empty();
  private Optional<Stance> stance = Optional.empty();
  private long removedBy;
  private Optional<OwnerInfo> owner =
      Optional.of(new OwnerInfo("", "", OwnerInfo.State.NONE, "", "", ""));
  private Optional<MachineInfo> machine = Optional.empty();
  private Optional<BackupState> backup = Optional.empty();
  private Duration age = Duration.ofSeconds(1);

  private Peers(int node, int size, String token) {
    this.node = node;
    this.name = "n" + node;
    this.gossip = Terms.gossip(node);
    this.instance = "i" + node;
    this.size = size;
    this.token = token;
  }

  static PeerSighting reachable(Words words, int size, String token) {
    Peers peer = new Peers(Terms.node(words), size, token);
    while (words.more()) {
      peer.take(words);
    }
    return new PeerSighting(peer.info(), Facts.before(peer.age));
  }

  private void take(Words words) {
    String word = words.take("a word about the peer");
    switch (word) {
      case "last" -> age = Terms.ago(words);
      case "named" -> name = words.take("a name");
      case "at" -> gossip = new HostPort(words.take("a host name"), gossip.port());
      case "instance" -> instance = words.take("an instance");
      case "size" -> size = words.number("a size");
      case "token" -> token = words.take("a token");
      case "status" -> status = words.oneOf(NodeStatus.class);
      case "running" -> etcd = true;
      case "data" -> data = Terms.data(words, node, name);
      case "promised" -> votes.add(Terms.ballot(words));
      case "recovery" -> recovery = Optional.of(Terms.recovery(words));
      case "recovered" -> recoveries.add(Terms.recovered(words));
      case "rewind" -> inPlaceRestore = Optional.of(Terms.inPlaceRestore(words));
      case "paused" -> stance = Optional.of(Stance.PAUSED);
      case "left" -> stance = Optional.of(Stance.LEFT);
      case "removed-by" -> removedBy = Terms.cluster(words);
      case "backup" -> backup = Optional.of(Terms.backup(words));
      case "machine" -> machine = Optional.of(machine(words));
      case "replaced" ->
          owner = Optional.of(new OwnerInfo("", "", OwnerInfo.State.NONE, "cluster c9", "", ""));
      case "owner" -> owner = Optional.of(new OwnerInfo("", "", OwnerInfo.State.OWNER, "", "", ""));
      case "too-old" -> owner = Optional.empty();
      case "committed" -> committed = true;
      default -> throw words.unknown(word);
    }
  }

  private NodeInfo info() {
    return new NodeInfo(
        name,
        instance,
        Terms.peerUrl(node),
        Terms.clientUrl(node),
        gossip,
        size,
        token,
        status,
        "",
        etcd,
        data,
        new BootstrapRecord(votes, committed),
        recovery,
        recoveries,
        stance,
        inPlaceRestore,
        removedBy,
        backup,
        Optional.empty(),
        machine,
        owner);
  }

  private MachineInfo machine(Words words) {
    MachineInfo.Tenure tenure = words.oneOf(MachineInfo.Tenure.class);
    String zone = words.accept("zone") ? words.take("a zone") : "";
    boolean losesVolume = !words.accept("keeps-volumes");
    return new MachineInfo(
        "m" + node,
        zone,
        tenure,
        words.accept("knew") ? Machines.placements(words) : List.of(),
        losesVolume);
  }
}
