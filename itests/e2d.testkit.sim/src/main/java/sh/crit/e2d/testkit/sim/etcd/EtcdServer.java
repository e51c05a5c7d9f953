package sh.crit.e2d.testkit.sim.etcd;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.testkit.sim.SimNetwork.Channel;
import sh.crit.e2d.testkit.sim.World;

/** One run of etcd, from its start to its exit. */
public final class EtcdServer implements Raft.Outside {
  private static final long MILLI = 1_000_000L;
  private static final long TICK = Raft.HEARTBEAT / 2;
  private static final long REMOVAL_NOTICE = 1000 * MILLI;
  private static final long CRASHES_AFTER = 1500 * MILLI;
  private static final int TICKS_PER_PUBLICATION = 4;

  private final EtcdNet net;
  private final World world;
  private final EtcdHost host;
  private final EtcdLaunch launch;
  private final long startedAt;
  private final long nonce;

  /** Finds members that a newcomer does not have in its log yet. */
  private final Map<Long, String> seenFrom = new TreeMap<>();

  private MemberData data;
  private Raft raft;
  private boolean published;
  private boolean stopped;
  private boolean hung;
  private boolean deadlocked;
  private int ticks;

  EtcdServer(EtcdNet net, EtcdHost host, EtcdLaunch launch) {
    this.net = net;
    this.world = net.world;
    this.host = host;
    this.launch = launch;
    this.startedAt = world.now();
    this.nonce = world.happened();
  }

  void start() {
    world.note("n%d etcd started: %s %s", host.node() + 1, launch.mode(), launch.token());
    long boot = world.chance(0.1) ? world.between(0, 3000 * MILLI) : world.between(0, 400 * MILLI);
    world.after(boot, this::boot);
  }

  private void boot() {
    if (stopped) {
      return;
    }
    if (isStuck() || host.suffers(Affliction.LOADING)) {
      world.after(TICK, this::boot);
      return;
    }
    Optional<MemberData> begun = new EtcdStartup(net, host, this, launch).begin();
    if (begun.isEmpty() || stopped) {
      return;
    }
    data = begun.get();
    raft = new Raft(world, data, this);
    if (raft.membership().wasRemoved(data.memberId)) {
      exit(EtcdExit.Reason.REMOVED, "the member has been permanently removed from the cluster");
      return;
    }
    world.after(world.between(0, TICK), this::tick);
  }

  private void tick() {
    if (stopped) {
      return;
    }
    if (isStuck()) {
      world.after(TICK, this::tick);
      return;
    }
    if (host.suffers(Affliction.CRASHING) && age() > CRASHES_AFTER) {
      exit(EtcdExit.Reason.CRASHED, "panic");
      return;
    }
    raft.tick();
    if (!stopped) {
      data.flush(raft.membership());
      publish();
      world.after(TICK, this::tick);
    }
  }

  /** Publishes name and address to the cluster; only then does etcd serve its clients. */
  private void publish() {
    if (published || ticks++ % TICKS_PER_PUBLICATION != 0) {
      return;
    }
    leader()
        .ifPresent(l ->
            l.raft.append(
                new RaftCommand.Publish(data.memberId, launch.name(), host.clientUrl(), nonce)));
  }

  /** Returns the leader, if this member knows and can reach one that is still the leader. */
  Optional<EtcdServer> leader() {
    if (!booted() || isStuck() || raft.leader() == 0) {
      return Optional.empty();
    }
    if (raft.leader() == data.memberId) {
      return Optional.of(this).filter(EtcdServer::leads);
    }
    return raft.membership().listed(raft.leader()).flatMap(this::peer).filter(EtcdServer::leads);
  }

  /** Whether it accepts proposals; false when it is no longer a member. */
  public boolean leads() {
    return booted()
        && !isStuck()
        && raft.role() == Raft.Role.LEADER
        && raft.membership().listed(memberId()).isPresent();
  }

  /** Returns the process of that member, if this one can reach it. */
  Optional<EtcdServer> peer(ListedMember listed) {
    return net.reachable(node(), listed.peerUrl())
        .filter(s -> s.memberId() == listed.id())
        .or(() -> net.connectedFromElsewhere(this, listed.id()));
  }

  /** Whether the other member is where this one's list says. */
  boolean finds(EtcdServer other) {
    return raft.membership()
        .listed(other.memberId())
        .filter(listed -> listed.peerUrl().equals(other.host.peerUrl()))
        .isPresent();
  }

