package sh.crit.e2d.snapshot.internal.rescue;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.spi.storage.OldVersions;
import sh.crit.e2d.spi.storage.OldVersions.Erasure;
import sh.crit.e2d.spi.storage.OldVersions.Retention;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoreDiagnostics.Billing;
import sh.crit.e2d.spi.storage.StoreDiagnostics.Warning;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Tests a backup store's server, reviews the settings of its bucket, and checks whether backups
 * there would survive an attacker who has this node's credentials. Thread-safe.
 *
 * @param stores the storage plugins without any wrapper, as for {@link Rescuer}
 */
public record StoreCheck(
    BackupSettings settings, Stores stores, InstantSource clock, IntSupplier random) {
  static final String LACKING = "e2d cannot read old versions in this kind of store";

  /** The time limit of the check. An e2d doctor on another node waits 25 seconds for the result. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final String STORE = "store";
  private static final String VERSIONS = "versions";
  private static final String LIFECYCLE = "lifecycle";
  private static final String MANUAL = "docs/operate/versions.md of the manual";

  /** See {@link sh.crit.e2d.internal.snapshot.Snapshots#check}. */
  public List<Finding> findings(String node) {
    FutureTask<List<Finding>> trial = new FutureTask<>(() -> tried(node));
    DaemonThreads.start("e2d-store-check", trial);
    String problem = settings.url() + " does not answer within " + TIMEOUT.toSeconds() + " s";
    try {
      return trial.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      problem = String.valueOf(e.getCause().getMessage());
    } catch (TimeoutException e) {
      trial.cancel(true);
    } catch (InterruptedException e) {
      trial.cancel(true);
      Thread.currentThread().interrupt();
    }
    CheckFindings findings = new CheckFindings(node);
    findings.addError(STORE, Result.FAILED, problem);
    return findings.all();
  }

  private List<Finding> tried(String node) throws E2dException {
    CheckFindings findings = new CheckFindings(node);
    try (Store store = stores.open(settings.url())) {
      BackupObjectNames names = new BackupObjectNames(store.newest());
      List<StoredObject> backups =
          store.list(names.folder()).stream()
              .filter(o -> names.idOfObject(o.name()).isPresent())
              .toList();
      BackupCost cost =
          BackupCost.of(settings.auto(), settings.interval(), backups, clock.instant());
      // Skip the write test for a directory. A write would mark it as a used store, and files
      // created as root would lock the e2d service out.
      if (settings.isFolder()) {
        findings.pass(STORE, settings.url() + " can be read; " + LACKING);
      } else {
        probe(node, store, findings);
        reviewBucket(store, cost, findings);
      }
      // Do not suggest fewer full backups for the format of e2d's Go version, which cannot restore
      // incremental backups.
      if (settings.form().family() != BackupFormat.Family.E2D) {
        cost.checkUploads(findings);
      }
    }
    return findings.all();
  }

  private void probe(String node, Store store, CheckFindings findings) throws E2dException {
    Optional<OldVersions> versions = store.oldVersions();
    try (ServerProbe probe = new ServerProbe(store, random.getAsInt())) {
      probe.writeAndRead();
      String success = settings.url() + " can be listed, written, read and deleted from";
      findings.pass(STORE, versions.isPresent() ? success : success + "; " + LACKING);
      try {
        probe.checkConditions(findings);
      } catch (E2dException e) {
        findings.addError("conditions", Result.UNCHECKED, e.getMessage());
      }
      store.diagnostics().ifPresent(diagnostics -> probe.checkPaging(diagnostics, findings));
      if (versions.isPresent()) {
        Erasure erasure = probe.erase(versions.get());
        findings.add(judge(node, versions.get(), erasure));
        if (erasure == Erasure.UNRELIABLE) {
          findings.add(
              warning(
                  node,
                  "on this server old versions protect only against mistakes, because a node can bypass its policy",
                  "keep a copy that no node can write"));
        }
      }
    }
  }

  /**
   * Reviews the bucket's settings. Backups work without access to them, so an error does not fail
   * the check.
   */
  private void reviewBucket(Store store, BackupCost cost, CheckFindings findings) {
    Optional<StoreDiagnostics> diagnostics = store.diagnostics();
    try {
      if (diagnostics.isPresent()) {
        diagnostics.get().billing().ifPresent(billing -> cost.check(billing, findings));
        for (Warning warning : diagnostics.get().lifecycleWarnings()) {
          findings.add(LIFECYCLE, Result.WARNING, warning.detail(), warning.remedy());
        }
      }
      if (store.oldVersions().isPresent()) {
        store
            .oldVersions()
            .get()
            .retention()
            .flatMap(Retention::age)
            .ifPresent(age -> cost.check(new Billing(age, "old versions"), findings));
      }
    } catch (E2dException e) {
      findings.addError(LIFECYCLE, Result.UNCHECKED, e.getMessage());
    }
  }

  private static Finding judge(String node, OldVersions versions, Erasure erasure)
      throws E2dException {
    if (erasure == Erasure.UNVERSIONED) {
      return warning(
          node,
          "versioning is off or suspended, so anyone who compromises a node can destroy all backups",
          "enable versioning");
    }
    if (erasure == Erasure.ERASED) {
      return warning(
          node,
          "the bucket keeps old versions, but this node can delete them",
          "give it only the policy for nodes");
    }
    try {
      return judge(node, versions.retention().orElse(new Retention(Optional.empty(), false)));
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE);
      return new Finding(
          node,
          VERSIONS,
          Result.UNCHECKED,
          "this node may not delete old versions, but it is not known for how long they are kept",
          e.getMessage());
    }
  }

  private static Finding judge(String node, Retention retention) {
    String rules = "add the lifecycle rules";
    if (retention.age().isEmpty()) {
      return warning(
          node, "old versions are kept forever, so the bucket never stops growing", rules);
    }
    if (retention.age().get().isZero()) {
      return warning(
          node,
          "old versions expire by count, so an intruder can push them out",
          "let them expire by age");
    }
    String kept = "old versions are kept for " + days(retention.age().get());
    return retention.removesMarkers()
        ? new Finding(
            node, VERSIONS, Result.PASSED, kept + ", and this node may not delete them", "")
        : warning(
            node, kept + ", but delete markers are kept forever, so listings get slower", rules);
  }

  private static Finding warning(String node, String detail, String remedy) {
    return new Finding(node, VERSIONS, Result.WARNING, detail, remedy + ", as in " + MANUAL);
  }

  static String days(Duration age) {
    return HumanText.count(age.toDays(), "day");
  }
}
