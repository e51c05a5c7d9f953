package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.testkit.sim.SimNetwork.Channel;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.EtcdListener;
import sh.crit.e2d.testkit.sim.etcd.Ids;
import sh.crit.e2d.testkit.sim.etcd.ListedMember;
import sh.crit.e2d.testkit.sim.etcd.MemberData;
import sh.crit.e2d.testkit.sim.etcd.RaftCommand;
import sh.crit.e2d.testkit.sim.etcd.RaftEntry;

/** The conditions that must hold at any time. */
final class Invariants implements EtcdListener {
  private final Map<Long, ClusterHistory> clusters = new TreeMap<>();
  private final Consent consent = new Consent();

  /** A removal that has already begun when the silence ends is not cancelled. */
  private static final long ON_ITS_WAY = 5_000_000_000L;

  private long checks;
  private int kept;
  private final SimNetwork network;
  private final IntSupplier size;
  private final SimStore store;
  private final Supplier<List<EtcdHost>> hosts;
  private final LongPredicate decidedAgainst;
  private final HealingGuard healing;

  /**
   * Checks everything.
   *
   * @param decidedAgainst whether any disk records that the cluster with an ID is replaced by a
   *     backup
   */
  Invariants(
      SimNetwork network,
      IntSupplier size,
      Supplier<List<EtcdHost>> hosts,
      SimStore store,
      LongPredicate decidedAgainst,
      HealingGuard healing) {
    this.healing = healing;
    this.decidedAgainst = decidedAgainst;
    this.network = network;
    this.size = size;
    this.store = store;
    this.hosts = hosts;
  }

  Consent consent() {
    return consent;
  }

  Map<Long, ClusterHistory> clusters() {
    return clusters;
  }

  private ClusterHistory record(MemberData data) {
    ClusterHistory cluster = clusters.computeIfAbsent(data.clusterId(), ClusterHistory::new);
    if (consent.isForked()) {
      cluster.lose();
    }
    return cluster;
  }

  @Override
  public void created(int node, MemberData data) {
    data.initialMembers().ifPresent(record(data)::begin);
    ClusterHistory cluster = record(data);
    require(
        3,
        cluster.led()
            || data.initialMembers().isEmpty()
            || data.restored()
            || consent.isEmptyWanted()
            || !store.holds(),
        "n%d founds cluster %s, new and empty, although the store holds a backup",
        node + 1,
        Ids.brief(data.clusterId()));
    if (!isRemembered(cluster, node)) {
      cluster.forgetMembers();
    }
    // A removed member only gets requests for votes from members that missed its removal. Those are
    // too few and too far behind to be elected by it.
    require(
        2,
        cluster.beginMember(data.memberId())
            || (cluster.led() && cluster.membership().listed(data.memberId()).isEmpty()),
        "member %s starts without data on n%d under its old ID: it forgets what it acknowledged",
        Ids.brief(data.memberId()),
        node + 1);
  }

  /** Whether anything is left of a cluster that a member could contradict. */
  private boolean isRemembered(ClusterHistory cluster, int exceptNode) {
    boolean elsewhere =
        hosts.get().stream()
            .filter(h -> h.node() != exceptNode)
            .anyMatch(h -> h.disk().data().filter(d -> d.clusterId() == cluster.id()).isPresent());
    return elsewhere || (cluster.led() && !cluster.lost());
  }

  @Override
  public void elected(int node, MemberData data) {
    ClusterHistory cluster = record(data);
    require(
        1,
        !consent.isGivenUp(data),
        "two clusters: n%d leads %s, which went on without it",
        node + 1,
        Ids.brief(data.clusterId()));
    if (cluster.lead() && !consent.hasTwoSites()) {
      clusters.values().stream()
          .filter(c -> c != cluster && c.led())
          .forEach(c -> requireGone(c, data));
    }
    require(
        2,
        cluster.lost() || cluster.acknowledgedIn(data),
        "n%d leads cluster %s without all acknowledged writes",
        node + 1,
        Ids.brief(data.clusterId()));
  }

  @Override
  public void handedOver(int by, int from, int to) {
    healing.handedOver(by, from, to);
  }

  private void requireGone(ClusterHistory older, MemberData newer) {
    for (EtcdHost host : hosts.get()) {
      require(
          1,
          !host.disk().has(older.id()) || host.disk().data().filter(consent::isGivenUp).isPresent(),
          "two clusters: %s has a leader while n%d holds data of %s",
          Ids.brief(newer.clusterId()),
          host.node() + 1,
          Ids.brief(older.id()));
    }
  }

  @Override
  public void applied(int node, MemberData data, int index, RaftEntry entry) {
    ClusterHistory cluster = record(data);
    Optional<ListedMember> leaving =
        entry.change() instanceof RaftCommand.Remove removed
            ? cluster.membership().listed(removed.id())
            : Optional.empty();
    boolean first = cluster.commit(index, entry);
    require(
        2,
        cluster.lost() || cluster.agrees(index, entry),
        "n%d applies another entry at index %d of cluster %s",
        node + 1,
        index,
        Ids.brief(data.clusterId()));
    if (first && entry.change().membership() && !cluster.lost()) {
      checkMembership(cluster, entry.change(), leaving, node);
    }
  }

