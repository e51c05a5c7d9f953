package sh.crit.e2d.core.internal.operation.maintenance;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.brain.DatabaseGrowth;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.MemberTurnover;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.node.SpaceView;
import sh.crit.e2d.internal.notice.CodedWarnings;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;

/**
 * Manages the space in etcd's database. Each node defragments its own member, one node at a time
 * and the leader last. The leader's node also disarms the NOSPACE alarm.
 */
public final class SpaceMaintenance implements CodedWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceMaintenance.class);
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /**
   * How long to wait for members that should defragment before this one. The wait is limited,
   * because their nodes may be paused.
   */
  private static final long TURN_NANOS = Duration.ofMinutes(10).toNanos();

  /**
   * How long the leader waits before it defragments, so that the followers can go first: all
   * members free their pages at nearly the same time, but the followers need this long to notice.
   * In a single-member cluster, the defragmentation is announced this far in advance.
   */
  private static final long NOTICE_NANOS = Duration.ofSeconds(10).toNanos();

  private static final String DEFERRED =
      "etcd's database is not defragmented before it has %d %% of its quota, because %s;"
          + " e2d defrag does it at a time of your choice";

  /**
   * Matches the etcd versions in which a crash during defragmentation can corrupt a member's data.
   */
  public static final String UNSAFE = "3\\.5\\.[0-5]";

  private final EngineParts parts;
  private final NodeControl control;
  private final Defragmentation defragmentation;
  private final SpaceAlarm alarm;
  private final MemberTurnover turnover = new MemberTurnover();
  private DatabaseGrowth growth = DatabaseGrowth.UNKNOWN;
  private long clusterId;
  private long memberId;
  private Optional<Long> fragmentedNanos = Optional.empty();
  private Set<Long> ahead = Set.of();
  private long aheadNanos;
  private Optional<Long> attemptNanos = Optional.empty();
  private Optional<Long> deferredNanos = Optional.empty();
  private volatile Optional<SpaceView> view = Optional.empty();
  private volatile Optional<String> planned = Optional.empty();
  private volatile Optional<String> obstacle = Optional.empty();

  public SpaceMaintenance(EngineParts parts, NodeControl control, Defragmentation defragmentation) {
    this.parts = parts;
    this.control = control;
    this.defragmentation = defragmentation;
    this.alarm = new SpaceAlarm(parts);
  }

  /**
   * Returns a line that announces the defragmentation of the cluster's only member, or says why
   * this node postpones its defragmentation; empty if there is nothing to report.
   */
  public List<String> plan() {
    return planned.stream().toList();
  }

  /**
   * Returns the size and usage of the local etcd's database as last read; empty if etcd is not
   * running.
   */
  public Optional<SpaceView> view() {
    return view;
  }

  /**
   * Checks the database's space, and acts if needed. Called by one thread at a time; may block for
   * minutes.
   */
  public void maintain() {
    Optional<Observation> seen = control.lastSeen().filter(s -> s.etcd().running());
    if (seen.isEmpty()) {
      view = Optional.empty();
      return;
    }
    try {
      MemberStatus own = parts.cluster().status(control.config().clientUrl(), DEADLINE);
      note(own);
      seen.get().cluster().value().ifPresent(now -> turnover.note(now, control.nanos()));
      boolean free = seen.get().state().inPlaceRestore().isEmpty();
      if (free && seen.get().state().stance() == Stance.ACTIVE) {
        act(own, seen.get().peers().platform().tenure(control.config().gossip()).ends());
      }
    } catch (E2dException e) {
      LOG.debug("the space in etcd's database cannot be looked after now: {}", e.getMessage());
    }
  }

  private void note(MemberStatus own) {
    long now = parts.scheduler().nanos();
    if (own.clusterId() != clusterId) {
      // Forget earlier attempts, because they say nothing about a restored database.
      clusterId = own.clusterId();
      attemptNanos = Optional.empty();
      alarm.reset();
    }
    if (!NodeControl.file(own).hasSpace()) {
      alarm.noteNoSpace();
    }
    if (own.memberId() != memberId && NodeControl.file(own).isFragmented()) {
      // Treat a fragmented new member as just joined: it has received the leader's database file,
      // including the unused pages.
      turnover.noteArrival(now);
    }
    // Reset the growth estimate when the member ID changes, as after a restore, which also changes
    // the database's size.
    growth =
        (own.memberId() == memberId ? growth : DatabaseGrowth.UNKNOWN).with(now, own.dbInUse());
    memberId = own.memberId();
    String full =
        growth
            .untilFull(own.dbQuota())
            .map(parts.scheduler().wallClock()::plus)
            .map(time -> time.truncatedTo(ChronoUnit.MINUTES).toString())
            .orElse("");
    view = Optional.of(new SpaceView(own.dbSize(), own.dbInUse(), own.dbQuota(), full));
  }

  /**
   * Defragments or disarms the NOSPACE alarm, if either is due. A member whose machine is about to
   * be terminated defragments only if its database is full, because it needs the remaining time to
   * hand over its voting membership.
   */
  private void act(MemberStatus own, boolean leaving) throws E2dException {
    boolean full = NodeControl.isFull(own);
    long now = parts.scheduler().nanos();
    DatabaseFile file = NodeControl.file(own);
    boolean permitted = isPermitted(own);
    if (!file.isFragmented() || !permitted) {
      fragmentedNanos = Optional.empty();
      ahead = Set.of();
      obstacle = obstacle.filter(any -> file.isFragmented());
    } else if (fragmentedNanos.isEmpty()) {
      fragmentedNanos = Optional.of(now);
    }
    boolean rested = attemptNanos.filter(at -> now - at < file.pause(full).toNanos()).isEmpty();
    boolean wanted = permitted && wantsDefragmentation(own);
    boolean due = wanted && rested && (full || !leaving) && !waitsForSpace(file, full);
    planned = planned.filter(line -> due);
    if (!due && !full) {
      return;
    }
    CurrentCluster cluster = control.cluster();
    Map<Member, MemberStatus> healthy = healthy(cluster);
    // Wait until all members are healthy voters, unless the database is full.
    if (own.learner() || (!full && healthy.size() < cluster.reading().members().size())) {
      return;
    }
    boolean alone = cluster.reading().voters() == 1;
    boolean leads = cluster.reading().leaderId() == memberId;
    boolean calm = full || turnover.isCalm(otherMachines(), now);
    boolean turn =
        due && (alone || (calm && isTurn(cluster, healthy, file))) && isBearable(file, full, alone);
    boolean early =
        leads && !full && fragmentedNanos.filter(at -> now - at < NOTICE_NANOS).isPresent();
    if (turn && !early && defragment(full)) {
      return;
    }
    if (full && leads) {
      alarm.acceptWrites(cluster, healthy, own);
    }
  }

  private boolean isInWindow() {
    return control.config().maintenanceWindow().stream()
        .anyMatch(window -> window.contains(parts.scheduler().wallClock()));
  }

  /**
   * Whether the member may be defragmented now. Outside the maintenance window, its database must
   * be full or almost full.
   */
  private boolean isPermitted(MemberStatus member) {
    return NodeControl.isFull(member)
        || NodeControl.file(member).nearQuota()
        || control.config().maintenanceWindow().isEmpty()
        || isInWindow();
  }

  private List<MachineInfo> otherMachines() throws E2dException {
    return control.present().stream()
        .filter(NodeInfo::etcdRunning)
        .flatMap(node -> node.machine().stream())
        .toList();
  }

  private boolean wantsDefragmentation(MemberStatus own) {
    return control.config().defragmenting()
        && NodeControl.file(own).isFragmented()
        && !own.version().matches(UNSAFE);
  }

  /**
   * Whether to postpone the defragmentation because its copy of the database would fill the disk
   * enough to get pods evicted. A database at or near its quota does not wait, because reaching the
   * quota is worse.
   */
  private boolean waitsForSpace(DatabaseFile file, boolean full) {
    boolean waits = !full && !file.nearQuota() && parts.data().copyWouldEvict(file.inUse());
    if (waits) {
      obstacle =
          Optional.of(
              "etcd's database should be defragmented, but its copy would fill the disk so far that a kubelet evicts pods; free some space, or run e2d defrag");
    }
    return waits;
  }

  /** Returns the status of each voter that answers a quorum read. */
  private Map<Member, MemberStatus> healthy(CurrentCluster cluster) throws E2dException {
    Map<Member, MemberStatus> healthy = new HashMap<>();
    for (Member member : cluster.reading().members()) {
      String url = member.clientUrls().stream().findFirst().orElse("");
      if (!member.learner() && cluster.answers(member) && control.serves(url, DEADLINE)) {
        healthy.put(member, parts.cluster().status(url, DEADLINE));
      }
    }
    return healthy;
  }

  /**
   * Whether it is this member's turn to defragment. Followers go in the order of their IDs, and the
   * leader goes last. Members that do not take their turn are skipped after a while. A member near
   * its quota does not wait for members with smaller files, which may be postponing to protect
   * their clients' leases.
   */
  private boolean isTurn(
      CurrentCluster cluster, Map<Member, MemberStatus> healthy, DatabaseFile own) {
    long now = parts.scheduler().nanos();
    long leader = cluster.reading().leaderId();
    Set<Long> first =
        healthy.entrySet().stream()
            .filter(other -> NodeControl.file(other.getValue()).isFragmented())
            .filter(other -> isPermitted(other.getValue()))
            .filter(other -> !own.nearQuota() || NodeControl.file(other.getValue()).nearQuota())
            .map(other -> other.getKey().id())
            .filter(id -> id != leader && id != memberId)
            .filter(id -> memberId == leader || Long.compareUnsigned(id, memberId) < 0)
            .collect(Collectors.toSet());
    if (!first.equals(ahead)) {
      ahead = first;
      aheadNanos = now;
    }
    return first.isEmpty() || now - aheadNanos > TURN_NANOS;
  }

  /**
   * Whether the clients can tolerate an outage of this member now. Also records the impact on
   * clients, or the reason for waiting, for plan() to report.
   */
  private boolean isBearable(DatabaseFile file, boolean full, boolean alone) throws E2dException {
    if (full || isInWindow() || (alone ? !file.hasSpace() : file.nearQuota())) {
      plan(
          alone
              ? Optional.of("etcd's database will be defragmented: " + defragmentation.cost())
              : Optional.empty());
      return true;
    }
    if (alone) {
      plan(Optional.of(DEFERRED.formatted(95, "the only member serves no client meanwhile")));
      return false;
    }
    return !endangersLease();
  }

  /**
   * Whether a client could lose a lease. A client that gets no response for its lease's TTL gives
   * the lease up, although etcd still has it.
   */
  private boolean endangersLease() throws E2dException {
    long now = parts.scheduler().nanos();
    // Reuse a recent finding that a lease is at risk. Checking takes one request per lease, and
    // there may be very many leases.
    if (deferredNanos.filter(at -> now - at < TURN_NANOS).isPresent()) {
      return true;
    }
    Optional<String> lease = defragmentation.endangeredLease();
    deferredNanos = lease.map(any -> now);
    plan(lease.map(which -> DEFERRED.formatted(80, "a client of this member could lose " + which)));
    return lease.isPresent();
  }

  private void plan(Optional<String> line) {
    if (!line.equals(planned)) {
      line.ifPresent(text -> LOG.info("{}", text));
    }
    planned = line;
  }

  /** Defragments this member, and returns whether the defragmentation was started. */
  private boolean defragment(boolean full) {
    Optional<Long> before = attemptNanos;
    try {
      // Record the attempt only when the defragmentation actually begins, so that a failed
      // precondition does not delay the next attempt.
      String done =
          defragmentation.run(full, line -> attemptNanos = Optional.of(parts.scheduler().nanos()));
      LOG.info("defragmented the database of this member: {}", done);
      Auditing.done("defragment the database", done);
      obstacle = Optional.empty();
    } catch (E2dException e) {
      if (e.code() == ErrorCode.REFUSED_FOR_NOW) {
        LOG.debug("the next check tries to defragment again: {}", e.getMessage());
        attemptNanos = before;
      } else {
        String line = "etcd's database should be defragmented: " + e.getMessage();
        if (obstacle.isEmpty()) {
          LOG.warn("{}", line);
        }
        obstacle = Optional.of(line);
      }
    }
    return !attemptNanos.equals(before);
  }

  /** Returns the problems that the last checks found and that need an operator, one line each. */
  @Override
  public List<Notice> notices() {
    return Notice.concat(
        WarningCode.DATABASE_SPACE.all(alarm.warning()),
        WarningCode.DEFRAG_BLOCKED.all(obstacle),
        WarningCode.DATABASE_SPACE.all(view.flatMap(SpaceMaintenance::warning)));
  }

  private static Optional<String> warning(SpaceView space) {
    if (!space.nearlyFull() && space.fullTime().isEmpty()) {
      return Optional.empty();
    }
    String when =
        space.fullTime().isEmpty()
            ? ""
            : "will be full on "
                + space.fullTime().replaceFirst("T.*", "")
                + " at its recent growth rate, and ";
    return Optional.of(
        "etcd's database "
            + when
            + "uses "
            + Math.round(100.0 * space.inUse() / space.quota())
            + " % of its quota: delete keys, or set a higher quota-backend-bytes in etcd.flags");
  }
}
