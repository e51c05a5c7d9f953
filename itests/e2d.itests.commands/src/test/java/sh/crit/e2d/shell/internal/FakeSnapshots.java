package sh.crit.e2d.shell.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.ExportView;
import sh.crit.e2d.internal.snapshot.RescueView;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/** Backups whose answers the test sets. Long work can be made to last until it is interrupted. */
public final class FakeSnapshots implements Snapshots {
  public static final BackupOutlook OUTLOOK =
      new BackupOutlook(
          Optional.of(
              new BackupOutlook.Restorable(
                  "2026-01-02T03:05:00Z",
                  "2025-12-26T03:04:05Z",
                  "2026-01-02T03:04:55Z",
                  3 << 20,
                  41_600,
                  "2026-01-01T04:00:00Z",
                  List.of())),
          Optional.of(
              new BackupOutlook.Traffic(
                  12_345,
                  1L << 30,
                  2L << 30,
                  "2026-01-01T09:00:00Z",
                  List.of("n1", "n2"),
                  List.of("n3"))));

  public static final BackupView SEALED =
      new BackupView(
          "000000000000126c-5f3a",
          "s3://bucket/etcd.d/000000000000126c-5f3a",
          "2026-01-02T03:04:05Z",
          4716,
          20_480,
          5_222,
          "9f86d081884c7d65",
          "zstd",
          "sealed",
          "k1",
          "cdf818194e3a8c32",
          "3.5.30",
          "2026-01-02T03:05:00Z",
          "",
          "",
          "",
          false);
  public static final BackupView OLD =
      new BackupView(
          "snapshot.tar.gz",
          "s3://bucket/snapshot.tar.gz",
          "2025-12-31T23:59:59Z",
          0,
          0,
          8_192,
          "",
          "gzip",
          "e2d",
          "",
          "",
          "",
          "",
          "",
          "",
          "",
          false);

  /** A file of another program that is not a backup. */
  public static final BackupView NOTES =
      new BackupView(
          "newest",
          "s3://bucket/etcd",
          "2025-12-31T23:59:59Z",
          0,
          0,
          8_192,
          "",
          "",
          "",
          "",
          "",
          "",
          "",
          "",
          "s3://bucket/etcd: is no backup",
          "",
          false);

  public final List<String> calls = new CopyOnWriteArrayList<>();
  public final CountDownLatch interrupted = new CountDownLatch(1);
  public final CountDownLatch working = new CountDownLatch(1);

  /** The number of completed long operations. */
  public final CountDownLatch done = new CountDownLatch(2);

  public volatile boolean lasting;
  public volatile List<String> progress = List.of();
  public volatile List<BackupView> backups = List.of(SEALED, OLD);
  public volatile State state =
      new State(
          "s3://bucket/etcd",
          SEALED,
          "",
          "2026-01-02T03:09:05Z",
          "",
          "",
          "",
          0,
          "",
          Optional.empty(),
          Duration.ZERO,
          List.of());
  public volatile E2dException refusal;
  public volatile Optional<Snapshots> secondary = Optional.empty();
  public volatile long changesRevision;

  /** Makes this the store at a URL, with a warning that its backups fail if there is a problem. */
  public FakeSnapshots at(String url, String problem) {
    Optional<String> failure = Optional.of(problem).filter(text -> !text.isEmpty());
    List<Notice> warnings = WarningCode.BACKUP_FAILED.all(failure);
    state =
        new State(
            url,
            SEALED,
            problem,
            "",
            "",
            "",
            "",
            warnings.size(),
            "",
            failure.map(any -> Cause.BACKUP_FAILING),
            Duration.ZERO,
            warnings);
    return this;
  }

  @Override
  public Optional<Snapshots> secondary() {
    return secondary;
  }

  @Override
  public boolean isScheduled() {
    return true;
  }

  @Override
  public State state() {
    return state;
  }

  @Override
  public List<BackupView> list() throws E2dException {
    called("list");
    return backups;
  }

  @Override
  public BackupView make(boolean replaceNewer, Consumer<String> progress) throws E2dException {
    called("make " + replaceNewer);
    work(progress);
    return SEALED;
  }

  @Override
  public BackupView safeguard(Consumer<String> progress) throws E2dException {
    called("safeguard");
    work(progress);
    return SEALED;
  }

  @Override
  public BackupView verify(String id, Consumer<String> progress) throws E2dException {
    called("verify " + id);
    work(progress);
    return SEALED;
  }

  @Override
  public TestRestore testRestore(String id, Consumer<String> progress) throws E2dException {
    called("drill " + id);
    work(progress);
    return new TestRestore(
        SEALED,
        4716,
        12,
        "1f2e3d4c",
        true,
        12_345,
        List.of(),
        state.url(),
        "n1",
        "2026-01-02T03:04:55Z");
  }

  @Override
  public List<BackupView> prune(boolean dryRun) throws E2dException {
    called("prune " + dryRun);
    return backups;
  }

  @Override
  public BackupView copy(String id, String url, Consumer<String> progress) throws E2dException {
    called("copy " + id + " " + url);
    work(progress);
    return SEALED;
  }

  @Override
  public BackupView unpack(String id, Instant at, Path to, Consumer<String> progress)
      throws E2dException {
    called("unpack " + id + " " + at + " " + to);
    work(progress);
    return SEALED;
  }

  @Override
  public Target find(String id, Instant at) throws E2dException {
    called("find " + id + " " + at);
    return new Target(at == null ? id : "4@77", 77, SEALED, "", "");
  }

  @Override
  public String stateAt(long revision) {
    return "4@" + revision;
  }

  private void called(String call) throws E2dException {
    calls.add(call);
    if (refusal != null) {
      throw refusal;
    }
  }

  private void work(Consumer<String> listener) throws E2dException {
    progress.forEach(listener);
    if (lasting) {
      working.countDown();
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException e) {
        interrupted.countDown();
        throw new E2dException(ErrorCode.CANCELLED, "fake.work", "backup", "it was cancelled", e);
      }
    }
    done.countDown();
  }

  @Override
  public long changesRevision() {
    return changesRevision;
  }

  @Override
  public List<RestoreView> unpacking() {
    return List.of();
  }

  @Override
  public BackupOutlook outlook(Duration age, Duration patience) {
    return BackupOutlook.UNKNOWN;
  }

  @Override
  public void noteBackup(String id) {}

  @Override
  public void storeChanges() {}

  @Override
  public void storeRemains() throws E2dException {
    throw new E2dException(
        ErrorCode.FAILED, "snapshot.remains", "", "this service cannot back up a stopped member");
  }

  @Override
  public CompanionView recorder() {
    return CompanionView.NO_RECORDER;
  }

  @Override
  public void catchUp(Consumer<String> progress) throws E2dException {
    safeguard(progress);
  }

  @Override
  public ExportView export(String id, String at, Path to, Consumer<String> progress)
      throws E2dException {
    throw new E2dException(
        ErrorCode.FAILED, "snapshot.export", id, "these backups cannot be exported");
  }

  @Override
  public ExportView exportControlPlane(
      String id, String at, Path to, Path directory, Consumer<String> progress)
      throws E2dException {
    throw new E2dException(
        ErrorCode.FAILED, "snapshot.export", id, "these backups have no control plane files");
  }

  @Override
  public String controlPlaneState() {
    return "";
  }

  @Override
  public RescueView rescue(String at, String to, Consumer<String> progress) throws E2dException {
    throw new E2dException(
        ErrorCode.FAILED, "snapshot.rescue", to, "these backups have no old versions");
  }

  @Override
  public List<DoctorView.Finding> check(String node) {
    return List.of();
  }
}
