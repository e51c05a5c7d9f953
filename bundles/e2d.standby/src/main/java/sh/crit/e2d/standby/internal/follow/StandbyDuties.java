package sh.crit.e2d.standby.internal.follow;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.Promotion;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbySpace;
import sh.crit.e2d.standby.internal.state.StandbyStore;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/**
 * Follows the primary's backup store on a node of a standby. Each node reads the store's succession
 * record, which shows any failover, and the primary's heartbeat. The leader's node applies the
 * primary's changes. If it stalls, the other nodes apply them too.
 *
 * <p>Iterations must not run concurrently. Any thread may request the status view.
 */
public final class StandbyDuties {

  private static final Logger LOG = LoggerFactory.getLogger(StandbyDuties.class);
  private static final Duration HURRY = Duration.ofMillis(100);
  private static final Duration POLL = Duration.ofMillis(400);
  private static final Duration LOOK = Duration.ofSeconds(1);
  private static final Duration OVERDUE = Duration.ofMillis(500);
  private static final Duration SEARCH = Duration.ofSeconds(30);

  private static final Duration STALLED = Duration.ofSeconds(5);

  /**
   * How long a gap in the changes is tolerated. A new backup may be stored a moment before the
   * changes that lead up to it.
   */
  private static final Duration GAP = Duration.ofSeconds(10);

  /**
   * For how long, and at least how many times, a failure other than a gap is retried at one
   * revision before the standby restores a backup.
   */
  private static final Duration HOPELESS = Duration.ofMinutes(1);

  private static final int ATTEMPTS = 3;

  /**
   * The time limits of a switchover, during which the primary accepts no writes. The longer limit
   * applies only while the primary's last changes keep arriving.
   */
  private static final Duration HANDOVER = Duration.ofSeconds(20);

  private static final Duration MAX_HANDOVER = Duration.ofMinutes(1);
  private static final Duration BETWEEN_RESTORES = Duration.ofMinutes(10);

  public static final String USERS_CHANGED =
      "users or roles have changed on the primary since the plan; run e2d takeover again";

  static final String JUMPED =
      "its primary's revision has jumped, as in a recovery, so the primary may have lost writes that this standby has";

  private final StandbyParts parts;
  private final StandbyNode node;
  private final StandbyLag lag;
  private final CatchUp catchUp;
  private Optional<ChangeApplier> applier = Optional.empty();
  private String cluster = "";
  private Optional<StandbyStore.Read> read = Optional.empty();
  private Heartbeat heartbeat = Heartbeat.NONE;
  private long announcedNanos;
  private long position;
  private long applied;
  private long movedNanos;
  private long lastProgressNanos;
  private long lookedNanos;
  private long searchedNanos;
  private long usersNanos;
  private long restoredNanos;
  private long request;
  private long requestNanos;
  private long offeredNanos;

  /**
   * The backup of the last attempt to reinitialize. It is cleared once the standby has passed that
   * backup's revision.
   */
  private String triedBackup = "";

  private long triedRevision;

  /**
   * Why the next changes cannot be applied. The next two fields hold the time of the first failure
   * and the number of failures.
   */
  private Optional<E2dException> failure = Optional.empty();

  private long failureNanos;
  private int failures;

  public StandbyDuties(StandbyParts parts) {
    this.parts = parts;
    this.node = parts.node();
    this.lag = new StandbyLag(node);
    this.catchUp = new CatchUp(parts, lag);
    this.restoredNanos = parts.node().longAgo();
    this.offeredNanos = restoredNanos;
  }

  public CatchUp catchUp() {
    return catchUp;
  }

  public StandbyLag lag() {
    return lag;
  }

