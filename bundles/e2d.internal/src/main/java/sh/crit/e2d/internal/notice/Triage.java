package sh.crit.e2d.internal.notice;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.EffectiveConfiguration;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.standby.StandbyView;

/**
 * Decides from a node's status whether clients can write, whether data is at risk, and what to do.
 * The commands, the status page and the alerts all use this pure function.
 *
 * <p>A node without a quorum may be cut off from a working majority, so its assessment applies only
 * to that node. An assessment refers to warnings by their codes, because their messages may contain
 * names of etcd keys, which {@code /health} must not reveal.
 */
public final class Triage {
  /** Clients can write, and nothing urgent is known. */
  public static final String HEALTHY = "Healthy";

  /** Clients can write, but something needs attention. */
  public static final String DEGRADED = "Degraded";

  /** Clients cannot write, as is intended on a standby. */
  public static final String READ_ONLY = "Read-only";

  /** The node cannot find out whether clients can write. */
  public static final String POSSIBLY_UNAVAILABLE = "Possibly unavailable";

  /** Clients cannot write, at least not through this node. */
  public static final String UNAVAILABLE = "Unavailable";

  private static final String WRITABLE = "yes: the cluster accepts writes";
  private static final String ENABLE_BACKUPS = "set snapshot.file to enable backups";

  private final NodeStatusView status;
  private final boolean quorum;

  private record Access(String condition, String writes) {}

  private Triage(NodeStatusView status, boolean quorum) {
    this.status = status;
    // Distrust the quorum if it may be stale: the local etcd may have been stopped since it was
    // observed.
    this.quorum = quorum && !(isLocalMemberStopped() && isMajorityUnreachable());
  }

  /**
   * Assesses a status. A quorum is assumed if the status lists members, because only a quorum can
   * list them.
   */
  public static Assessment assess(NodeStatusView status) {
    return assess(status, !status.members().isEmpty());
  }

  /** Assesses a status for a caller that has more recent knowledge of the quorum. */
  public static Assessment assess(NodeStatusView status, boolean quorum) {
    Triage triage = new Triage(status, quorum);
    Access access = triage.access();
    return new Assessment(access.condition(), access.writes(), triage.data(), triage.action());
  }

  /** Assesses a status after a more recent linearizable read from the local etcd has failed. */
  public static Assessment assessAfterFailedRead(NodeStatusView status) {
    Assessment last = assess(status);
    return last.writes().equals(WRITABLE)
        ? new Assessment(
            POSSIBLY_UNAVAILABLE,
            "unknown: there was a quorum a moment ago, but a read through this node has just failed",
            last.data(),
            "check again in a few seconds")
        : last;
  }

  /**
   * Whether the backup store's settings are not saved in the configuration file, which a restore
   * would read.
   */
  public static boolean isStoreUnsaved(NodeStatusView status) {
    return status.warnings().stream()
        .filter(warning -> warning.startsWith(EffectiveConfiguration.UNSAVED))
        .map(warning -> warning.split(";", 2)[0])
        .anyMatch(keys -> keys.contains("snapshot.file") || keys.contains("snapshot.s3.endpoint"));
  }

  private Access access() {
    if (isFenced()) {
      return new Access(UNAVAILABLE, "no: a failover has blocked writes to this cluster");
    }
    if (!status.alarms().isEmpty()) {
      return new Access(UNAVAILABLE, "no: etcd rejects writes while its alarm is active");
    }
    if (!quorum) {
      return isBlind()
          ? new Access(
              POSSIBLY_UNAVAILABLE, "unknown: e2d cannot query etcd, which may still serve clients")
          : new Access(UNAVAILABLE, outage());
    }
    if (refusesClients()) {
      return new Access(
          UNAVAILABLE,
          "no: this standby also refuses reads until it has the current users of its primary");
    }
    if (is(StandbyView.Role.STANDBY)) {
      return new Access(
          READ_ONLY, "no: a standby serves only reads, and clients write to its primary");
    }
    if (isMajorityUnreachable()) {
      return new Access(
          POSSIBLY_UNAVAILABLE,
          "unknown: there was a quorum a moment ago, but most members are unreachable from here");
    }
    if (!servesLocally()) {
      return new Access(
          waits(WaitingState.SPARE) && !needsAttention() ? HEALTHY : DEGRADED,
          "only through other nodes: they have a quorum, but this node does not serve clients");
    }
    return new Access(needsAttention() ? DEGRADED : HEALTHY, WRITABLE);
  }

  private String outage() {
    if (status.companion().isPresent()) {
      return "not from this machine: etcd is down, has lost its quorum, or is cut off from here";
    }
    if (isForming()) {
      return "no: the cluster has not started yet";
    }
    String here =
        "not through this node: its etcd "
            + (status.etcdPid() == 0 ? "is stopped" : "has no quorum");
    return status.requiredClusterSize() == 1
        ? here
        : here
            + ". The whole cluster is down, unless a majority is up where this node cannot reach it";
  }

