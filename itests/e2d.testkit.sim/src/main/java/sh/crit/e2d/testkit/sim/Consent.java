package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/** What operators have allowed, so that it breaks no invariant. */
final class Consent {
  private final Set<Long> removed = new HashSet<>();
  private final Set<Integer> leaving = new HashSet<>();
  private final Set<Long> rewound = new HashSet<>();
  private final Set<Long> givenUp = new HashSet<>();
  private List<EtcdHost> takenForLost = List.of();
  private boolean empty;
  private boolean twoSites;
  private boolean forked;
  private boolean backupsPassedOver;
  private final Set<Integer> unnamed = new HashSet<>();
  private Duration healthTimeout = Machine.HEALTH_TIMEOUT;

  /** Records the configured healthCheckTimeout. */
  void removeAfter(Duration timeout) {
    healthTimeout = timeout;
  }

  /** Records that discovery has left a machine out. */
  void unname(int node) {
    unnamed.add(node);
  }

  /** Returns for how long a machine must be silent before it may lose its seat. */
  Duration silenceBeforeRemoval(int node) {
    return unnamed.contains(node) ? Duration.ofSeconds(30) : healthTimeout;
  }

  /** Records that an operator goes on with a survivor, whatever the store has. */
  void passOverBackups() {
    backupsPassedOver = true;
  }

  boolean areBackupsPassedOver() {
    return backupsPassedOver;
  }

  /** Records that an operator is about to remove a member on purpose. */
  void remove(long memberId) {
    removed.add(memberId);
  }

  /**
   * Records that an operator orders a node to leave, whatever member it is or is about to become.
   */
  boolean leave(int node) {
    return leaving.add(node) || leaving.contains(node);
  }

  /** Records that an operator is about to restore a backup in place in this machine's cluster. */
  boolean inPlaceRestore(EtcdHost host) {
    host.disk().data().ifPresent(d -> rewound.add(d.clusterId()));
    return true;
  }

  /** Records that an operator allows an empty cluster despite existing backups. */
  boolean startEmpty() {
    empty = true;
    return true;
  }

  /** Records that an operator takes these machines for lost, should another one go on alone. */
  boolean giveUp(List<EtcdHost> machines) {
    takenForLost = List.copyOf(machines);
    return true;
  }

  /** Records that a machine goes on alone. */
  void goesOnAlone() {
    takenForLost.stream()
        .flatMap(host -> host.disk().data().stream())
        .map(MemberData::memberId)
        .forEach(givenUp::add);
  }

  boolean isGivenUp(MemberData data) {
    return givenUp.contains(data.memberId());
  }

  boolean isRewound(long clusterId) {
    return rewound.contains(clusterId);
  }

  /** Leaves it to {@link TwoSites} to judge whether a second cluster may exist. */
  void useTwoSites() {
    twoSites = true;
  }

  /** Records that one cluster ID has two logs from now on, which {@link Forks} judges. */
  void fork() {
    forked = true;
  }

  boolean isForked() {
    return forked;
  }

  boolean hasTwoSites() {
    return twoSites;
  }

  boolean isEmptyWanted() {
    return empty;
  }

  boolean isRemovalWanted(long memberId, List<EtcdHost> hosts) {
    return removed.contains(memberId)
        || hosts.stream()
            .filter(h -> leaving.contains(h.node()))
            .anyMatch(h -> h.disk().data().filter(d -> d.memberId() == memberId).isPresent());
  }
}