  /**
   * Runs one iteration, and returns the delay before the next.
   *
   * @param woken whether another node has changed something
   */
  public Duration turn(State state, ClusterRole role, boolean woken) throws E2dException {
    observe(state, role);
    try {
      if (woken || request != 0 || node.isOver(lookedNanos, LOOK)) {
        readPrimaryStore(state, role);
      }
      if (read.isPresent() && read.get().record().isBy(state.clusterId())) {
        handOver(state, role, read.get());
      }
      boolean applies = state.leads() || (isBehind() && isStalled());
      boolean more = applies && apply(state, role);
      lag.blocked(applies ? failure.map(E2dException::getMessage) : Optional.empty());
      if (state.leads() && read.filter(r -> r.record().stage() == Stage.PRIMARY).isPresent()) {
        register(read.get());
        if (more) {
          catchUp.applied(state, role, applied);
        } else {
          maintain(state, role);
        }
      }
      if (!more || !state.leads()) {
        catchUp.interrupted();
      }
      boolean slowly = !applies || failures >= ATTEMPTS;
      return more ? Duration.ZERO : slowly ? LOOK : request != 0 ? HURRY : POLL;
    } catch (E2dException e) {
      catchUp.interrupted();
      lag.failing(e.getMessage());
      throw e;
    }
  }

  private void observe(State state, ClusterRole role) {
    if (!role.cluster().equals(cluster)) {
      cluster = role.cluster();
      applier = Optional.empty();
      read = Optional.empty();
      heartbeat = Heartbeat.NONE;
      announcedNanos = parts.node().longAgo();
      request = 0;
      position = -1;
      applied = -1;
      lookedNanos = parts.node().longAgo();
      searchedNanos = lookedNanos;
      usersNanos = lookedNanos;
    }
    if (state.position().revision() != position) {
      position = state.position().revision();
      movedNanos = node.nanos();
      lastProgressNanos = movedNanos;
      triedBackup = position > triedRevision ? "" : triedBackup;
      failure = Optional.empty();
      failures = 0;
    } else if (!isBehind()) {
      lastProgressNanos = node.nanos();
    }
    lag.observe(state, role, read.map(StandbyStore.Read::record));
    parts.restores().observe(role);
  }

  private boolean isBehind() {
    return heartbeat.revision() != position;
  }

  /**
   * Whether applying changes has stalled. A pause between two incremental backups of the primary is
   * normal, unless a switchover is waiting for the last one.
   */
  private boolean isStalled() {
    Duration between = LOOK.multipliedBy(2).plusMillis(heartbeat.deltaMillis());
    return node.isOver(lastProgressNanos, STALLED)
        && (request != 0 || node.isOver(lastProgressNanos, between));
  }

  private void readPrimaryStore(State state, ClusterRole role) throws E2dException {
    read = Optional.empty();
    try {
      read = Optional.of(parts.store().read(role.source()));
      heartbeat = parts.store().heartbeat(role.source(), role.history().clusterId());
    } catch (E2dException e) {
      lag.primaryMonitor().storeFailed();
      // A failure of the whole store does not show that the changes are unusable, so reset the
      // count.
      failures = 0;
      throw e;
    }
    lag.recordHeartbeat(heartbeat);
    lookedNanos = node.nanos();
    Succession record = read.get().record();
    long open =
        record.stage() == Stage.REQUESTED && record.isBy(state.clusterId()) ? record.id() : 0;
    if (open != request) {
      request = open;
      requestNanos = node.nanos();
    }
    lag.observe(state, role, Optional.of(record));
  }

