package sh.crit.e2d.internal.node;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.standby.StandbyView;

/**
 * An overview of the state of this node.
 *
 * @param node this node's name
 * @param state what the node is doing
 * @param reason the reason for the state, in one line
 * @param clusterId the cluster ID in hexadecimal, empty if there is no cluster yet
 * @param requiredClusterSize the configured size; on a companion, the current number of voters
 * @param members the members that the cluster lists, empty if no quorum answers
 * @param leader the leader's name, empty if unknown
 * @param etcdVersion the version of the etcd binary in use
 * @param etcdPid the process id of the local etcd, 0 if it is not running
 * @param etcdAdopted whether an earlier e2d process started the local etcd
 * @param peerUrl this node's advertised peer URL
 * @param clientUrl this node's advertised client URL
 * @param gossip this node's gossip address
 * @param gossipSecured whether gossip is encrypted and authenticated
 * @param present the names of the recently active nodes, this one included
 * @param paused the present nodes that are paused, and so only observe
 * @param lastSnapshot the newest backup, empty if there is none
 * @param certificates the certificates that this node uses, empty if none are configured
 * @param waitingFor what must happen before this node can continue; empty if it waits for nothing
 * @param warnings problems that an operator should solve although the node works
 * @param alarms a message for each etcd alarm that blocks writes
 * @param standby the cluster's role in a standby setup; empty if it neither has nor is a standby
 * @param ailments the health problems of members that are alive, the most urgent first
 * @param restores the restores in progress on this node
 * @param companion the companion's status; empty unless the cluster is managed externally. On a
 *     companion, the two URLs belong to the member that this node reads from, and the client URL is
 *     empty while there is no such member
 * @param codedWaits the entries of {@code waitingFor}, each with a machine-readable code. A
 *     companion reports only here why it waits
 * @param codedWarnings the warnings, each with a machine-readable code
 * @param backups whether the cluster is backed up
 * @param rpoSeconds the age of the oldest write that no node has backed up; 0 if there is no such
 *     write, and empty if the age is not known
 * @param reports the problems that the nodes, including this one, report of themselves
 * @param stores both backup stores, the first one first; empty unless there are two. The other
 *     components concern the first store, except that the warnings are those of both
 */
