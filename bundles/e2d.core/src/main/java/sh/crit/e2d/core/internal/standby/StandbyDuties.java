package sh.crit.e2d.core.internal.standby;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.order.PreparedOrder;
import sh.crit.e2d.core.internal.standby.Succession.Stage;
import sh.crit.e2d.spi.etcd.EtcdStandby.State;
import sh.crit.e2d.spi.snapshot.Backups;

/**
 * What the nodes of a standby do with the store of its primary. Each reads the record and the
 * heartbeat. The leader's node applies the changes; the others join in when nothing moves.
 *
 * <p>Turns are taken by one thread at a time; any thread may ask for the view.
 */
final class StandbyDuties {

  private static final Logger LOG = LoggerFactory.getLogger(StandbyDuties.class);
  private static final Duration HURRY = Duration.ofMillis(100);
  private static final Duration POLL = Duration.ofMillis(400);
  private static final Duration LOOK = Duration.ofSeconds(1);
  private static final Duration OVERDUE = Duration.ofMillis(500);
  private static final Duration SEARCH = Duration.ofSeconds(30);
  private static final Duration STALLED = Duration.ofSeconds(5);

  /** A new backup may be stored a moment before the changes that lead to it. */
  private static final Duration GAP = Duration.ofSeconds(10);

  private static final Duration HANDOVER = Duration.ofSeconds(20);
  private static final Duration BETWEEN_RESTORES = Duration.ofMinutes(10);
  private static final Duration REGISTRATION = Duration.ofDays(1);
  private static final Duration LARGE_CHUNK = Duration.ofMinutes(2);

  private final StandbyParts parts;
  private final StandbyNode node;
  private final StandbyLag lag;
  private Optional<ChangeApplier> applier = Optional.empty();
  private String cluster = "";
  private Optional<StandbyStore.Read> read = Optional.empty();
  private Heartbeat heartbeat = Heartbeat.NONE;
  private long announcedNanos;
  private long position;
  private long applied;
  private long movedNanos;
  private long levelNanos;
  private long lookedNanos;
  private long searchedNanos;
  private long restoredNanos;
  private long request;
  private long requestNanos;
  private Optional<E2dException> gap = Optional.empty();
  private long gapNanos;

  StandbyDuties(StandbyParts parts) {
    this.parts = parts;
    this.node = parts.node();
    this.lag = new StandbyLag(node);
    this.restoredNanos = parts.longAgo();
  }

  StandbyLag lag() {
    return lag;
  }

  /**
   * Takes a turn, and returns the pause before the next.
   *
   * @param woken whether another node has changed something
   */
  Duration turn(State state, ClusterRole role, boolean woken) throws E2dException {
    observe(state, role);
    try {
      if (woken || request != 0 || parts.isOver(lookedNanos, LOOK)) {
        look(state, role);
      }
      if (read.isPresent() && read.get().record().isBy(state.clusterId())) {
        handOver(state, role, read.get());
      }
      boolean applies = state.leads() || (isBehind() && parts.isOver(levelNanos, STALLED));
      boolean more = applies && apply(state, role);
      lag.failing(applies ? gap.map(E2dException::getMessage).orElse("") : "");
      if (state.leads() && !more) {
        lookAfter(state, role);
      }
      return more ? Duration.ZERO : !applies ? LOOK : request != 0 ? HURRY : POLL;
    } catch (E2dException e) {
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
      announcedNanos = parts.longAgo();
      request = 0;
      position = -1;
      applied = -1;
      lookedNanos = parts.longAgo();
      searchedNanos = lookedNanos;
    }
    if (state.position().revision() != position) {
      position = state.position().revision();
      movedNanos = node.nanos();
      levelNanos = movedNanos;
      gap = Optional.empty();
    } else if (!isBehind()) {
      levelNanos = node.nanos();
    }
    lag.observe(state, role, heartbeat, read.map(StandbyStore.Read::record));
  }

  private boolean isBehind() {
    return heartbeat.revision() != position;
  }

  private void look(State state, ClusterRole role) throws E2dException {
    read = Optional.empty();
    read = Optional.of(parts.store().read(role.source()));
    heartbeat = parts.store().heartbeat(role.source(), role.history().clusterId());
    lookedNanos = node.nanos();
    Succession record = read.get().record();
    long open =
        record.stage() == Stage.REQUESTED && record.isBy(state.clusterId()) ? record.id() : 0;
    if (open != request) {
      request = open;
      requestNanos = node.nanos();
    }
    lag.observe(state, role, heartbeat, Optional.of(record));
  }

