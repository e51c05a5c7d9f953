package sh.crit.e2d.testkit.sim.etcd;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/** The first steps of etcd: it uses existing data, creates new data, or refuses to start. */
final class EtcdStartup {
  private final EtcdNet net;
  private final EtcdHost host;
  private final EtcdServer server;
  private final EtcdLaunch launch;

  EtcdStartup(EtcdNet net, EtcdHost host, EtcdServer server, EtcdLaunch launch) {
    this.net = net;
    this.host = host;
    this.server = server;
    this.launch = launch;
  }

  /** Returns the data to run on; empty if the server has ended with an error. */
  Optional<MemberData> begin() {
    if (host.disk().isFull()) {
      return refuse(EtcdExit.Reason.DISK_FULL, "no space left on device");
    }
    if (host.disk().takeMisread() || host.disk().isCorrupt()) {
      return refuse(EtcdExit.Reason.CORRUPT, "walpb: crc mismatch");
    }
    if (host.disk().data().isPresent() && launch.mode() == EtcdLaunch.Mode.RECOVER) {
      return recover(host.disk().data().get());
    }
    if (host.disk().data().isPresent()) {
      return host.disk().data();
    }
    return switch (launch.mode()) {
      case RESTART, RECOVER -> refuse(EtcdExit.Reason.CRASHED, "there is no data to restart with");
      case BOOTSTRAP -> found();
      case JOIN -> join();
    };
  }

  private Optional<MemberData> recover(MemberData data) {
    net.listener.recovering(host.node(), data);
    data.forceNew();
    net.listener.recovered(data);
    return Optional.of(data);
  }

  private Optional<MemberData> found() {
    List<ListedMember> listedMembers = listedMembers(launch.initialCluster(), launch.token());
    Optional<ListedMember> own =
        listedMembers.stream()
            .filter(s -> s.peerUrl().equals(host.peerUrl()) && s.name().equals(launch.name()))
            .findFirst();
    if (own.isEmpty()) {
      return refuse(EtcdExit.Reason.BAD_FLAGS, "couldn't find local name in the initial cluster");
    }
    if (remote().flatMap(m -> m.listed(own.get().id())).filter(EtcdStartup::ran).isPresent()) {
      return refuse(EtcdExit.Reason.ALREADY_BOOTSTRAPPED, "member has already been bootstrapped");
    }
    return create(
        new MemberData(
            clusterId(listedMembers),
            own.get().id(),
            launch.name(),
            RaftMembership.of(listedMembers)));
  }

  private static boolean ran(ListedMember listed) {
    return !listed.clientUrl().isEmpty();
  }

  static List<ListedMember> listedMembers(List<Ballot.InitialMember> initialMembers, String token) {
    return initialMembers.stream()
        .map(f ->
            new ListedMember(Ids.ofMember(f.peerUrl(), token), f.name(), f.peerUrl(), "", false))
        .toList();
  }

  static long clusterId(List<ListedMember> listedMembers) {
    return Ids.ofCluster(listedMembers.stream().map(ListedMember::id).toList());
  }

  private Optional<MemberData> join() {
    Optional<EtcdServer> peer = remoteServer();
    if (peer.isEmpty()) {
      return refuse(EtcdExit.Reason.CRASHED, "cannot fetch cluster info from peer urls");
    }
    RaftMembership there = peer.get().raft().membership();
    List<String> listed =
        there.listedMembers().stream().map(ListedMember::peerUrl).sorted().toList();
    List<String> remoteMembers =
        launch.initialCluster().stream().map(Ballot.InitialMember::peerUrl).sorted().toList();
    Optional<ListedMember> own =
        there.listedMembers().stream().filter(s -> s.peerUrl().equals(host.peerUrl())).findFirst();
    if (!listed.equals(remoteMembers) || own.isEmpty()) {
      return refuse(EtcdExit.Reason.CRASHED, "error validating peerURLs: member count is unequal");
    }
    return create(new MemberData(peer.get().clusterId(), own.get().id(), launch.name(), null));
  }

  private Optional<EtcdServer> remoteServer() {
    return launch.initialCluster().stream()
        .map(Ballot.InitialMember::peerUrl)
        .filter(url -> !url.equals(host.peerUrl()))
        .flatMap(url -> net.reachable(host.node(), url).stream())
        .filter(s -> !s.raft().membership().listedMembers().isEmpty())
        .findFirst();
  }

  private Optional<RaftMembership> remote() {
    return remoteServer().map(s -> s.raft().membership());
  }

  private Optional<MemberData> create(MemberData data) {
    host.disk().write(data);
    net.listener.created(host.node(), data);
    return Optional.of(data);
  }

  private Optional<MemberData> refuse(EtcdExit.Reason reason, String detail) {
    server.exit(reason, detail);
    return Optional.empty();
  }
}
