package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.core.internal.service.SharedFacts.OfNode;
import sh.crit.e2d.core.internal.service.SharedFacts.Received;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.node.NodeStatusView.Report;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/** Combines what this node and the others know of the backups in one store. Thread-safe. */
final class StoreReport {
  /** The warning of a follower. It is not passed on to other nodes. */
  private static final Notice LEADER_FAILS =
      WarningCode.BACKUP_FAILED.of(
          "the leader's node reports that backups are failing; run e2d status there");

  /**
   * How long a node that has started waits for its backup service, and for a close bound of the
   * RPO.
   */
  private static final Duration SETTLING = Duration.ofMinutes(1);

  private final BooleanSupplier configured;
  private final Supplier<Optional<Snapshots>> snapshots;
  private final LongSupplier nanos;
  private final InstantSource clock;
  private volatile Map<String, Received> peers = Map.of();
  private volatile boolean leaderFails;
  private RpoTracker tracker = new RpoTracker();
  private String cluster = "";
  private long servedNanos;

  /**
   * @param snapshots the backup service; empty while no OSGi bundle provides it
   */
  StoreReport(
      BooleanSupplier configured,
      Supplier<Optional<Snapshots>> snapshots,
      LongSupplier nanos,
      InstantSource clock) {
    this.clock = clock;
    this.configured = configured;
    this.snapshots = snapshots;
    this.nanos = nanos;
    this.servedNanos = nanos.getAsLong();
  }

  /**
   * Notes the revision that the cluster had at a time.
   *
   * @param members their answers from that time; if there are none, the reading is from that time
   */
  synchronized void saw(ClusterReading reading, List<MemberView> members, long atNanos) {
    String clusterId = HexId.format(reading.clusterId());
    if (!clusterId.equals(cluster)) {
      cluster = clusterId;
      tracker = new RpoTracker();
    }
    long revision =
        members.stream().mapToLong(MemberView::revision).max().orElse(reading.revision());
    if (revision >= reading.revision()) {
      tracker.saw(revision, atNanos);
    }
  }

  /**
   * Takes the other nodes' facts, and makes this node look for the backups that are new to them.
   */
  void heard(Map<String, Received> facts, String leader) {
    List<String> known = peers.values().stream().map(its -> its.facts().backup()).toList();
    peers = facts;
    leaderFails = facts.containsKey(leader) && fails(facts.get(leader).facts().causes());
    facts.values().stream()
        .map(its -> its.facts().backup())
        .filter(id -> !id.isEmpty() && !known.contains(id))
        .forEach(id -> snapshots.get().ifPresent(service -> service.noteBackup(id)));
  }

  private static boolean fails(List<String> causes) {
    return Cause.REPORTED.stream()
        .filter(Cause::failsBackups)
        .map(Cause::code)
        .anyMatch(causes::contains);
  }

  List<Notice> notices() {
    return leaderFails ? List.of(LEADER_FAILS) : List.of();
  }

  Optional<NodeStatusView.SnapshotView> newest() {
    return state()
        .map(Snapshots.State::newest)
        .map(b ->
            new NodeStatusView.SnapshotView(
                b.revision(), b.time(), !b.verified().isEmpty(), changesAfter(b)));
  }

  private Optional<Snapshots.State> state() {
    return snapshots.get().map(Snapshots::state);
  }

  private long changesAfter(BackupView backup) {
    long own = snapshots.get().map(Snapshots::changesRevision).orElse(0L);
    long reached =
        peers.values().stream()
            .map(Received::facts)
            .filter(its -> its.backup().equals(backup.id()))
            .mapToLong(OfNode::revision)
            .reduce(own, Math::max);
    return reached > backup.revision() ? reached : 0;
  }

  /**
   * Returns what this node knows by itself, for the other nodes.
   *
   * @param status the status without the warnings of another store
   */
  OfNode ownFacts(NodeStatusView status) {
    Optional<Snapshots.State> state = state();
    Optional<BackupView> newest =
        state
            .map(Snapshots.State::newest)
            .filter(b -> status.clusterId().isEmpty() || b.clusterId().equals(status.clusterId()));
    List<Notice> warnings =
        status.codedWarnings().stream().filter(each -> !each.equals(LEADER_FAILS)).toList();
    List<Cause> causes = new ArrayList<>(state.flatMap(Snapshots.State::cause).stream().toList());
    for (Cause cause : Cause.REPORTED) {
      boolean found =
          switch (cause) {
            case REFUSED -> status.state() == NodeStatus.REFUSED;
            case BACKUP_UNUSABLE -> newest.filter(b -> !b.problem().isEmpty()).isPresent();
            case BACKUP_FAILING -> isServiceGone(state.isPresent());
            default -> false;
          };
      if (!causes.contains(cause) && (found || warnings.stream().anyMatch(cause::isShownBy))) {
        causes.add(cause);
      }
    }
    newest = newest.filter(any -> causes.stream().noneMatch(Cause::discreditsBackups));
    long changes = snapshots.get().map(Snapshots::changesRevision).orElse(0L);
    long reach = newest.map(b -> Math.max(b.revision(), changes)).orElse(0L);
    if (state.filter(its -> isLate(its, status, reach)).isPresent()) {
      causes.add(Cause.BACKUP_LATE);
    }
    Optional<Map.Entry<Long, Long>> covered = lastCovered(status.clusterId(), reach);
    return new OfNode(
        causes.stream().map(Cause::code).toList(),
        status.clusterId(),
        newest.map(BackupView::id).orElse(""),
        reach,
        covered.map(Map.Entry::getKey).orElse(0L),
        covered
            .map(last -> Math.ceilDiv(nanos.getAsLong() - last.getValue(), 1_000_000))
            .orElse(0L),
        null);
  }