  private String data() {
    if (isSplit()) {
      return "at risk: there are two clusters (split brain), and their writes cannot be merged";
    }
    if (isInconsistent()) {
      return "at risk: the members are inconsistent, so clients may read wrong values; "
          + backups();
    }
    if (isFenced()) {
      return "intact, but it lacks the writes that the new primary has accepted";
    }
    if (is(StandbyView.Role.STANDBY)) {
      return dataOfStandby();
    }
    if (!quorum || isMajorityUnreachable()) {
      return waits(WaitingState.RESTART) && status.requiredClusterSize() == 1
          ? "intact, but on only one member"
          : dataWithoutQuorum() + "; " + backups();
    }
    if (isLeaderUnreachable() && status.backups() != BackupHealth.NOT_CONFIGURED) {
      return "intact, but at risk if all members are lost: the leader's e2d, which backs up new writes, is unreachable";
    }
    if (backupHealth() == BackupHealth.PENDING && isFollower()) {
      return "intact; " + backups() + ", but the leader's node may";
    }
    if (backupHealth() != BackupHealth.OK) {
      return "intact, but at risk if all members are lost: " + backups();
    }
    if (warns(WarningCode.BACKUP_UNUSABLE, WarningCode.BACKUP_INCOMPLETE)) {
      return "a backup exists, but see the warning about the backups in e2d status";
    }
    if (lacksMembers()) {
      return "intact, with fewer replicas than intended; " + backups();
    }
    return status.requiredClusterSize() == 1
        ? "intact, but on only one member; " + backups()
        : "no known risk: the data is replicated and backed up";
  }

  private String dataOfStandby() {
    if (refusesClients() && quorum) {
      return "at risk in a failover: this copy may lack the primary's latest users and roles";
    }
    return !quorum || warns(WarningCode.STANDBY_REPLICATION)
        ? "at risk in a failover: this copy may lack the primary's latest writes"
        : "no known risk: this cluster replicates its primary";
  }

  private String dataWithoutQuorum() {
    if (status.state() == NodeStatus.RESTORING) {
      return "the nodes are restoring a backup, and writes that were not backed up are lost";
    }
    if (waits(WaitingState.LOST_DATA, WaitingState.DAMAGED_DATA)) {
      return "at risk: this node's copy is missing or damaged";
    }
    if (isBlind()
        || status.state() == NodeStatus.STARTING
        || status.state() == NodeStatus.REFUSED) {
      return "unknown: this node cannot check the members";
    }
    boolean empty =
        status.companion().isEmpty() && status.etcdPid() == 0 && status.clusterId().isEmpty();
    if (!empty) {
      return "at risk: if a majority of the members has lost its data, the writes that only they had are lost";
    }
    return (status.lastSnapshot().isPresent() ? "at risk: " : "at risk unless the cluster is new: ")
        + "this node has no usable data, so only other nodes or a backup can supply it";
  }

  private String backups() {
    if (waits(WaitingState.STORE)) {
      return "this node cannot get a backup from the store";
    }
    return switch (backupHealth()) {
      case NOT_CONFIGURED -> "no backups are configured";
      case PENDING -> "this node knows no backup of this cluster yet";
      case FAILING -> "backups are failing or cannot be relied on";
      case OK -> "a backup exists, which may lack the latest writes";
    };
  }

  private String action() {
    if (isFenced()) {
      return "point the clients at the new primary, and do not disarm etcd's alarm";
    }
    if (!status.alarms().isEmpty()) {
      return status.codedWarnings().stream()
          .filter(each -> status.alarms().contains(each.message()))
          .map(Notice::line)
          .findFirst()
          .orElse(status.alarms().get(0));
    }
    if (status.companion().isPresent() && !quorum) {
      return switch (status.state()) {
        case REFUSED -> "correct the configuration of this companion: " + status.reason();
        case STARTING -> "check again in a few seconds";
        default ->
            "check the network, and start or repair etcd with the tool that manages it; a companion does not do that";
      };
    }
    return forWaits()
        .or(() -> status.ailments().stream().findFirst().map(HealthProblem::remedy))
        .orElseGet(this::forWarnings);
  }