  /** Goes on with a takeover that a node of this cluster has begun. */
  private void handOver(State state, ClusterRole role, StandbyStore.Read from) throws E2dException {
    Succession record = from.record();
    Promotion promotion = new Promotion(parts);
    Duration patience = heartbeat.patience(HANDOVER);
    if (record.stage() != Stage.REQUESTED) {
      Duration age =
          record.planned() ? Duration.ZERO : promotion.age(lag.complete(state, heartbeat).time());
      promotion.begin(state, role, record.id(), age);
    } else if (heartbeat.fence() == record.id()
        && !isBehind()
        && applier(role).divergence(state, role).isEmpty()) {
      Succession next = record.at(Stage.SUCCEEDED, record.id(), record.successor(), cluster);
      Succession unused = parts.store().replace(from, next.upTo(position, true));
      promotion.begin(state, role, record.id(), Duration.ZERO);
    } else if (parts.isOver(requestNanos, patience)
        && (heartbeat.fence() != record.id() || parts.isOver(movedNanos, patience))) {
      Succession unused = parts.store().replace(from, record.asPrimary(record.owner(), Set.of()));
      LOG.warn("the takeover is withdrawn: the last changes of {} did not arrive", role.source());
    }
  }

  private ChangeApplier applier(ClusterRole role) throws E2dException {
    if (applier.isEmpty()) {
      StandbyStore patient = parts.store().within(LARGE_CHUNK);
      applier =
          Optional.of(
              new ChangeApplier(
                  new StandbyParts(node, parts.etcd(), patient, parts.memory()), role));
    }
    return applier.get();
  }

  /** Returns whether there were changes. */
  private boolean apply(State state, ClusterRole role) throws E2dException {
    Duration expected = OVERDUE.plusMillis(heartbeat.deltaMillis());
    boolean search =
        applied != position
            || parts.isOver(searchedNanos, SEARCH)
            || (isBehind()
                && parts.isOver(movedNanos, expected)
                && parts.isOver(searchedNanos, gap.isEmpty() ? LOOK : STALLED));
    searchedNanos = search ? node.nanos() : searchedNanos;
    applied = position;
    try {
      OptionalLong reached = applier(role).step(state, role, search);
      applied = reached.orElse(position);
      gap = search ? Optional.empty() : gap;
      return reached.isPresent();
    } catch (E2dException e) {
      if (e.code() != ErrorCode.COMPACTED && e.code() != ErrorCode.SNAPSHOT_DAMAGED) {
        applied = -1;
        throw e;
      }
      gapNanos = gap.isEmpty() ? node.nanos() : gapNanos;
      // A copy of the primary may back up to its store for a while.
      gap = heartbeat.isFresh(node.now()) && !isBehind() ? Optional.empty() : Optional.of(e);
      return false;
    }
  }

  private boolean isLasting() {
    return parts.isOver(gapNanos, heartbeat.patience(GAP));
  }

  /** What is left to the leader's node when all changes are applied. */
  private void lookAfter(State state, ClusterRole role) throws E2dException {
    if (read.isEmpty() || read.get().record().stage() != Stage.PRIMARY) {
      return;
    }
    Succession record = read.get().record();
    if (record.followed() < node.now().minus(REGISTRATION).toEpochMilli()) {
      lookedNanos = parts.longAgo();
      Succession unused = parts.store().replace(read.get(), record.followedAt(node.now()));
    }
    boolean needsBackup =
        role.divergence() != null
            ? !role.divergence().written()
            : gap.filter(e -> e.code() == ErrorCode.COMPACTED && isLasting()).isPresent();
    if (needsBackup && parts.isOver(restoredNanos, BETWEEN_RESTORES)) {
      startOver(state, role);
    } else if (role.divergence() == null) {
      applier(role).dropUnusedLeases(state);
    }
    announce(role);
  }

  /**
   * A standby that nobody has written to has nothing of its own. It gives up its data only for a
   * backup that has all of it: a primary that came back empty must not take the last copy with it.
   */
  private void startOver(State state, ClusterRole role) throws E2dException {
    String source = role.source();
    Backups.Offer offer = FollowedBackups.newest(parts, source);
    String backup = FollowedBackups.plain(offer.id());
    if (offer.revision() >= position
        && parts.store().replication().history(source, backup).equals(role.history())
        && FollowedBackups.source(parts).filter(source::equals).isPresent()) {
      PreparedOrder restore = node.restore(offer.id(), () -> parts.reserveForRestore(state));
      restoredNanos = node.nanos();
      LOG.warn("this standby starts over with the newest backup of {}", source);
      List<String> unused = restore.action().run();
    }
  }

  /** Says in the cluster's own store that it is a standby, so that nobody follows that one. */
  private void announce(ClusterRole role) throws E2dException {
    if (parts.isOver(announcedNanos, Succession.REWRITE)) {
      StandbyStore.Read own = parts.store().read(node.ownStore());
      Succession record = own.record();
      if (record.stage() != Stage.FOLLOWING || record.isOld(node.now())) {
        Succession next =
            record.stage() == Stage.FOLLOWING
                ? record
                : record.at(Stage.FOLLOWING, record.id(), role.source(), record.cluster());
        boolean unused = parts.memory().see(parts.store().replace(own, next));
      }
      announcedNanos = node.nanos();
    }
  }
}