  /** Continues a failover that a node of this cluster has begun. */
  private void handOver(State state, ClusterRole role, StandbyStore.Read from) throws E2dException {
    Succession record = from.record();
    Promotion promotion = new Promotion(parts);
    if (record.stage() != Stage.REQUESTED) {
      Duration age = Promotion.leaseAge(lag.age(lag.complete(state, heartbeat)));
      promotion.begin(state, role, record.id(), record.planned() ? Duration.ZERO : age);
      return;
    }
    boolean stopped = heartbeat.fence() == record.id();
    Optional<String> unfit =
        Optional.ofNullable(role.divergence()).map(ClusterRole.Divergence::what);
    unfit = unfit.isPresent() ? unfit : StandbySpace.obstacle(node.status());
    boolean complete = unfit.isEmpty() && stopped && !isBehind();
    if (!role.users().accepted()
        && (complete ? applier(role).hasOutdatedUsers(role) : role.users().outdated())) {
      unfit = Optional.of(USERS_CHANGED);
    }
    if (unfit.isEmpty() && complete && applier(role).divergence(state, role).isEmpty()) {
      Succession next = record.at(Stage.SUCCEEDED, record.id(), record.successor(), cluster);
      parts.store().replace(from, next.upTo(position, true));
      promotion.begin(state, role, record.id(), Duration.ZERO);
    } else if (unfit.isPresent() || isOverdue(stopped)) {
      parts.store().replace(from, record.asPrimary(record.owner(), Set.of()));
      String late =
          stopped
              ? "the last changes of " + role.source() + " were not applied in time"
              : "the primary of " + role.source() + " did not hand over";
      LOG.warn("the failover is cancelled: {}", KeyNames.hide(unfit.or(lag::blocked).orElse(late)));
    }
  }

  private boolean isOverdue(boolean stopped) {
    Duration timeout = heartbeat.timeout(HANDOVER);
    return node.isOver(requestNanos, heartbeat.timeout(MAX_HANDOVER))
        || (node.isOver(requestNanos, timeout) && (!stopped || node.isOver(movedNanos, timeout)));
  }

  private ChangeApplier applier(ClusterRole role) throws E2dException {
    if (applier.isEmpty()) {
      applier = Optional.of(new ChangeApplier(parts, role));
    }
    return applier.get();
  }

  /** Applies the next changes, and returns whether there were any. */
  private boolean apply(State state, ClusterRole role) {
    Duration expected = OVERDUE.plusMillis(heartbeat.deltaMillis());
    boolean search =
        applied != position
            || node.isOver(searchedNanos, SEARCH)
            || (isBehind()
                && node.isOver(movedNanos, expected)
                && node.isOver(searchedNanos, failure.isEmpty() ? LOOK : STALLED));
    searchedNanos = search ? node.nanos() : searchedNanos;
    applied = position;
    try {
      OptionalLong reached = applier(role).step(state, role, search);
      applied = reached.orElse(position);
      failure = search ? Optional.empty() : failure;
      failures = failure.isEmpty() ? 0 : failures;
      return reached.isPresent();
    } catch (E2dException e) {
      boolean gap = e.code() == ErrorCode.COMPACTED || e.code() == ErrorCode.SNAPSHOT_DAMAGED;
      applied = gap ? applied : -1;
      failureNanos = failures == 0 ? node.nanos() : failureNanos;
      // Ignore a gap while this standby is up to date and its primary is alive. The gap may come
      // from a copy of the primary cluster that backs up to the same store for a while.
      boolean harmless = gap && !isBehind() && lag.primaryMonitor().silence().compareTo(GAP) < 0;
      failure = harmless ? Optional.empty() : Optional.of(e);
      failures = harmless ? 0 : failures + 1;
      return false;
    }
  }

  /**
   * Registers this standby in the primary's succession record, so that the primary writes
   * heartbeats even if the standby is far behind or stuck.
   */
  private void register(StandbyStore.Read from) throws E2dException {
    if (from.record().needsFollower(node.now())) {
      lookedNanos = parts.node().longAgo();
      Succession next = from.record().followedBy(node.ownStore(), node.now());
      parts.store().replace(from, next);
    }
  }

  /** Does the housekeeping of the leader's node when no more changes can be applied. */
  private void maintain(State state, ClusterRole role) throws E2dException {
    if (role.restoring() != 0 && !parts.restores().isRestoring(role)) {
      // Clear the expired restore reservation from the role. Otherwise a node that starts later
      // would wait for that restore again.
      parts.set(state, role.restoringAt(Instant.EPOCH));
    } else if (needsBackup(role)) {
      startOver(state, role);
    } else if (role.divergence() == null && failure.isEmpty()) {
      applier(role).dropUnusedLeases(state);
      renewUsers(state, role);
    }
    announce(role);
  }

