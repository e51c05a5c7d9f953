package sh.crit.e2d.testkit.sim.etcd;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.testkit.sim.SimNetwork.Channel;
import sh.crit.e2d.testkit.sim.stubs.EtcdClusterStub;

/** A client on one machine. Each call returns at once; its caller adds the delay. */
public final class SimEtcdClient implements EtcdClusterStub {
  private static final double LEFT_IN_DOUBT = 0.08;

  private final EtcdNet net;
  private final int node;

  public SimEtcdClient(EtcdNet net, int node) {
    this.net = net;
    this.node = node;
  }

  @Override
  public ClusterReading read(List<String> endpoints, Duration deadline) throws E2dException {
    EtcdServer endpoint = endpoint(endpoints);
    MemberData leader = endpoint.leader().orElseThrow().data();
    RaftMembership members = endpoint.leader().orElseThrow().raft().membership();
    return new ClusterReading(
        leader.clusterId,
        members.members(),
        leader.memberId,
        leader.term,
        leader.commit,
        net.hosts().get(endpoint.node()).clientUrl());
  }

  /** Returns the first member that answers with a proven quorum. */
  private EtcdServer endpoint(List<String> endpoints) throws E2dException {
    boolean answered = false;
    for (String url : endpoints) {
      Optional<EtcdServer> server = serving(url);
      if (server.isPresent()) {
        answered = true;
        if (!learns(server.get()) && hasQuorum(server.get())) {
          return server.get();
        }
      }
    }
    throw answered
        ? failure(ErrorCode.NO_QUORUM, "etcdserver: no leader")
        : failure(ErrorCode.UNREACHABLE, "context deadline exceeded");
  }

  private Optional<EtcdServer> serving(String url) {
    return net.byClientUrl(url)
        .filter(h -> net.network.connected(Channel.CLIENT, node, h.node()))
        .flatMap(EtcdHost::server)
        .filter(EtcdServer::serves);
  }

  private static boolean learns(EtcdServer server) {
    return server
        .raft()
        .membership()
        .listed(server.memberId())
        .filter(ListedMember::learner)
        .isPresent();
  }

  /** Whether the leader that this member follows could confirm its leadership now. */
  private static boolean hasQuorum(EtcdServer member) {
    Optional<EtcdServer> leader = member.leader();
    if (leader.isEmpty() || !leader.get().raft().committedInTerm()) {
      return false;
    }
    EtcdServer l = leader.get();
    RaftMembership membership = l.raft().membership();
    long confirming =
        membership.listedMembers().stream()
            .filter(s -> !s.learner())
            .filter(s -> s.id() == l.memberId() || confirms(l, s))
            .count();
    return confirming >= membership.quorum();
  }

  private static boolean confirms(EtcdServer leader, ListedMember listed) {
    return leader
        .peer(listed)
        .filter(p -> !p.isStuck())
        .filter(p -> p.data().term == leader.data().term && p.clusterId() == leader.clusterId())
        .isPresent();
  }

  @Override
  public MemberStatus status(String endpoint, Duration deadline) throws E2dException {
    EtcdServer s =
        serving(endpoint)
            .orElseThrow(() -> failure(ErrorCode.UNREACHABLE, "context deadline exceeded"));
    MemberData d = s.data();
    return new MemberStatus(
        d.clusterId,
        d.memberId,
        s.raft().leader(),
        d.term,
        d.lastIndex(),
        d.commit + d.revisionJump,
        0,
        learns(s),
        "3.5.30",
        List.of(),
        "",
        "",
        0,
        0,
        d.lastIndex());
  }

  @Override
  public List<Member> known(String endpoint, Duration deadline) throws E2dException {
    return serving(endpoint)
        .orElseThrow(() -> failure(ErrorCode.UNREACHABLE, "context deadline exceeded"))
        .raft()
        .membership()
        .members();
  }

  @Override
  public Member addLearner(List<String> endpoints, String peerUrl, Duration deadline)
      throws E2dException {
    EtcdServer endpoint = endpoint(endpoints);
    StrictRules.mayAdd(endpoint, peerUrl);
    long id = Ids.ofMember(peerUrl, "added at " + net.world.happened());
    ListedMember listed = new ListedMember(id, "", peerUrl, "", true);
    change(endpoint, new RaftCommand.Add(listed));
    return listed.member();
  }

  @Override
  public void readdress(List<String> endpoints, long memberId, String peerUrl, Duration deadline)
      throws E2dException {
    EtcdServer endpoint = endpoint(endpoints);
    StrictRules.mayReaddress(endpoint, memberId, peerUrl);
    change(endpoint, new RaftCommand.Readdress(memberId, peerUrl));
  }

