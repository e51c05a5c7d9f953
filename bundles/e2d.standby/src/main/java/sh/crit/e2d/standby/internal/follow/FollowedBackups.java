package sh.crit.e2d.standby.internal.follow;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.internal.standby.Standbys;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/**
 * The backups that nodes without data restore: those in the primary's backup store for a standby,
 * and the cluster's own otherwise. The ID of a primary's backup gets a prefix, so that all initial
 * members agree on whether they bootstrap a standby.
 */
public final class FollowedBackups implements Backups {

  private static final Logger LOG = LoggerFactory.getLogger(FollowedBackups.class);

  private static final String MAKE = "run e2d snapshot on the primary to take one";

  /** A cluster that has a standby, or has just been one, writes a heartbeat within this time. */
  private static final Duration BEATS = Duration.ofSeconds(10);

  private static final long LOOK_MILLIS = 500;

  /**
   * The timeout for store calls. It is long, because the first call loads the store's client
   * library, which knows best when to give up. Giving up early would also make the node suggest
   * starting an empty cluster.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  private final StandbyParts parts;
  private final Backups own;

  public FollowedBackups(StandbyParts parts, Backups own) {
    this.parts = parts.within(TIMEOUT);
    this.own = own;
  }

  public static String plain(String backup) {
    return Standbys.isFollowed(backup) ? backup.substring(Standbys.FOLLOWED.length()) : backup;
  }

  /**
   * Returns the store that the cluster would follow if it started now; empty if it is not a
   * standby. The cluster's own succession record takes precedence over the configuration, because
   * failover and failback do not update the configuration. A standby that has lost its {@code
   * follow} setting must not come back as a second primary.
   */
  public static Optional<String> source(StandbyParts parts) throws E2dException {
    Succession own = ownRecord(parts);
    boolean recorded =
        own.stage() == Stage.FOLLOWING && (own.id() != 0 || parts.node().follow().isEmpty());
    String url = recorded ? own.successor() : parts.node().follow();
    if (url.isEmpty() || (own.stage() == Stage.PRIMARY && !own.owner().isEmpty())) {
      return Optional.empty();
    }
    Succession theirs = parts.store().read(url).record();
    boolean tookOver =
        theirs.stage() == Stage.SUCCEEDED
            && theirs.successor().equals(parts.node().ownStore())
            && own.stage() != Stage.SUCCEEDED;
    return tookOver ? Optional.empty() : Optional.of(url);
  }

  /**
   * Reads the cluster's own succession record. If {@code follow} is not set, only an unreachable
   * store is an error, so that a cluster without standbys is restored even if it lacks permission
   * to read the record.
   */
  private static Succession ownRecord(StandbyParts parts) throws E2dException {
    try {
      parts.memory().see(parts.store().read(parts.node().ownStore()).record());
    } catch (E2dException e) {
      if (e.code() == ErrorCode.UNREACHABLE || !parts.node().follow().isEmpty()) {
        throw e;
      }
      LOG.debug("the store does not tell whether the cluster has a successor", e);
    }
    return parts.memory().get().seen();
  }

  /** Returns the newest backup in the store of a primary. */
  public static Offer newest(StandbyParts parts, String url) throws E2dException {
    return newest(parts, url, RestoreMeter.untimed(LOG::debug));
  }

  private static Offer newest(StandbyParts parts, String url, RestoreMeter progress)
      throws E2dException {
    Succession record = parts.store().read(url).record();
    if (record.stage() == Stage.FOLLOWING) {
      throw missing(url, "is the store of a standby; follow its primary, " + record.successor());
    }
    Offer offer =
        parts
            .store()
            .replication()
            .backups(url)
            .newest(progress)
            .orElseThrow(() -> missing(url, "has no backup to follow yet; " + MAKE));
    // If the primary was just restored, the newest backup may still be from the cluster that it
    // replaced.
    if (isReplaced(parts, url, record, offer.clusterId())) {
      throw missing(url, "has no backup of its current cluster yet; " + MAKE);
    }
    return new Offer(
        Standbys.FOLLOWED + offer.id(),
        offer.revision(),
        offer.time(),
        offer.verified(),
        offer.clusterId(),
        offer.term(),
        offer.index(),
        offer.follows());
  }

  /**
   * Whether the offered backup belongs to the history (cluster and timeline) that the standby
   * currently follows.
   */
  static boolean continues(StandbyParts parts, ClusterRole role, Offer offer) throws E2dException {
    return parts
            .store()
            .replication()
            .history(role.source(), plain(offer.id()))
            .equals(role.history())
        && source(parts).filter(role.source()::equals).isPresent();
  }

  /**
   * Whether the primary went through a recovery between the standby's last applied revision and the
   * offered backup. If so, the primary may lack data that the standby has. The check does not need
   * the backups in between, which may have been deleted.
   */
  static boolean hasJumped(StandbyParts parts, ClusterRole role, long position, Offer offer)
      throws E2dException {
    // Read the backup's Raft term from the store. The offer's term serves only to rank offers, and
    // is lowered if the data is in doubt.
    long term = parts.store().replication().term(role.source(), plain(offer.id()));
    return RestoreTime.hasJumped(role.sourceTerm(), position, term, offer.revision());
  }