  private void checkMembership(
      ClusterHistory cluster, RaftCommand change, Optional<ListedMember> leaving, int leader) {
    healing.changed(change);
    if (change instanceof RaftCommand.Remove removed
        && !consent.isRemovalWanted(removed.id(), hosts.get())) {
      require(
          4,
          !isHeld(removed.id())
              || isGone(removed.id(), leader)
              || isSurplus(cluster)
              || healing.isReplaced(removed.id())
              || DataCopies.isDisplaced(hosts.get(), removed.id())
              || leaving.filter(l -> DataCopies.isMovedLearner(hosts.get(), l)).isPresent(),
          "member %s is removed from cluster %s although its data is intact and it was reachable",
          Ids.brief(removed.id()),
          Ids.brief(cluster.id()));
      require(
          5,
          leaving.filter(l -> !l.learner()).isEmpty()
              || !isHeld(removed.id())
              || cluster.membership().voters() >= ClusterSpec.quorum(size.getAsInt()),
          "cluster %s falls below the removal floor: %s",
          Ids.brief(cluster.id()),
          cluster.membership());
    }
    require(
        5,
        holders(cluster) >= cluster.membership().quorum(),
        "%s leaves cluster %s with %d voters with data of %s",
        change,
        Ids.brief(cluster.id()),
        holders(cluster),
        cluster.membership());
  }

  /** Whether there were more voters than a node wants, or recently wanted. */
  private boolean isSurplus(ClusterHistory cluster) {
    return cluster.membership().voters() >= size.getAsInt();
  }

  /**
   * Whether the leader's machine has not heard the member's machine for the time after which a
   * member may be removed.
   */
  private boolean isGone(long memberId, int leader) {
    return hosts.get().stream()
        .filter(h -> h.disk().data().filter(d -> d.memberId() == memberId).isPresent())
        .allMatch(h ->
            h.node() != leader
                && (network.unresponsiveFor(Channel.GOSSIP, h.node(), leader)
                        >= consent.silenceBeforeRemoval(h.node()).toNanos()
                    || network.sinceReconnection(Channel.GOSSIP, h.node(), leader) <= ON_ITS_WAY));
  }

  private boolean isHeld(long memberId) {
    return hosts.get().stream()
        .filter(h -> !h.disk().isCorrupt())
        .anyMatch(h -> h.disk().data().filter(d -> d.memberId() == memberId).isPresent());
  }

  /** The machines that nobody has given up. */
  private List<EtcdHost> counted() {
    return hosts.get().stream()
        .filter(h -> h.disk().data().filter(consent::isGivenUp).isEmpty())
        .toList();
  }

  private int holders(ClusterHistory cluster) {
    return (int) DataCopies.of(counted(), cluster.id()).holders(cluster.membership());
  }

  @Override
  public void acknowledged(MemberData leader, int index) {
    require(
        2,
        consent.isForked() || !decidedAgainst.test(leader.clusterId()),
        "cluster %s acknowledges index %d although a return to a backup is decided",
        Ids.brief(leader.clusterId()),
        index);
    record(leader).acknowledge(index);
    hosts.get().stream()
        .filter(h -> h.disk().data().filter(d -> d == leader).isPresent())
        .forEach(h -> store.acknowledged(h.node(), leader, index, record(leader).acknowledged()));
  }

  @Override
  public void movedAside(int node, MemberData data) {
    ClusterHistory cluster = record(data);
    require(
        6,
        data.tookNoPart()
            || !cluster.led()
            || consent.isForked()
            || consent.isRewound(cluster.id())
            || (cluster.lost() && store.isAheadOf(node, data))
            || (isLastCopyOfLearner(cluster, data) && store.hasAllOf(node, data))
            || cluster.membership().listed(data.memberId()).isEmpty(),
        "n%d moves data of a member aside that is still in cluster %s",
        node + 1,
        Ids.brief(data.clusterId()));
  }

  /** It may have been promoted without knowing. */
  private boolean isLastCopyOfLearner(ClusterHistory cluster, MemberData data) {
    return data.describe().members().stream()
            .noneMatch(m -> m.id() == data.memberId() && !m.learner())
        && holders(cluster) == (cluster.membership().isVoter(data.memberId()) ? 1 : 0);
  }

