package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.ClusterVersion;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.etcd.data.internal.LogCoverage;
import sh.crit.e2d.etcd.data.internal.V2Keys;
import sh.crit.e2d.etcd.data.internal.V2Requests;
import sh.crit.e2d.etcd.internal.binary.EtcdSelector;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Handles adoption, which is e2d's first start on the data of an etcd that it did not manage. The
 * start is refused until the operator has confirmed the {@link AdoptionPlan}.
 */
final class Adoption {
  private static final Logger LOGGER = LoggerFactory.getLogger(Adoption.class);
  private static final String WARNING =
      "etcd keeps all revisions, because e2d has adopted this cluster; set auto-compaction-retention in etcd.flags to the old etcd's value, or to 0 if it had none";

  private static final Duration WARNING_TIME = Duration.ofHours(1);

  private final EtcdSettings settings;
  private final NodeFiles files;
  private final EtcdSelector selector;
  private final LongSupplier running;
  private final DataOrigin origin;
  private final KeptHistory history;
  private final Path confirmation;
  private final Path adopted;

  Adoption(EtcdSettings settings, EtcdSelector selector, LongSupplier running) {
    this.settings = settings;
    this.files = settings.files();
    this.selector = selector;
    this.running = running;
    this.origin = new DataOrigin(files);
    this.history = new KeptHistory(files);
    this.confirmation = files.home().resolve("adoption.plan");
    this.adopted = files.home().resolve("adopted");
  }