  boolean isAgo(long nanos, long atLeast) {
    return world.now() - nanos >= atLeast;
  }

  /** Returns since when this member has been connected with that one; empty if it is not. */
  Optional<Long> connectedSince(ListedMember listed) {
    return peer(listed)
        .map(s ->
            Math.max(
                Math.max(startedAt, s.startedAt),
                net.network.upSince(Channel.PEER, node(), s.node())));
  }

  void receive(EtcdServer from, long to, RaftMessage message) {
    if (from.clusterId() != clusterId() || isStuck()) {
      return;
    }
    if (raft.membership().wasRemoved(from.memberId())) {
      net.network.send(Channel.PEER, node(), from.node(), from::removed);
    } else if (to == memberId()) {
      seenFrom.put(from.memberId(), from.host.peerUrl());
      if (data.base == null && message instanceof RaftMessage.Append) {
        // A newcomer gets the leader's database, with whatever is wrong in it.
        data.version(from.data.version());
      }
      raft.receive(from.memberId(), message);
    } else {
      // The answer is the same as to a removed member, and the sender cannot tell them apart.
      net.network.send(Channel.PEER, node(), from.node(), from::removed);
    }
  }

  private void removed() {
    exit(EtcdExit.Reason.REMOVED, "the member has been permanently removed from the cluster");
  }

  @Override
  public void send(long to, RaftMessage message) {
    raft.membership()
        .listed(to)
        .map(ListedMember::peerUrl)
        .or(() -> Optional.ofNullable(seenFrom.get(to)))
        .ifPresent(url -> net.send(this, url, to, message));
  }

  @Override
  public void applied(int index, RaftEntry entry) {
    net.listener.applied(node(), data, index, entry);
    if (entry.change() instanceof RaftCommand.Publish p
        && p.nonce() == nonce
        && p.id() == memberId()) {
      published = true;
    } else if (entry.change() instanceof RaftCommand.Remove r && r.id() == memberId()) {
      // The others must learn of it first, and only a leader can tell them.
      world.after(REMOVAL_NOTICE, this::removed);
    }
  }

  @Override
  public void elected() {
    world.note("n%d leads cluster %s, term %d", node() + 1, Ids.brief(clusterId()), data.term);
    net.listener.elected(node(), data);
  }

  @Override
  public boolean stopped() {
    return stopped;
  }

  /**
   * Ends this run; the database may lag behind the log, and the log behind the known commit index.
   */
  void exit(EtcdExit.Reason reason, String detail) {
    if (stopped) {
      return;
    }
    stopped = true;
    if (raft != null && world.chance(0.5)) {
      data.flush(raft.membership());
    }
    if (raft != null && reason == EtcdExit.Reason.STOPPED) {
      data.sync();
    } else if (raft != null) {
      data.forgetUnwritten();
    }
    host.exited(new EtcdExit(reason, reason == EtcdExit.Reason.STOPPED ? 0 : 1, detail));
  }

  int node() {
    return host.node();
  }

  /** Whether it has loaded its data and answers its peers. */
  public boolean booted() {
    return raft != null && !stopped && !hung;
  }

  /** Lets the process stall, or continue. */
  public void hang(boolean hangs) {
    if (hung != hangs && !stopped) {
      world.note("n%d etcd %s", node() + 1, hangs ? "hangs" : "continues");
      hung = hangs;
    }
  }

  /** Lets the database stall while Raft goes on, or continue. */
  public void deadlock(boolean locked) {
    if (deadlocked != locked && !stopped) {
      world.note("n%d etcd %s", node() + 1, locked ? "is in a deadlock" : "leaves its deadlock");
      deadlocked = locked;
    }
  }

  /** Whether it hangs in either way. */
  public boolean hangs() {
    return hung || deadlocked;
  }

  /** Whether it can take no part in Raft. */
  public boolean isStuck() {
    return hung || host.suffers(Affliction.STALLED_DISK);
  }

  /** Whether it answers clients. */
  public boolean serves() {
    return booted() && published && !deadlocked;
  }

  /** Returns the time since its start. */
  public long age() {
    return world.now() - startedAt;
  }

  long clusterId() {
    return data.clusterId;
  }

  long memberId() {
    return data.memberId;
  }

  public MemberData data() {
    return data;
  }

  Raft raft() {
    return raft;
  }
}