  /**
   * Whether a cluster with another ID writes heartbeats to the store. Waits for a new heartbeat
   * only if the last heartbeat or the succession record is from another cluster.
   */
  private static boolean isReplaced(
      StandbyParts parts, String url, Succession record, long clusterId) throws E2dException {
    Heartbeat before = parts.store().heartbeat(url);
    boolean possible =
        (before.exists() && !before.isOf(clusterId))
            || !(record.owner().isEmpty() || record.owner().equals(HexId.format(clusterId)));
    for (long begun = parts.node().nanos(); possible && !parts.node().isOver(begun, BEATS); ) {
      parts.node().pause(LOOK_MILLIS);
      Heartbeat next = parts.store().heartbeat(url);
      if (next.exists() && !next.equals(before)) {
        return !next.isOf(clusterId);
      }
    }
    return false;
  }

  @Override
  public Optional<Offer> newest() throws E2dException {
    return newest(RestoreMeter.untimed(LOG::debug));
  }

  @Override
  public Optional<Offer> newest(RestoreMeter progress) throws E2dException {
    Optional<String> source;
    try {
      source = isChosen() ? Optional.empty() : source(parts);
    } catch (E2dException e) {
      return Optional.of(withoutFirstStore(e, progress));
    }
    if (source.isPresent()) {
      return Optional.of(newest(parts, source.get(), progress));
    }
    Optional<Offer> offer = own.newest(progress);
    if (offer.isEmpty() && !parts.node().follow().isEmpty()) {
      throw missing(parts.node().ownStore(), "has no backup of the cluster that has taken over");
    }
    return offer;
  }

  /** Whether the operator has chosen to restore from one of two stores alone. */
  private boolean isChosen() {
    return own.choice().filter(choice -> choice.ofPartner() && choice.made()).isPresent();
  }

  /**
   * Lets the operator choose a backup in the second store, although the first cannot tell whether a
   * standby has taken over. Nothing is restored without that choice.
   */
  private Offer withoutFirstStore(E2dException failure, RestoreMeter progress) throws E2dException {
    if (failure.code() != ErrorCode.UNREACHABLE || !parts.node().follow().isEmpty()) {
      throw failure;
    }
    try {
      return own.newest(progress)
          .filter(any -> own.choice().filter(BackupState.Choice::made).isPresent())
          .orElseThrow(() -> failure);
    } catch (E2dException e) {
      throw e.code() == ErrorCode.PRECONDITION_FAILED ? e : failure;
    }
  }

  private static E2dException missing(String url, String what) {
    return new E2dException(ErrorCode.NOT_FOUND, "standby.follow", url, url + ": " + what);
  }

  private Backups of(String id) throws E2dException {
    if (!Standbys.isFollowed(id)) {
      return own;
    }
    String url =
        source(parts).orElseThrow(() -> missing(parts.node().ownStore(), "follows no other store"));
    return parts.store().replication().backups(url);
  }

  @Override
  public long progress() {
    return own.progress();
  }

  @Override
  public Optional<String> withheld() {
    return own.withheld();
  }

  @Override
  public Optional<BackupState.Choice> choice() {
    return own.choice();
  }

  @Override
  public void release(String id) {
    own.release(id);
  }

  @Override
  public Fetched fetch(String id, Path to) throws E2dException {
    return of(id).fetch(plain(id), to);
  }

  @Override
  public Fetched fetch(String id, Path to, RestoreMeter progress) throws E2dException {
    return of(id).fetch(plain(id), to, progress);
  }

  @Override
  public Fetched fetchWithFirstTtls(String id, Path to, RestoreMeter progress) throws E2dException {
    return of(id).fetchWithFirstTtls(plain(id), to, progress);
  }

  @Override
  public Optional<Basis> basis(String id, Instant now, boolean rewinds) throws E2dException {
    return of(id).basis(plain(id), now, rewinds);
  }

  /**
   * Returns the last etcd version, preferring the cluster's own to the primary's, because a standby
   * may have been upgraded before its primary.
   */
  @Override
  public Optional<LastEtcd> lastEtcd(String id) throws E2dException {
    Optional<LastEtcd> last = own.lastEtcd(plain(id));
    return last.isEmpty() && Standbys.isFollowed(id) ? of(id).lastEtcd(plain(id)) : last;
  }

  @Override
  public boolean hasPreviousUsers(String id) throws E2dException {
    return of(id).hasPreviousUsers(plain(id));
  }

  @Override
  public LastSessions lastSessions(long clusterId) throws E2dException {
    return own.lastSessions(clusterId);
  }

  @Override
  public long highestRevision() throws E2dException {
    return own.highestRevision();
  }

  @Override
  public void noteRevision(long revision) throws E2dException {
    own.noteRevision(revision);
  }

  @Override
  public void probe(String id, Path to) throws E2dException {
    of(id).probe(plain(id), to);
  }

  @Override
  public long bytes(String id) throws E2dException {
    return of(id).bytes(plain(id));
  }

  @Override
  public void reject(String id, String reason) throws E2dException {
    of(id).reject(plain(id), reason);
  }
}
