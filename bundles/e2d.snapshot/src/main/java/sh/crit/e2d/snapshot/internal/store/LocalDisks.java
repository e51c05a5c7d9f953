package sh.crit.e2d.snapshot.internal.store;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.spi.storage.Store;

/**
 * Determines from the location and size of etcd's data how much space must stay free on each local
 * disk. Thread-safe.
 */
public final class LocalDisks {
  private static final Logger LOG = LoggerFactory.getLogger(LocalDisks.class);

  private final BackupSettings settings;
  private final OwnMember member;
  private final Disks disks;
  private volatile long database;
  private volatile StoreFolder own;

  public LocalDisks(BackupSettings settings, OwnMember member, Disks disks) {
    this.settings = settings;
    this.member = member;
    this.disks = disks;
  }

  /** The size of the member's database, as far as it is known without asking etcd. */
  public long database() {
    return Math.max(database, settings.database().toFile().length());
  }

  /**
   * Returns the expected size of an etcd snapshot. The database file is up to 16 MiB larger,
   * because etcd preallocates space.
   */
  public long snapshot() {
    return database > 0 ? database : database();
  }

  /** Asks the member for the size of its database, and returns whether it has answered. */
  public boolean askMember() {
    try {
      database = member.status().dbSize();
      return true;
    } catch (E2dException e) {
      LOG.debug("the member does not tell the size of its database", e);
      return false;
    }
  }

  /**
   * Whether an etcd may need this machine's disks now. Also looks for etcd processes, because a
   * command that runs without an e2d node has no member to ask.
   */
  public boolean mayServe() {
    return disks.mayRunEtcd() || askMember();
  }

  /**
   * Returns the space to keep free on a directory's disk; empty if neither etcd nor a kubelet needs
   * that disk.
   */
  public Optional<DiskReserve> reserve(Path directory, long databaseBytes) {
    boolean ofEtcd = isEtcds(directory);
    return Optional.of(new DiskReserve(directory, disks, ofEtcd ? databaseBytes : 0, false))
        .filter(reserve -> ofEtcd || reserve.measure(0).threshold() > 0);
  }

  boolean isEtcds(Path directory) {
    Path log = settings.database().resolveSibling("../wal").normalize();
    boolean known = member.hasLogAt(log);
    return disks.isEtcds(directory, known ? List.of(settings.database(), log) : List.of());
  }

  /**
   * Wraps a directory store so that it leaves the reserved space free. Returns other stores as is.
   */
  Store guarded(String url, Store store) {
    if (!url.startsWith("file:")) {
      return store;
    }
    Path newest = Path.of(URI.create(store.url(store.newest())));
    boolean isOwn = url.equals(settings.url());
    return new ReservedStore(store, isOwn ? ownAt(newest) : new StoreFolder(newest, this, disks));
  }

  private synchronized StoreFolder ownAt(Path newest) {
    if (own == null) {
      own = new StoreFolder(newest, this, disks);
    }
    return own;
  }

  /** The directory of this node's backup store; empty until the store has been opened. */
  public Optional<StoreFolder> own() {
    return Optional.ofNullable(own);
  }
}