  /** Refuses the start if the data needs an adoption plan that has not been confirmed. */
  void check() throws E2dException {
    if (running.getAsLong() == 0 && origin.isReplacedByOlderData()) {
      origin.expectMarker();
    }
    if (running.getAsLong() == 0 && origin.isForeign()) {
      forgetLastStart();
      requireCurrentLog();
    }
    Optional<AdoptionPlan> plan = unconfirmed();
    if (plan.isPresent()) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          WaitingState.ADOPTION.code(),
          files.member().toString(),
          plan.get().refusal());
    }
  }

  /**
   * Refuses to start if the write-ahead log ends before the database's applied index, because etcd
   * would skip new writes until the log has caught up.
   */
  private void requireCurrentLog() throws E2dException {
    if (LogCoverage.isBehindDatabase(files.member())) {
      throw refused(
          "the log in %s is missing or ends before the data; if the old etcd ran with --wal-dir, put that directory in its place; otherwise start and stop the old etcd once"
              .formatted(files.member().resolve("wal")));
    }
  }

  /**
   * Deletes the record of etcd's last start. That start used other data, so it must not determine
   * the etcd version for the adopted data.
   */
  private void forgetLastStart() throws E2dException {
    try {
      Files.deleteIfExists(files.etcdLaunch());
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Returns the effects of the adoption that the operator still has to confirm. Before an upgrade
   * to 3.6, this reads the whole log to check for v2 API data.
   */
  List<String> effects() throws E2dException {
    Optional<AdoptionPlan> plan = unconfirmed();
    if (plan.isPresent()
        && plan.get().upgrades()
        && Lineage.line(plan.get().etcdVersion()).equals("3.6")
        && hasV2Data()) {
      throw impossible(plan.get(), "cannot start while it contains v2 API data");
    }
    return plan.map(AdoptionPlan::effects).orElse(List.of());
  }

  private boolean hasV2Data() throws E2dException {
    try {
      return V2Requests.remain(files) || V2Keys.any(files).isPresent();
    } catch (IOException | CorruptDataException e) {
      throw refused("the data in " + files.member() + " cannot be read: " + e.getMessage());
    }
  }

  private Optional<AdoptionPlan> unconfirmed() throws E2dException {
    return plan().filter(plan -> !plan.effects().isEmpty() && !isConfirmed(plan));
  }

  private Optional<AdoptionPlan> plan() throws E2dException {
    if (!origin.isForeign()) {
      return Optional.empty();
    }
    AdoptionPlan plan =
        new AdoptionPlan(
            ClusterVersion.of(files.database()),
            selector.nextOnData().version().text(),
            files.database().toFile().length(),
            settings.flags());
    if (plan.skipsVersion()) {
      throw impossible(plan, "cannot skip a minor version");
    }
    return Optional.of(plan);
  }

  private boolean isConfirmed(AdoptionPlan plan) {
    try {
      return Files.readAllLines(confirmation).containsAll(plan.effects());
    } catch (IOException e) {
      return false;
    }
  }

  void confirm(List<String> effects) throws E2dException {
    try {
      DurableFile.replace(confirmation, String.join("\n", effects) + "\n");
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Returns a quota flag that fits the adopted database, if the configured quota is too low. The
   * old etcd's flags are unknown, so the caller treats this as the flags of the last start.
   */
  Optional<List<String>> previousFlags() throws E2dException {
    return plan().filter(AdoptionPlan::exceedsQuota).map(plan -> List.of(plan.quotaFlag()));
  }

  /**
   * Records whether the data is foreign ({@link DataOrigin}), and whether default compaction is off
   * ({@link KeptHistory}). Call this before the start creates other files, which would make foreign
   * data look like e2d's.
   */
  void beforeStart(EtcdLaunch.Mode mode) throws E2dException {
    if (origin.isForeign() || mode == EtcdLaunch.Mode.BOOTSTRAP) {
      keepHistory(mode.continues());
    }
    if (mode.continues()) {
      keepForeign();
    } else {
      origin.expectNoMarker();
    }
  }

  /**
   * Whether e2d's default compaction is off, because the data was adopted or has yet to be adopted.
   * See {@link KeptHistory}.
   */
  boolean keepsHistory() {
    return history.isSet() || origin.isForeign();
  }

  void keepHistory(boolean keep) throws E2dException {
    try {
      history.set(keep);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Ensures that another etcd's data is still recognized as foreign after e2d has created its own
   * files. Called before a start, and before e2d records a running etcd that it may not have
   * started.
   */
  void keepForeign() {
    if (origin.isForeign()) {
      origin.expectMarker();
    }
  }

  /**
   * Called when e2d has started etcd on existing data. Deletes the confirmation, which is valid
   * only once.
   */
  void started() {
    boolean foreign = origin.isForeign();
    origin.mark();
    if (foreign) {
      try {
        Files.deleteIfExists(confirmation);
        DurableFile.replaceUnsynced(adopted, "");
      } catch (IOException e) {
        LOGGER.warn("cannot record the adoption: {}", FileErrors.fileAndReason(e));
      }
      warning().ifPresent(LOGGER::warn);
    }
  }

  /**
   * Marks the member directory as e2d's unless its data is foreign, and records there whether
   * default compaction is off. Called once etcd serves, because a new member has no directory
   * before it starts.
   */
  void served() throws E2dException {
    if (!origin.isForeign()) {
      origin.mark();
    }
    keepHistory(history.isSet());
  }

  /**
   * Returns a warning that etcd does not compact the adopted data. The warning is shown for an hour
   * after the adoption, and whenever the database takes at least half of its quota.
   */
  Optional<String> warning() {
    boolean recent =
        System.currentTimeMillis() - adopted.toFile().lastModified() < WARNING_TIME.toMillis();
    boolean large = files.database().toFile().length() >= PreviousQuota.bytes(settings.flags()) / 2;
    return Optional.of(WARNING)
        .filter(any -> recent || large)
        .filter(any -> history.isSet() && EtcdArguments.lacksCompaction(settings.flags()));
  }

  private E2dException impossible(AdoptionPlan plan, String why) {
    return refused(
        "the data in %s is from etcd %s, and etcd %s %s; %s and run e2d upgrade later, or stop e2d and start the old etcd again"
            .formatted(
                files.member(),
                Lineage.line(plan.dataVersion()),
                plan.etcdVersion(),
                why,
                plan.keepVersion()));
  }

  private E2dException refused(String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, "etcd.adopt", files.member().toString(), why);
  }

  private E2dException unusable(IOException e) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        "etcd.adopt",
        files.home().toString(),
        "cannot record the adoption: " + FileErrors.fileAndReason(e),
        e);
  }
}
