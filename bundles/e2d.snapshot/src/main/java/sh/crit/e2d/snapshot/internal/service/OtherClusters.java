package sh.crit.e2d.snapshot.internal.service;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.status.Views;

/**
 * Prevents commands from using another cluster's backups in the same backup store, unless the
 * operator asks for them. Thread-safe.
 */
public record OtherClusters(OwnMember member, NodeFiles files, Points points, InstantSource clock) {
  private static final Logger LOG = LoggerFactory.getLogger(OtherClusters.class);

  /** What a command selects from the store if it is given no backup ID. */
  enum Wanted {
    /** The newest full backup plus its incremental backups, written as ID@REVISION. */
    STATE,
    BACKUP,
    /** The data as of a given time, taken from the running cluster's backups if it has any. */
    TIME
  }

  /**
   * Refuses a command that specifies no backup if the default backup belongs, or may belong, to
   * another cluster.
   */
  void requireOwn(Catalog catalog, Listing listing, Wanted wanted) throws E2dException {
    Optional<Entry> newest = listing.best().filter(e -> cluster(e) != 0);
    Optional<Long> running = running();
    if (newest.isEmpty() || running.equals(newest.map(OtherClusters::cluster))) {
      return;
    }
    Optional<Entry> rival =
        running.or(() -> sharing(listing, newest.get())).flatMap(listing::headOf);
    if (rival.isPresent()
        ? running.isPresent() && wanted == Wanted.TIME
        : running.isEmpty() || hasReplaced(newest.get())) {
      return;
    }
    List<String> choices = new ArrayList<>();
    for (Entry backup : Stream.concat(rival.stream(), newest.stream()).toList()) {
      String id = wanted == Wanted.STATE ? points.lastState(catalog, listing, backup) : backup.id();
      choices.add(id + " for cluster " + HexId.format(cluster(backup)));
    }
    String here =
        running
            .map(id ->
                "this cluster is "
                    + HexId.format(id)
                    + (rival.isEmpty() ? " and has no backup there" : ""))
            .orElse("another cluster shares the store, and no member reports this cluster's ID");
    throw new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        "snapshot.find",
        catalog.url(),
        "%s: its newest backup is from %s, but %s; specify the backup in the command: %s"
            .formatted(
                catalog.url(),
                Views.of(catalog.store(), newest.get()).whose(),
                here,
                String.join(", or ", choices)));
  }

  /**
   * Returns the ID with which a command can select the running cluster's newest backup and its
   * incremental backups. Empty if commands use that backup by default, or if there is none.
   */
  String ownState(Catalog catalog) throws E2dException {
    Listing listing = catalog.listing();
    Optional<Entry> own =
        running()
            .flatMap(listing::headOf)
            .filter(e -> !e.sameCluster(listing.best().orElseThrow()));
    return own.isPresent() ? points.lastState(catalog, listing, own.get()) : "";
  }

  /** Tells the user if the given backup is not from the running cluster. Returns the backup. */
  BackupView reportIfOtherCluster(BackupView backup, Consumer<String> progress) {
    running()
        .map(HexId::format)
        .filter(own -> !backup.clusterId().isEmpty() && !backup.clusterId().equals(own))
        .ifPresent(own -> progress.accept(backup.whoseFor(own)));
    return backup;
  }

  private Optional<Long> sharing(Listing listing, Entry newest) {
    return listing.entries().stream()
        .filter(e -> e.origin().timeline().diverged() && !e.sameCluster(newest))
        .map(OtherClusters::cluster)
        .findFirst()
        .filter(any -> listing.shared(clock.instant()).isPresent());
  }

  /**
   * Whether this cluster was restored from the given backup, or from the cluster that made it.
   * Until a restored cluster makes its first backup, it has only its predecessor's backups.
   */
  private boolean hasReplaced(Entry backup) throws E2dException {
    return RestoreMarker.of(files, member)
        .filter(marker -> marker.previous() == cluster(backup) || marker.base().equals(backup.id()))
        .isPresent();
  }

  private Optional<Long> running() {
    try {
      return Optional.of(member.status().clusterId());
    } catch (E2dException e) {
      LOG.debug("the cluster of this node is not known", e);
      return Optional.empty();
    }
  }

  private static long cluster(Entry backup) {
    return backup.origin().clusterId();
  }
}