  private Optional<String> forWaits() {
    boolean awaitsMajority = waits(WaitingState.QUORUM) || isWorseThanRestart();
    if (awaitsMajority && !waits(WaitingState.PAUSED) && !quorum) {
      return Optional.of(
          "run e2d status on the other nodes. Start those that are down, or fix the network. Only if a majority is permanently lost, follow docs/repair/quorum-lost.md");
    }
    if (waits(WaitingState.STORE) && !waits(WaitingState.PAUSED, WaitingState.LOST_BACKUP)) {
      return Optional.of(
          "make sure that the backup store is readable and contains the backups, and the node continues automatically; e2d snapshot check tests the store");
    }
    if (waits(WaitingState.PAUSED) && lacksOtherMembers()) {
      return Optional.of(
          "start the missing members, and then run e2d resume. If you resume first, e2d may remove them");
    }
    Set<String> harmless =
        Set.of(WaitingState.MOMENT.code(), WaitingState.RESTART.code(), WaitingState.SPARE.code());
    return status.codedWaits().stream()
        .filter(each -> !harmless.contains(each.code()))
        .filter(each ->
            status.ailments().isEmpty() || !each.code().equals(WaitingState.SICKNESS.code()))
        .findFirst()
        .map(Triage::advice);
  }

  private static String advice(Notice wait) {
    return "[" + wait.code() + "] the node waits for " + wait.message();
  }

  /**
   * Returns the notice that the node waits for a planned restart, if the restart explains all
   * missing members.
   */
  private Optional<Notice> plannedRestart() {
    return status.codedWaits().stream()
        .filter(each -> each.code().equals(WaitingState.RESTART.code()) && !isWorseThanRestart())
        .findFirst();
  }

  /**
   * Whether a planned restart is under way, but more is wrong than it explains. A restart explains
   * one missing member, and an outage only in a single-member cluster.
   */
  private boolean isWorseThanRestart() {
    boolean outage = !quorum || isMajorityUnreachable();
    return waits(WaitingState.RESTART)
        && (unreachableMembers().size() > 1
            || warns(WarningCode.MEMBERS_MISSING)
            || (outage && status.requiredClusterSize() > 1));
  }

  private List<MemberView> unreachableMembers() {
    return status.members().stream().filter(each -> !each.answers()).toList();
  }

  private String forWarnings() {
    if (!quorum) {
      return patience();
    }
    if (isSplit()) {
      return "decide which cluster to keep, and stop the other one";
    }
    boolean restarts = plannedRestart().isPresent();
    if (!restarts && (lacksMembers() || isMajorityUnreachable())) {
      return forMissingMembers();
    }
    if (warns(WarningCode.STORE_CONFLICT)) {
      return "follow the warning [store-conflict] in e2d status, and check for a second cluster (split brain)";
    }
    Optional<Notice> unresponsive = warning(WarningCode.NODE_SILENT);
    if (unresponsive.isPresent()) {
      return unresponsive.get().line();
    }
    if (backupHealth() == BackupHealth.FAILING) {
      return "fix the backups; e2d status and e2d snapshot status show the error";
    }
    List<String> codes =
        status.codedWarnings().stream()
            .map(Notice::code)
            .filter(code -> !code.equals(WarningCode.MEMBER_UNREACHABLE.code()))
            .distinct()
            .toList();
    if (!codes.isEmpty()) {
      return "resolve what e2d status reports as " + codes;
    }
    if (restarts || (!servesLocally() && !waits(WaitingState.SPARE))) {
      return patience();
    }
    return status.backups() == BackupHealth.NOT_CONFIGURED ? ENABLE_BACKUPS : "none";
  }

  /**
   * Returns advice for missing members. It says "if members stay missing", because they may be in a
   * planned restart that this node does not know of yet.
   */
  private String forMissingMembers() {
    List<MemberView> unresponsive = unreachableMembers();
    if (unresponsive.size() == 1
        && unresponsive.get(0).stance().equals(Optional.of(Stance.PAUSED))) {
      return "run e2d resume on "
          + unresponsive.get(0).name()
          + ": a paused node does not start its etcd";
    }
    return "if members stay missing, start or replace them, or fix the network to them"
        + (status.backups() == BackupHealth.NOT_CONFIGURED ? "; then " + ENABLE_BACKUPS : "");
  }

  private String patience() {
    return plannedRestart()
        .map(Triage::advice)
        .or(() ->
            status.codedWaits().stream().findFirst().map(each -> "wait for " + each.message()))
        .orElse("wait, and check again: e2d continues automatically");
  }

  private BackupHealth backupHealth() {
    boolean failing =
        isStoreUnsaved(status)
            || (quorum && warns(WarningCode.STORE_CONFLICT))
            || warns(
                WarningCode.BACKUP_FAILED,
                WarningCode.STORE_UNREADABLE,
                WarningCode.RESTORE_TEST_FAILED);
    return failing ? BackupHealth.FAILING : status.backups();
  }

