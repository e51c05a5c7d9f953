package sh.crit.e2d.snapshot.internal.controlplane;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Saves this machine's Kubernetes control plane files as a new version in the backup store, unless
 * the store already has them. Not thread-safe.
 */
final class FileSaver {
  private static final Logger LOG = LoggerFactory.getLogger(FileSaver.class);

  /** How often the store is asked whether it still has the last version. */
  private static final Duration RECHECK = Duration.ofMinutes(1);

  /** Versions dated more than this far in the future come from a wrong clock, and are ignored. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

  /**
   * After a burst, only one version is saved per this interval, so that a file that keeps changing
   * cannot fill the store.
   */
  private static final Duration SUSTAINED_INTERVAL = Duration.ofHours(1);

  private static final int BURST = 60;

  private final Catalog.Opening store;
  private final SealedFiles sealed;
  private final Timing timing;
  private Optional<Saved> last = Optional.empty();
  private Duration checked = Duration.ZERO;

  /** The value of {@code timing.elapsed()} at which the rate limit allows a full burst again. */
  private Duration refilled;

  /** A summary of the files. If any of its components changes, a new version must be saved. */
  private record Summary(
      long clusterId,
      String keyId,
      String node,
      String system,
      Map<String, String> hashes,
      List<String> problems) {
    static Summary of(long clusterId, String keyId, ControlPlaneFiles files) {
      Map<String, String> hashes = new TreeMap<>();
      files.files().forEach((name, content) -> hashes.put(name, Sha256.of(content.toArray())));
      return new Summary(clusterId, keyId, files.node(), files.system(), hashes, files.problems());
    }
  }

  private record Saved(FileVersion version, StoredObject object, Summary summary) {}

  FileSaver(Catalog.Opening store, SealedFiles sealed, Timing timing) {
    this.store = store;
    this.sealed = sealed;
    this.timing = timing;
    this.refilled = timing.elapsed();
  }

  /** Saves the files if necessary, and returns the time of the version that contains them. */
  Instant save(long clusterId, ControlPlaneFiles files) throws E2dException {
    Summary summary = Summary.of(clusterId, sealed.keyId(), files);
    boolean current = last.filter(saved -> isCurrent(saved, summary)).isPresent();
    if (!current) {
      requireAllowance(summary);
    }
    if (!current || timing.elapsed().minus(checked).compareTo(RECHECK) >= 0) {
      try (Catalog catalog = store.open()) {
        if (!current || !isStored(catalog, last.orElseThrow().object())) {
          // Forget the last version first, because a write that reports a failure may still take
          // effect and supersede that version.
          last = Optional.empty();
          last = Optional.of(findOrWrite(catalog, summary, files));
        }
        checked = timing.elapsed();
      }
    }
    return last.orElseThrow().version().time();
  }

  private boolean isCurrent(Saved saved, Summary summary) {
    Duration age = Duration.between(saved.version().time(), timing.instant());
    return saved.summary().equals(summary) && age.abs().compareTo(FileHistory.RENEWAL) < 0;
  }

  private static boolean isStored(Catalog catalog, StoredObject object) throws E2dException {
    return catalog
        .store()
        .find(object.name())
        .filter(found -> found.version().equals(object.version()))
        .isPresent();
  }

  private Saved findOrWrite(Catalog catalog, Summary summary, ControlPlaneFiles files)
      throws E2dException {
    FileVersion now =
        FileVersion.of(summary.clusterId(), files.node(), timing.instant().getEpochSecond());
    Optional<FileVersion> previous =
        FileHistory.of(FileVersion.list(catalog), now.clusterId())
            .upTo(now.time().plus(CLOCK_SKEW))
            .filter(v -> v.machine().equals(now.machine()))
            .findFirst();
    Optional<Saved> found = previous.isPresent() ? read(catalog, previous.get()) : Optional.empty();
    if (found.isPresent() && isCurrent(found.get(), summary)) {
      return found.get();
    }
    Instant time =
        previous.map(v -> v.time().plusSeconds(1)).filter(now.time()::isBefore).orElse(now.time());
    FileVersion version = new FileVersion(now.clusterId(), now.machine(), time);
    StoredObject object = sealed.write(catalog, version, files);
    Duration elapsed = timing.elapsed();
    refilled = (refilled.compareTo(elapsed) > 0 ? refilled : elapsed).plus(SUSTAINED_INTERVAL);
    // Like a backup, a version counts as saved only after it was read back.
    sealed.read(catalog, version);
    LOG.info("saved {} of the control plane", HumanText.count(files.files().size(), "file"));
    return new Saved(version, object, summary);
  }

  private Optional<Saved> read(Catalog catalog, FileVersion version) throws E2dException {
    try {
      Optional<StoredObject> object = catalog.store().find(version.object(catalog));
      SealedFiles.Opened opened = sealed.read(catalog, version);
      Summary summary = Summary.of(version.clusterId(), opened.keyId(), opened.files());
      return object.map(found -> new Saved(version, found, summary));
    } catch (E2dException e) {
      SealedFiles.rethrowIfTemporary(e);
      LOG.debug("the last version of the control plane files is unusable", e);
      return Optional.empty();
    }
  }

  private void requireAllowance(Summary summary) throws E2dException {
    if (refilled.minus(timing.elapsed()).compareTo(SUSTAINED_INTERVAL.multipliedBy(BURST)) > 0) {
      String cause =
          last.map(saved -> changedFile(saved.summary(), summary) + " changes too often")
              .orElse("too many versions could not be read back");
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          SealedFiles.OPERATION,
          summary.node(),
          cause + ", so only one version an hour is saved");
    }
  }

  private static String changedFile(Summary before, Summary now) {
    return now.hashes().entrySet().stream()
        .filter(file -> !file.getValue().equals(before.hashes().get(file.getKey())))
        .map(file -> "/" + file.getKey())
        .findFirst()
        .orElse("the list of files");
  }
}