  /** The service is briefly missing during a start, and after a change of the configuration. */
  private synchronized boolean isServiceGone(boolean present) {
    long now = nanos.getAsLong();
    servedNanos = present || !configured.getAsBoolean() ? now : servedNanos;
    return now - servedNanos > SETTLING.toNanos();
  }

  /** Only the node that takes the backups knows their current reach. */
  private synchronized boolean isLate(Snapshots.State state, NodeStatusView status, long reach) {
    boolean inCharge =
        status
            .companion()
            .map(part -> !part.standsBy())
            .orElse(status.leader().equals(status.node()));
    return !state.changesOverdue().isEmpty()
        || (inCharge
            && state.promise().isPositive()
            && tracker.waited(reach, nanos.getAsLong()).compareTo(state.promise()) > 0);
  }

  private synchronized Optional<Map.Entry<Long, Long>> lastCovered(String clusterId, long reach) {
    return tracker.lastCovered(reach).filter(any -> clusterId.equals(cluster));
  }

  /** Adds the state of the backups, the RPO and the nodes' problems to a status. */
  NodeStatusView addTo(NodeStatusView status) {
    long now = nanos.getAsLong();
    OfNode own = ownFacts(status);
    List<Report> reports = new ArrayList<>();
    own.causes().forEach(cause -> reports.add(new Report(status.node(), cause)));
    List<Received> all = new ArrayList<>(List.of(new Received(own, now)));
    peers.forEach((node, its) -> {
      Cause.REPORTED.stream()
          .map(Cause::code)
          .filter(its.facts().causes()::contains)
          .forEach(cause -> reports.add(new Report(node, cause)));
      if (its.facts().clusterId().equals(status.clusterId())) {
        all.add(its);
      }
    });
    if (!configured.getAsBoolean()) {
      return status.with(BackupHealth.NOT_CONFIGURED, Optional.empty(), reports);
    }
    boolean exists = all.stream().anyMatch(its -> !its.facts().backup().isEmpty());
    BackupHealth working = exists ? BackupHealth.OK : BackupHealth.PENDING;
    return status.with(
        leaderFails || fails(own.causes()) ? BackupHealth.FAILING : working,
        rpo(status.clusterId(), all, now)
            .filter(any -> exists)
            .map(age -> Math.ceilDiv(age.toMillis(), 1000)),
        reports);
  }

  private Optional<Duration> rpo(String clusterId, List<Received> all, long now) {
    Optional<Instant> current =
        state()
            .map(Snapshots.State::currentTime)
            .filter(time -> !time.isEmpty())
            .map(Instant::parse);
    synchronized (this) {
      if (!clusterId.equals(cluster)) {
        return Optional.empty();
      }
      long reach = all.stream().mapToLong(its -> its.facts().revision()).max().orElse(0);
      all.stream()
          .skip(1)
          .filter(its -> its.facts().covered() > 0)
          .forEach(its ->
              tracker.heard(
                  its.facts().covered(),
                  its.askedNanos() - its.facts().coveredMillis() * 1_000_000));
      return tracker
          .rpo(reach, now)
          .or(() ->
              current
                  .filter(any -> tracker.waited(reach, now).compareTo(SETTLING) > 0)
                  .map(time -> Duration.between(time, clock.instant()))
                  .filter(Duration::isPositive));
    }
  }

  /**
   * Returns the result of the store's health check.
   *
   * @param prefix what the detail begins with
   */
  HealthChecksView.Check health(String name, String prefix, BackupHealth backups) {
    Optional<Snapshots.State> state = state();
    // The recorder may still say that it waits for a first backup that already exists.
    boolean fine = backups == BackupHealth.OK;
    String problem =
        state
            .map(its -> fine ? "" : its.problem())
            .orElse("snapshot.file is configured, but no active bundle takes backups");
    if (problem.isEmpty() && backups == BackupHealth.FAILING) {
      problem =
          leaderFails ? LEADER_FAILS.message() : "the backups cannot be relied on; see e2d status";
    }
    boolean passed = problem.isEmpty();
    return new HealthChecksView.Check(
        name, passed, prefix + (passed ? describe(state.map(Snapshots.State::newest)) : problem));
  }

  private String describe(Optional<BackupView> backup) {
    return backup
        .map(b ->
            "last full backup at "
                + b.time()
                + (b.verified().isEmpty() ? ", not verified" : "")
                + (changesAfter(b) > 0 ? ", with incremental backups since" : ""))
        .orElse("this node knows no backup yet");
  }
}