  /**
   * Whether this node cannot query etcd, so that a missing answer says nothing about the quorum.
   */
  private boolean isBlind() {
    if (status.companion().isPresent()) {
      return status.state() == NodeStatus.STARTING || status.state() == NodeStatus.REFUSED;
    }
    boolean unchecked =
        status.state() == NodeStatus.STARTING
            || waits(WaitingState.UNANSWERED, WaitingState.LOCKED_OUT, WaitingState.SICKNESS);
    return status.etcdPid() != 0 && unchecked && !waits(WaitingState.QUORUM);
  }

  /**
   * Whether the local etcd serves clients. It keeps running while the node waits because of a
   * conflict or a lost member.
   */
  private boolean servesLocally() {
    return status.state() == NodeStatus.RUNNING
        || (status.state() == NodeStatus.DEGRADED
            && waits(
                WaitingState.CONTRADICTION,
                WaitingState.SPLIT_BRAIN,
                WaitingState.LOCKED_OUT,
                WaitingState.LOST_MEMBER));
  }

  private boolean needsAttention() {
    return lacksMembers()
        || status.state() == NodeStatus.DEGRADED
        || !status.ailments().isEmpty()
        || backupHealth() == BackupHealth.FAILING
        || warns(
            WarningCode.REFUSED,
            WarningCode.SPLIT_BRAIN,
            WarningCode.DATA_INCONSISTENT,
            WarningCode.DATABASE_SPACE,
            WarningCode.DISK_SPACE,
            WarningCode.CERTIFICATE,
            WarningCode.CLIENT_CERTIFICATE,
            WarningCode.NODE_INACTIVE,
            WarningCode.NODE_SILENT,
            WarningCode.STANDBY_REPLICATION,
            WarningCode.TASK_FAILED,
            WarningCode.FILES_MISSING);
  }

  private boolean isMajorityUnreachable() {
    List<MemberView> voters =
        status.members().stream().filter(each -> each.role() != MemberView.Role.LEARNER).toList();
    long unreachable =
        voters.stream()
            .filter(each -> !each.answers() && each.status() != MemberView.Status.UNKNOWN)
            .count();
    return unreachable > 0 && unreachable * 2 >= voters.size();
  }

  private boolean isInconsistent() {
    return warns(WarningCode.ALARM_CORRUPT, WarningCode.DATA_INCONSISTENT)
        || status.ailments().stream()
            .anyMatch(each -> each.cause() == HealthProblem.Cause.DATA_DIFFERS);
  }

  /**
   * Whether there is a split brain. Another cluster in the same backup store (STORE_CONFLICT) does
   * not prove one, because that cluster may be unrelated or gone.
   */
  private boolean isSplit() {
    return warns(WarningCode.SPLIT_BRAIN);
  }

  private boolean isForming() {
    return status.state() == NodeStatus.FOUNDING || status.state() == NodeStatus.RESTORING;
  }

  private boolean isFenced() {
    return is(StandbyView.Role.FENCED) || warns(WarningCode.FENCED);
  }

  private boolean lacksMembers() {
    return warns(WarningCode.MEMBER_UNREACHABLE, WarningCode.MEMBERS_MISSING);
  }

  private boolean lacksOtherMembers() {
    return warns(WarningCode.MEMBERS_MISSING)
        || (lacksMembers() && !unreachableMembers().stream().allMatch(this::isLocal));
  }

  private boolean isLocalMemberStopped() {
    return status.companion().isEmpty()
        && status.etcdPid() == 0
        && status.members().stream().anyMatch(this::isLocal);
  }

  /**
   * Whether the leader is on another node. A follower's node reads the backup store only every few
   * minutes, so it may not know the latest backup.
   */
  private boolean isFollower() {
    return status.companion().isEmpty() && !List.of("", status.node()).contains(status.leader());
  }

  /**
   * Whether the leader's e2d process is unreachable. This shows as a missing mode ({@code stance})
   * of the leader's member.
   */
  private boolean isLeaderUnreachable() {
    return warns(WarningCode.NODE_SILENT)
        && status.members().stream()
            .anyMatch(each -> each.name().equals(status.leader()) && each.stance().isEmpty());
  }

  private boolean isLocal(MemberView member) {
    return member.name().equals(status.node());
  }

  private boolean refusesClients() {
    return status.standby().filter(StandbyView::refusesClients).isPresent();
  }

  private boolean is(StandbyView.Role role) {
    return status.standby().filter(part -> part.role() == role).isPresent();
  }

  private Optional<Notice> warning(WarningCode code) {
    return status.codedWarnings().stream()
        .filter(each -> each.code().equals(code.code()))
        .findFirst();
  }

  private boolean warns(WarningCode... codes) {
    return Stream.of(codes).map(WarningCode::code).anyMatch(status::has);
  }

  private boolean waits(WaitingState... states) {
    return Stream.of(states)
        .anyMatch(state ->
            status.codedWaits().stream().anyMatch(each -> each.code().equals(state.code())));
  }
}
