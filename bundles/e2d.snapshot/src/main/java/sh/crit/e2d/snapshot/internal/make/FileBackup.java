package sh.crit.e2d.snapshot.internal.make;

import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.etcd.restore.MemberRemains;
import sh.crit.e2d.ownership.history.DivergedSource;
import sh.crit.e2d.ownership.history.TimelineChoice;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.Timeline;
import sh.crit.e2d.snapshot.internal.catalog.UsersNote;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.owner.BackupPlacement;
import sh.crit.e2d.snapshot.internal.owner.StoreOwner;
import sh.crit.e2d.snapshot.internal.pipeline.BackupEncoder;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.Report;

/**
 * Makes a full backup from a member's database file, and reads it back. Safe for several threads.
 */
public record FileBackup(
    BackupSettings settings,
    BackupPlacement placement,
    SnapshotCipher cipher,
    int cores,
    InstantSource clock,
    IntSupplier random) {
  private static final Logger LOG = LoggerFactory.getLogger(FileBackup.class);

  /**
   * Makes the backup. It begins a new timeline (sequence of backups) only if it is the cluster's
   * first backup, or the first since a recovery, because no quorum confirms that the member's data
   * is still current.
   */
  void make(Catalog catalog, Listing listing, MemberRemains member, String node)
      throws E2dException {
    BackupWriter writer = writer(listing);
    writer.requireForm(catalog, listing);
    MemberRemains.Applied at = member.applied();
    StoreOwner.Marker marker = () -> RestoreMarker.of(settings.files(), member.records());
    Origin state =
        new Origin(
            at.clusterId(),
            at.revision(),
            at.term(),
            at.index(),
            at.clusterVersion(),
            node,
            Timeline.FIRST,
            at.authVersion(),
            DivergedSource.UNKNOWN);
    Optional<Timeline> held =
        listing
            .headOf(at.clusterId())
            .map(Entry::origin)
            .filter(last -> last.timeline().diverged() || !state.hasJumpedSince(last))
            .map(Origin::timeline);
    Origin origin =
        state.on(held.isPresent() ? held.get() : first(catalog, listing, state, marker));
    UsersNote.beforeBackup(catalog, listing, origin);
    store(catalog, writer, member, origin.madeBy(placement.history().source()));
    try {
      new Publisher(reader(), marker, clock)
          .publish(catalog, false, FileBackup::log)
          .ifPresent(FileBackup::log);
    } catch (E2dException e) {
      LOG.warn("the newest backup is in the history, but was not published: {}", e.getMessage());
    }
  }

  /** See {@link BackupPlacement#identify}. */
  boolean identify() throws E2dException {
    return placement.identify();
  }

  private Timeline first(Catalog catalog, Listing listing, Origin state, StoreOwner.Marker marker)
      throws E2dException {
    return placement.choose(catalog, listing, state, false, marker) == TimelineChoice.DIVERGED
        ? NextTimeline.diverged(listing, state, false)
        : NextTimeline.begin(listing, state, false, marker);
  }

  private void store(Catalog catalog, BackupWriter writer, MemberRemains member, Origin origin)
      throws E2dException {
    String id = BackupObjectNames.id(clock.instant(), origin.revision(), random.getAsInt());
    String object = writer.object(catalog, id);
    try {
      Report report = writer.upload(catalog, object, member::snapshot, FileBackup::log);
      Entry written = Entry.of(id, object, clock.instant(), origin, report);
      reader().verify(catalog.store(), written, FileBackup::log);
      Entry.Agreement alone = new Entry.Agreement(member.applied().memberId(), Set.of(), "");
      catalog.add(written.with(alone).verifiedAt(clock.instant()));
      LOG.info("backup {}: revision {}, from the member's files, verified", id, origin.revision());
    } catch (E2dException e) {
      catalog.giveUp(id, object);
      throw e;
    }
  }

  /**
   * Returns the writer for the backup. If encryption is about to be enabled, the writer already
   * encrypts, because a stopping node cannot wait for the configuration to change.
   */
  private BackupWriter writer(Listing listing) {
    BackupFormat form = settings.form();
    if (settings.keys().canEncrypt()
        && settings.inheritance().isDue(BackupWriter.isEncrypted(settings, listing))) {
      form = BackupFormat.unpadded(form.family(), true, form.packing());
    }
    return new BackupWriter(settings, form, new BackupEncoder(cipher, cores));
  }

  private BackupReader reader() {
    return new BackupReader(settings.keys());
  }

  private static void log(String line) {
    LOG.debug("backup: {}", line);
  }
}