  @Override
  public void recovering(int node, MemberData data) {
    if (consent.isForked()) {
      return;
    }
    consent.goesOnAlone();
    ClusterHistory cluster = record(data);
    // An interrupted recovery is repeated when the others are already removed, and gives up nobody.
    boolean repeated =
        cluster.awaitsLeaderAfterRecovery() && cluster.membership().isVoter(data.memberId());
    require(
        4,
        repeated
            || holders(cluster) < cluster.membership().quorum()
            || !DataCopies.of(counted(), data.clusterId()).canElect(data)
            || (cluster.acknowledgedIn(data) && DataCopies.areMoved(hosts.get())),
        "n%d recovers cluster %s alone although a majority of %s has its data",
        node + 1,
        Ids.brief(data.clusterId()),
        cluster.membership());
    for (EtcdHost host : counted()) {
      require(
          2,
          DataCopies.intact(host)
              .filter(d -> cluster.membership().isVoter(d.memberId()))
              .filter(d -> DataCopies.isFresher(d, data))
              .isEmpty(),
          "n%d recovers cluster %s although n%d has fresher data",
          node + 1,
          Ids.brief(data.clusterId()),
          host.node() + 1);
    }
    require(
        8,
        repeated || consent.areBackupsPassedOver() || !store.isAheadOf(node, data),
        "n%d recovers although a verified backup is fresher",
        node + 1);
    kept = cluster.acknowledgedIn(data, data.keepable());
  }

  @Override
  public void recovered(MemberData data) {
    if (consent.isForked()) {
      return;
    }
    require(
        2,
        record(data).acknowledgedIn(data, data.length()) >= kept,
        "the recovery of cluster %s drops acknowledged writes that are in its log",
        Ids.brief(data.clusterId()));
    record(data).recover(data);
  }

  /**
   * Records that a fault is about to destroy data. Without a majority of the data, the cluster's
   * guarantees end.
   */
  void lost(MemberData data) {
    ClusterHistory cluster = record(data);
    boolean voter = cluster.membership().isVoter(data.memberId());
    if (holders(cluster) - (voter ? 1 : 0) < cluster.membership().quorum()) {
      cluster.lose();
    }
  }

  /** Whether a cluster exists, and would still have a majority of its data without that disk. */
  boolean surviveWithout(EtcdHost host) {
    boolean any = false;
    for (ClusterHistory cluster : clusters.values()) {
      if (cluster.led()) {
        any = true;
        // An initial member that was killed before its first entry has nothing to start from.
        long going =
            hosts.get().stream()
                .flatMap(
                    h -> h.disk().data().filter(d -> h.equals(host) || d.tookNoPart()).stream())
                .filter(d -> cluster.membership().isVoter(d.memberId()))
                .count();
        if (holders(cluster) - going < cluster.membership().quorum()) {
          return false;
        }
      }
    }
    return any;
  }

  /** Whether a cluster is lost, and this machine is the right one for its recovery. */
  boolean isBestOfTheLost(EtcdHost host) {
    Optional<MemberData> own = DataCopies.intact(host);
    if (own.isEmpty() || holders(record(own.get())) >= record(own.get()).membership().quorum()) {
      return false;
    }
    return record(own.get()).led()
        && hosts.get().stream()
            .filter(h -> h != host)
            .flatMap(
                h -> DataCopies.intact(h).stream().filter(d -> isBetter(d, h, own.get(), host)))
            .findAny()
            .isEmpty();
  }

  private static boolean isBetter(MemberData d, EtcdHost at, MemberData own, EtcdHost here) {
    return DataCopies.isFresher(d, own)
        || (d.clusterId() == own.clusterId()
            && !DataCopies.isFresher(own, d)
            && at.node() < here.node());
  }

  /** Returns the member that an operator may safely remove from this machine, if there is one. */
  Optional<MemberData> removable(EtcdHost host) {
    return host.disk()
        .data()
        .filter(d -> {
          ClusterHistory cluster = record(d);
          int voters = cluster.membership().voters() - 1;
          return cluster.led()
              && voters > 1
              && cluster.membership().isVoter(d.memberId())
              && holders(cluster) - 1 >= voters / 2 + 1;
        });
  }

  /** Records the removal of the member at a peer URL, with data or without. */
  boolean allowRemovalAt(String peerUrl) {
    clusters.values().stream()
        .flatMap(cluster -> cluster.membership().listedMembers().stream())
        .filter(listed -> listed.peerUrl().equals(peerUrl))
        .forEach(listed -> consent.remove(listed.id()));
    return true;
  }

  /** Checks that no other machine's etcd runs as the same member. */
  void starting(EtcdHost host) {
    Optional<Long> member = host.disk().data().map(MemberData::memberId);
    require(
        2,
        member.isEmpty()
            || consent.isForked()
            || hosts.get().stream()
                .filter(h -> h != host && h.server().isPresent())
                .noneMatch(h -> h.disk().data().map(MemberData::memberId).equals(member)),
        "n%d starts a member that runs on another machine",
        host.node() + 1);
  }

  /** Returns the number of checks. */
  long checks() {
    return checks;
  }

  /**
   * Fails unless the condition holds.
   *
   * @param number which of the invariants it belongs to
   */
  @SuppressWarnings("AnnotateFormatMethod") // The simulator does not depend on the annotations.
  void require(int number, boolean holds, String format, Object... values) {
    checks++;
    if (!holds) {
      String what = String.format(Locale.ROOT, format, values);
      throw new Violation(number, "invariant " + number + ": " + what);
    }
  }
}
