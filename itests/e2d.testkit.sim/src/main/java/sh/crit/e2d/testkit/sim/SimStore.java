package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.BackupState.Offer;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.history.HistoryRelation;
import sh.crit.e2d.ownership.history.HistoryRule;
import sh.crit.e2d.ownership.history.HistoryRule.Head;
import sh.crit.e2d.ownership.history.HistoryRule.Identity;
import sh.crit.e2d.ownership.history.TimelineChoice;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.testkit.sim.etcd.Ids;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/**
 * Where backups are kept: one place for all nodes, or a directory on each node's own disk, which
 * only the leader's node fills. Each place can fail independently.
 */
final class SimStore {
  /** After this time a cluster has data that is worth a backup, and more of it each time. */
  private static final int WORTH_KEEPING = 5;

  private static final int SHARED = -1;

  private final boolean configured;
  private final boolean apart;

  /** Only a verified backup replaces data. */
  private final boolean verified;

  private final Map<Integer, List<Offer>> kept = new TreeMap<>();
  private final Set<Integer> failing = new HashSet<>();
  private final Map<String, Long> versions = new HashMap<>();

  private final Map<Integer, OwnerRecord> owners = new HashMap<>();
  private final Map<Integer, OwnerRecord.History> histories = new HashMap<>();

  private final Set<Integer> cutOff = new HashSet<>();
  private final Set<Integer> unmounted = new HashSet<>();
  private boolean directory;
  private boolean failed;
  private long bundleDelay;
  private long listingTime;
  private boolean loading;
  private long loadedClasses;
  private boolean asksOwner;
  private final Map<Integer, Identity> identities = new HashMap<>();
  private final Set<Integer> writers = new HashSet<>();
  private int made;

  SimStore(boolean configured, boolean apart, boolean verified) {
    this.verified = verified;
    this.configured = configured;
    this.apart = apart;
  }

  private int place(int node) {
    return apart || unmounted.contains(node) ? node : SHARED;
  }

  /** Makes the shared place a directory that each machine mounts. */
  void useDirectory() {
    directory = true;
  }

  boolean isDirectory() {
    return apart || directory;
  }

  /** Shows a node its bare mount point, until it is connected again. */
  void unmount(int node) {
    cutOff.remove(node);
    unmounted.add(node);
  }

  /** Makes the place that a node uses fail, or work again. */
  void fail(int node, boolean fails) {
    failed |= fails;
    if (fails) {
      failing.add(place(node));
    } else {
      failing.remove(place(node));
    }
  }

  /** Cuts one node off from a place that works, or connects it again. */
  void cut(int node, boolean off) {
    failed |= off;
    unmounted.remove(node);
    if (off) {
      cutOff.add(node);
    } else {
      cutOff.remove(node);
    }
  }

  /** The record that both sites have in common. */
  Optional<OwnerRecord> sharedOwner() {
    return Optional.ofNullable(owners.get(SHARED));
  }

  void damageOwner(int node) {
    owners.remove(place(node));
  }

  void repair() {
    failing.clear();
  }

  /** Whether any place has ever failed, so that a node may have continued without it. */
  boolean hasFailed() {
    return failed;
  }

  /** Records how many acknowledged writes the cluster of a leading node has. */
  void acknowledged(int node, MemberData leader, int index, int writes) {
    if (configured
        && writes % WORTH_KEEPING == 0
        && !cutOff.contains(node)
        && !isKeptApart(node, leader)) {
      keep(node, leader, index);
    }
  }

  /** No restore uses such a backup, so the model leaves it out. */
  private boolean isKeptApart(int node, MemberData data) {
    ClusterInstance own = instance(data);
    Head head = Head.of(history(node).map(OwnerRecord.History::cluster), own);
    HistoryRelation relation = HistoryRule.decide(identity(node), head, Set.of());
    boolean recorded =
        history(node)
            .filter(h -> OwnerRecord.inForce(owner(node), h).owner().isSame(own))
            .isPresent();
    return asksOwner
        && (relation instanceof HistoryRelation.Unknown
            || TimelineChoice.of(head, relation, relation, recorded, false)
                == TimelineChoice.DIVERGED);
  }

  /** From now on only the owner begins a timeline. With a single site, every cluster does. */
  void shareBetweenSites() {
    asksOwner = true;
  }

  boolean isSharedBetweenSites() {
    return asksOwner;
  }

  private ClusterInstance instance(MemberData data) {
    return ClusterInstance.of(data.clusterId(), asksOwner ? data.lastTerm() : 0, "");
  }

  /** Returns whether a node knows its cluster to be the owner's or a clone. */
  Identity identity(int node) {
    return identities.getOrDefault(node, Identity.PENDING);
  }

  void identity(int node, Identity next) {
    identities.put(node, next);
  }

  /** Returns the nodes that have added to the history since the last call. */
  Set<Integer> takeWriters() {
    Set<Integer> all = Set.copyOf(writers);
    writers.clear();
    return all;
  }