public record NodeStatusView(
    String node,
    NodeStatus state,
    String reason,
    String clusterId,
    int requiredClusterSize,
    List<MemberView> members,
    String leader,
    String etcdVersion,
    long etcdPid,
    boolean etcdAdopted,
    String peerUrl,
    String clientUrl,
    String gossip,
    boolean gossipSecured,
    List<String> present,
    List<String> paused,
    Optional<SnapshotView> lastSnapshot,
    List<CertificateView> certificates,
    List<String> waitingFor,
    List<String> warnings,
    List<String> alarms,
    Optional<StandbyView> standby,
    List<HealthProblem> ailments,
    List<RestoreView> restores,
    Optional<CompanionView> companion,
    List<Notice> codedWaits,
    List<Notice> codedWarnings,
    BackupHealth backups,
    Optional<Long> rpoSeconds,
    List<Report> reports,
    List<StoreStatus> stores) {
  /**
   * A problem that a node reports of itself.
   *
   * @param cause the code of one of {@link Cause#REPORTED}
   */
  public record Report(String node, String cause) {}

  /** Whether the cluster is backed up, as far as this node knows. */
  public enum BackupHealth {
    NOT_CONFIGURED,
    /** This node knows no backup of the current cluster yet. */
    PENDING,
    FAILING,
    OK
  }

  /**
   * The newest backup.
   *
   * @param revision the etcd revision of the backup
   * @param time when it was made, ISO-8601 in UTC
   * @param verified whether it was read back and verified
   * @param changesRevision a later revision that the incremental backups are known to reach; 0 for
   *     none
   */
  public record SnapshotView(long revision, String time, boolean verified, long changesRevision) {}

  public NodeStatusView {
    members = List.copyOf(members);
    present = List.copyOf(present);
    paused = List.copyOf(paused);
    certificates = List.copyOf(certificates);
    waitingFor = List.copyOf(waitingFor);
    warnings = List.copyOf(warnings);
    alarms = List.copyOf(alarms);
    ailments = List.copyOf(ailments);
    restores = List.copyOf(restores);
    codedWaits = List.copyOf(codedWaits);
    codedWarnings = List.copyOf(codedWarnings);
    // The command line may read the status of a node that still runs 1.1.0.
    rpoSeconds = rpoSeconds == null ? Optional.empty() : rpoSeconds;
    reports = reports == null ? List.of() : List.copyOf(reports);
    stores = stores == null ? List.of() : List.copyOf(stores);
  }

  /** Returns a copy with the cluster's role in a standby setup. */
  public NodeStatusView with(Optional<StandbyView> part) {
    return with(part, ailments, restores, own(), stores);
  }

  private StoreStatus own() {
    return new StoreStatus(
        "", lastSnapshot, backups, rpoSeconds, companion, codedWarnings, reports);
  }

  private NodeStatusView with(
      Optional<StandbyView> part,
      List<HealthProblem> found,
      List<RestoreView> running,
      StoreStatus store,
      List<StoreStatus> both) {
    return new NodeStatusView(
        node,
        state,
        reason,
        clusterId,
        requiredClusterSize,
        members,
        leader,
        etcdVersion,
        etcdPid,
        etcdAdopted,
        peerUrl,
        clientUrl,
        gossip,
        gossipSecured,
        present,
        paused,
        store.lastSnapshot(),
        certificates,
        waitingFor,
        warnings,
        alarms,
        part,
        found,
        running,
        store.companion(),
        codedWaits,
        store.codedWarnings(),
        store.backups(),
        store.rpoSeconds(),
        store.reports(),
        both);
  }

  /** Returns a copy with these health problems. */
  public NodeStatusView withHealthProblems(List<HealthProblem> found) {
    return with(standby, found, restores, own(), stores);
  }

  /** Returns a copy with these restores. */
  public NodeStatusView withRestores(List<RestoreView> running) {
    return with(standby, ailments, running, own(), stores);
  }

  /** Returns a copy with what all nodes together know. */
  public NodeStatusView with(BackupHealth health, Optional<Long> rpo, List<Report> reported) {
    StoreStatus first =
        new StoreStatus("", lastSnapshot, health, rpo, companion, codedWarnings, reported);
    return with(standby, ailments, restores, first, stores);
  }

  /** Returns a copy with the status of two stores, or of none. */
  public NodeStatusView withStores(List<StoreStatus> both) {
    return with(standby, ailments, restores, own(), both);
  }

  /** Returns the status as it would be if one of the two stores were the only one. */
  public NodeStatusView only(StoreStatus store) {
    Stream<Notice> warned = codedWarnings.stream().filter(each -> !Cause.concernsStore(each));
    Stream<Report> reported = reports.stream().filter(each -> !Cause.concernsStore(each.cause()));
    StoreStatus whole =
        new StoreStatus(
            "",
            store.lastSnapshot(),
            store.backups(),
            store.rpoSeconds(),
            store.companion(),
            Stream.concat(warned, store.codedWarnings().stream()).toList(),
            Stream.concat(reported, store.reports().stream()).toList());
    return with(standby, ailments, restores, whole, List.of());
  }

  /** Returns {@link #only} the store with this name, or this status if there is no such store. */
  public NodeStatusView only(String name) {
    return stores.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .map(this::only)
        .orElse(this);
  }

  /** The names of the nodes that report a problem, sorted. */
  public List<String> reporters(Cause cause) {
    return reports.stream()
        .filter(each -> each.cause().equals(cause.code()))
        .map(Report::node)
        .distinct()
        .sorted()
        .toList();
  }

  /** Whether {@code codedWaits} or {@code codedWarnings} contains this code. */
  public boolean has(String code) {
    return Stream.concat(codedWaits.stream(), codedWarnings.stream())
        .anyMatch(each -> each.code().equals(code));
  }

  /** The health problem of this node's own member. */
  public Optional<HealthProblem> ownHealthProblem() {
    return ailments.stream()
        .filter(each -> !node.isEmpty() && each.member().equals(node))
        .findFirst();
  }
}