  @Override
  public void downgrade(List<String> endpoints, String version, Duration deadline) {
    throw new UnsupportedOperationException("there is one version of etcd in a simulation");
  }

  @Override
  public void promote(List<String> endpoints, long memberId, Duration deadline)
      throws E2dException {
    EtcdServer endpoint = endpoint(endpoints);
    StrictRules.mayPromote(endpoint.leader().orElseThrow(), memberId);
    change(endpoint, new RaftCommand.Promote(memberId));
  }

  @Override
  public void moveLeader(List<String> endpoints, long memberId, Duration deadline)
      throws E2dException {
    EtcdServer leader = endpoint(endpoints).leader().orElseThrow();
    if (!net.handsOver) {
      leader.raft().stepDown();
    } else if (leader.memberId() != memberId) {
      handOver(leader, memberId);
    }
  }

  private void handOver(EtcdServer leader, long memberId) throws E2dException {
    Optional<EtcdServer> next =
        leader.raft().membership().listed(memberId).flatMap(leader::peer).filter(s -> !s.isStuck());
    if (next.isPresent() && net.network.connected(Channel.CLIENT, node, leader.node())) {
      net.atOnce(() -> leader.raft().replication().sendTo(memberId));
      net.atOnce(next.get().raft()::takeOver);
    }
    if (next.filter(EtcdServer::leads).isEmpty()) {
      throw failure(ErrorCode.UNREACHABLE, "context deadline exceeded");
    }
    net.listener.handedOver(node, leader.node(), next.get().node());
  }

  /** These etcds always learn at once what is committed, so one that answers is enough. */
  @Override
  public void settle(String endpoint, Duration deadline) throws E2dException {
    status(endpoint, deadline);
  }

  /** Databases have no quota here. */
  @Override
  public void acceptWrites(List<String> endpoints, Duration deadline) {}

  @Override
  public void defragment(String endpoint, Duration deadline) throws E2dException {
    if (serving(endpoint).isEmpty()) {
      throw failure(ErrorCode.UNREACHABLE, "context deadline exceeded");
    }
  }

  @Override
  public void remove(List<String> endpoints, long memberId, Duration deadline) throws E2dException {
    EtcdServer endpoint = endpoint(endpoints);
    StrictRules.mayRemove(endpoint, memberId);
    change(endpoint, new RaftCommand.Remove(memberId));
  }

  /** Appends one more entry, which records on disk that the earlier ones are committed. */
  public void settle(List<String> endpoints) {
    try {
      commit(endpoint(endpoints).leader().orElseThrow(), new RaftCommand.Nothing());
    } catch (E2dException e) {
      net.world.note("n%d cannot record what was committed: %s", node + 1, e.getMessage());
    }
  }

  private void change(EtcdServer endpoint, RaftCommand change) throws E2dException {
    EtcdServer leader = endpoint.leader().orElseThrow();
    if (leader.raft().membershipPending()) {
      throw failure(ErrorCode.REFUSED_FOR_NOW, "etcdserver: unhealthy cluster");
    }
    net.world.note("n%d asks cluster %s to %s", node + 1, Ids.brief(leader.clusterId()), change);
    commit(leader, change);
  }

  /** Writes as a client of the cluster; returns the index if the write was acknowledged. */
  public OptionalLong put(String endpoint, long write) {
    Optional<EtcdServer> server = serving(endpoint).filter(s -> !learns(s));
    Optional<EtcdServer> leader = server.flatMap(EtcdServer::leader);
    if (leader.isEmpty()) {
      return OptionalLong.empty();
    }
    try {
      int index = commit(leader.get(), new RaftCommand.Put(write));
      net.listener.acknowledged(leader.get().data(), index);
      return OptionalLong.of(index);
    } catch (E2dException e) {
      net.world.note("write %d through %s: %s", write, endpoint, e.getMessage());
      return OptionalLong.empty();
    }
  }

  private int commit(EtcdServer leader, RaftCommand change) throws E2dException {
    boolean doubtful = net.world.chance(LEFT_IN_DOUBT);
    int[] index = new int[1];
    if (doubtful) {
      leader.raft().append(change);
    } else {
      net.atOnce(() -> index[0] = leader.raft().append(change));
    }
    MemberData d = leader.data();
    boolean done =
        !doubtful && d.commit >= index[0] && d.log.get(index[0] - 1).change().equals(change);
    if (!done) {
      throw failure(ErrorCode.UNREACHABLE, "context deadline exceeded");
    }
    return index[0];
  }

  static E2dException failure(ErrorCode code, String message) {
    return new E2dException(code, "sim.etcd", "cluster", message);
  }
}