  /** Stores the log of a stopped member, unless a backup has as much. */
  void keepRemains(int node, MemberData data) {
    if (data.length() > 0 && !hasAllOf(node, data)) {
      keep(node, data, data.length());
    }
  }

  boolean hasAllOf(int node, MemberData data) {
    return backupsOf(node, data).anyMatch(offer -> compare(offer, data) >= 0);
  }

  /** Whether a verified backup of a member's cluster has more than its log. */
  boolean isAheadOf(int node, MemberData data) {
    return verified && backupsOf(node, data).anyMatch(offer -> compare(offer, data) > 0);
  }

  private Stream<Offer> backupsOf(int node, MemberData data) {
    return kept.getOrDefault(place(node), List.of()).stream()
        .filter(offer -> offer.clusterId() == data.clusterId());
  }

  private static int compare(Offer offer, MemberData data) {
    return offer.term() == data.lastTerm()
        ? Long.compare(offer.index(), data.length())
        : Long.compare(offer.term(), data.lastTerm());
  }

  private void keep(int node, MemberData data, int index) {
    made++;
    String id = "b%06d-%s".formatted(made, Ids.brief(data.clusterId()));
    Offer offer = new Offer(id, index, data.clusterId(), data.lastTerm(), index, made, verified, 0);
    kept.computeIfAbsent(place(node), p -> new ArrayList<>()).add(offer);
    versions.put(id, data.version());
    writers.add(node);
    ClusterInstance cluster = instance(data);
    Optional<OwnerRecord.History> before = history(node);
    if (before.filter(h -> h.cluster().isSame(cluster)).isEmpty()) {
      histories.put(
          place(node),
          new OwnerRecord.History(
              cluster,
              before.map(h -> h.timeline() + 1).orElse(2L),
              before
                  .filter(any -> data.restored() && backupsOf(node, data).count() == 1)
                  .map(OwnerRecord.History::cluster)
                  .stream()
                  .toList()));
    }
  }

  boolean hasBackupOf(int node, MemberData data) {
    return backupsOf(node, data).findAny().isPresent();
  }

  Optional<OwnerRecord.History> history(int node) {
    return Optional.ofNullable(histories.get(place(node)));
  }

  Optional<OwnerRecord> owner(int node) {
    return Optional.ofNullable(owners.get(place(node)));
  }

  void owner(int node, OwnerRecord next) {
    owners.put(place(node), next);
  }

  /** Returns a way back to the shared place's present record and history. */
  Runnable checkpoint() {
    OwnerRecord owner = owners.get(SHARED);
    OwnerRecord.History history = histories.get(SHARED);
    return () -> {
      owners.put(SHARED, owner);
      histories.put(SHARED, history);
    };
  }

  /** As if the successors had been given another store. */
  void forgetRestores() {
    owners.clear();
    histories.replaceAll(
        (place, h) -> new OwnerRecord.History(h.cluster(), h.timeline(), List.of()));
  }

  /** Returns the {@linkplain MemberData#version() version} of the values in a backup. */
  long version(String backup) {
    return versions.getOrDefault(backup, 0L);
  }

  boolean configured() {
    return configured;
  }

  /** Whether there is a backup anywhere. */
  boolean holds() {
    return !kept.isEmpty();
  }

  /** Returns the backup that a node would restore, whether it can reach it now or not. */
  Optional<Offer> newest(int node) {
    List<Offer> all = kept.getOrDefault(place(node), List.of());
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(all.size() - 1));
  }

  /** Whether a node can currently read its place. */
  boolean answers(int node) {
    return !failing.contains(place(node)) && !cutOff.contains(node);
  }

  /** Whether a node can currently read a backup. */
  boolean reads(int node, String backup) {
    return answers(node) && find(node, backup).isPresent();
  }

  Optional<Offer> find(int node, String backup) {
    return kept.getOrDefault(place(node), List.of()).stream()
        .filter(o -> o.id().equals(backup))
        .findFirst();
  }

  /** Whether one node's backup is better than the restored one, wherever that is. */
  boolean isBetterAt(int node, String restored) {
    Optional<Offer> other =
        kept.values().stream()
            .flatMap(List::stream)
            .filter(o -> o.id().equals(restored))
            .findFirst();
    return newest(node).filter(o -> other.filter(o::isBetterThan).isPresent()).isPresent();
  }

  /** How many nanoseconds an appliance that starts now needs until it can use the store. */
  long bundleDelay() {
    return bundleDelay;
  }

  void bundleDelay(long nanos) {
    bundleDelay = nanos;
  }

  /** A count that grows with each call while the appliances load a cloud's client. */
  long loadedClasses() {
    return loading ? ++loadedClasses : loadedClasses;
  }

  void loading(boolean value) {
    loading = value;
  }

  /** How many nanoseconds the first listing of an appliance takes. */
  long listingTime() {
    return listingTime;
  }

  void listingTime(long nanos) {
    listingTime = nanos;
  }
}
