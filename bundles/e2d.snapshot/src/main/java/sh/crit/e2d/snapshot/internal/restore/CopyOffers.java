package sh.crit.e2d.snapshot.internal.restore;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.BackupState.Choice;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.store.RestoreSource;

/**
 * Offers the states to restore for a cluster that starts from another cluster's backups
 * (snapshot.restoreFrom). They come from the {@link RestoreSource} until the cluster has a backup
 * of its own. If neither store has a backup, this class throws instead of reporting an empty store.
 * Thread-safe.
 */
final class CopyOffers implements Backups {
  private final RestoreSource stores;
  private final Backups own;
  private final Backups source;

  /** The store that was queried last. Only its pending questions are shown to the operator. */
  private volatile Backups asked;

  /**
   * The state that was offered from the source, which stays on offer until restoring it fails. The
   * original cluster keeps writing, so the initial members would otherwise keep finding a newer
   * state and restart the restore indefinitely.
   */
  private volatile Optional<Offer> kept = Optional.empty();

  CopyOffers(RestoreSource stores, Backups own, Backups source) {
    this.stores = stores;
    this.own = own;
    this.source = source;
    this.asked = own;
  }

  @Override
  public Optional<Offer> newest() throws E2dException {
    return newest(BackupOffers.logged());
  }

  @Override
  public Optional<Offer> newest(RestoreMeter progress) throws E2dException {
    Backups next = own;
    try {
      Optional<Offer> offer = own.newest(progress);
      if (offer.isPresent()) {
        return offer;
      }
      next = source;
      offer = kept;
      if (offer.isEmpty() || !stores.sourceHas(offer.get().id())) {
        offer = Optional.of(rankedLast(source.newest(progress).orElseThrow(this::nothingToCopy)));
        kept = offer;
      }
      return offer;
    } finally {
      asked = next;
    }
  }

  /**
   * Gives the source's offer the lowest rank among the nodes' offers. If each node has its own
   * store, any backup in another node's store must be preferred, however old it is.
   */
  private static Offer rankedLast(Offer offer) {
    return new Offer(
        offer.id(),
        offer.revision(),
        Instant.EPOCH,
        offer.verified(),
        offer.clusterId(),
        offer.term(),
        offer.index(),
        0);
  }

  private E2dException nothingToCopy() {
    String url = stores.source().url();
    return new E2dException(
        ErrorCode.NOT_FOUND,
        "snapshot.newest",
        url,
        "%s: has no backup to copy; set %s to the snapshot.file of the original"
            .formatted(url, RestoreSource.KEY));
  }

  private <T> T reading(Failures.Attempt<T> read) throws E2dException {
    try {
      return read.run();
    } catch (E2dException e) {
      kept = Optional.empty();
      throw e;
    }
  }

  private Backups offersFor(String id) throws E2dException {
    return stores.provides(id) ? source : own;
  }

  /**
   * Records the revision, unless the cluster's own store is empty. A directory that was written to
   * but has no backup would count as having lost its backups.
   */
  @Override
  public void noteRevision(long revision) throws E2dException {
    if (!stores.isOwnEmpty()) {
      own.noteRevision(revision);
    }
  }

  @Override
  public void release(String id) {
    own.release(id);
    source.release(id);
    kept = Optional.empty();
  }

  @Override
  public Optional<String> withheld() {
    return asked.withheld();
  }

  @Override
  public Optional<Choice> choice() {
    return asked.choice();
  }

  @Override
  public long progress() {
    return own.progress();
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
  public Fetched fetch(String id, Path to) throws E2dException {
    return reading(() -> offersFor(id).fetch(id, to));
  }

  @Override
  public Fetched fetch(String id, Path to, RestoreMeter progress) throws E2dException {
    return reading(() -> offersFor(id).fetch(id, to, progress));
  }

  @Override
  public Fetched fetchWithFirstTtls(String id, Path to, RestoreMeter progress) throws E2dException {
    return reading(() -> offersFor(id).fetchWithFirstTtls(id, to, progress));
  }

  @Override
  public Optional<Basis> basis(String id, Instant now, boolean rewinds) throws E2dException {
    return reading(() -> offersFor(id).basis(id, now, rewinds));
  }

  @Override
  public boolean hasPreviousUsers(String id) throws E2dException {
    return offersFor(id).hasPreviousUsers(id);
  }

  @Override
  public Optional<LastEtcd> lastEtcd(String id) throws E2dException {
    return offersFor(id).lastEtcd(id);
  }

  @Override
  public void probe(String id, Path to) throws E2dException {
    offersFor(id).probe(id, to);
  }

  @Override
  public long bytes(String id) throws E2dException {
    return offersFor(id).bytes(id);
  }

  @Override
  public void reject(String id, String reason) throws E2dException {
    offersFor(id).reject(id, reason);
    kept = Optional.empty();
  }
}