  /**
   * Reinitializes a standby with outdated etcd users as soon as a backup has the primary's current
   * users. Restoring a backup whose users are also outdated would only block failover for a while.
   */
  private void renewUsers(State state, ClusterRole role) throws E2dException {
    if (!role.refusesClients()
        || parts.restores().isRestoring(role)
        || state.position().revision() < role.drainsTo()
        || !node.isOver(usersNanos, STALLED)) {
      return;
    }
    try {
      NewUsers users = new NewUsers(parts, role);
      if (users.backup() == NewUsers.Backup.CURRENT_USERS) {
        users.startOver(state);
      }
      lag.startOverObstacle("");
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      lag.startOverObstacle(e.getMessage());
    } finally {
      usersNanos = node.nanos();
    }
  }

  /**
   * Whether the standby must reinitialize from a backup. It does not if its database is full,
   * because the changes are then not at fault, and a backup would not fit either.
   */
  private boolean needsBackup(ClusterRole role) throws E2dException {
    if (role.divergence() != null) {
      return !role.divergence().written();
    }
    if (failure.isEmpty() || failures == 0) {
      return false;
    }
    if (failure.get().code() == ErrorCode.COMPACTED) {
      return node.isOver(failureNanos, heartbeat.timeout(GAP));
    }
    if (StandbySpace.obstacle(node.status()).isPresent()) {
      failures = 0;
    }
    return failures >= ATTEMPTS && node.isOver(failureNanos, heartbeat.timeout(HOPELESS));
  }

  /**
   * Reinitializes the standby from the newest backup. Called only if no client has written to the
   * standby. The backup must contain all of the standby's data, so that a primary that came back
   * empty, or from a recovery, cannot destroy the last copy of that data. If a backup does not
   * help, the next backup is tried as soon as it exists.
   */
  private void startOver(State state, ClusterRole role) throws E2dException {
    boolean rested = node.isOver(restoredNanos, BETWEEN_RESTORES);
    if (!node.isOver(offeredNanos, STALLED) || (!rested && triedBackup.isEmpty())) {
      return;
    }
    offeredNanos = node.nanos();
    String source = role.source();
    Backups.Offer offer = FollowedBackups.newest(parts, source);
    String backup = FollowedBackups.plain(offer.id());
    String withoutChanges = backup.replaceFirst("@\\d+$", "");
    if ((rested || !withoutChanges.equals(triedBackup))
        && offer.revision() >= position + (role.divergence() == null ? 1 : 0)
        && FollowedBackups.continues(parts, role, offer)) {
      if (FollowedBackups.hasJumped(parts, role, position, offer)) {
        if (parts.set(state, role.with(new ClusterRole.Divergence(JUMPED, true)))) {
          LOG.warn("{}", WaitingState.STANDBY.of(JUMPED));
        }
        return;
      }
      PreparedOperation restore = node.restore(offer.id(), () -> parts.restores().reserve(state));
      restoredNanos = node.nanos();
      triedBackup = withoutChanges;
      triedRevision = offer.revision();
      LOG.warn("this standby is reinitializing from the newest backup of {}", source);
      Auditing.run(
          "reinitialize the standby from backup " + offer.id(),
          "it cannot continue from its position",
          restore.action());
    }
  }

  /**
   * Records in the cluster's own backup store that the cluster is a standby, so that no other
   * cluster follows that store.
   */
  private void announce(ClusterRole role) throws E2dException {
    if (node.isOver(announcedNanos, Succession.REWRITE)) {
      StandbyStore.Read own = parts.store().read(node.ownStore());
      Succession record = own.record();
      if (record.stage() != Stage.FOLLOWING || record.isOld(node.now())) {
        Succession next =
            record.stage() == Stage.FOLLOWING
                ? record
                : record.at(Stage.FOLLOWING, record.id(), role.source(), record.cluster());
        parts.memory().see(parts.store().replace(own, next));
      }
      announcedNanos = node.nanos();
    }
  }
}
