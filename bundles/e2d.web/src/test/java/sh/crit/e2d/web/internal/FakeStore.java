package sh.crit.e2d.web.internal;

import java.lang.annotation.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.ExportView;
import sh.crit.e2d.internal.snapshot.RescueView;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/** Backups that a test sets. What the node remembers and what the store has may differ. */
public final class FakeStore implements Snapshots {
  public final AtomicInteger listed = new AtomicInteger();
  public volatile List<BackupView> stored = List.of();
  public volatile String failure = "";
  volatile Optional<Snapshots> secondary = Optional.empty();
  public volatile State state =
      new State(
          "file:///b", null, "", "", "", "", "", 0, "", Optional.empty(), Duration.ZERO, List.of());

  /** A verified backup of the cluster c1. */
  public static BackupView backup(
      String id, Instant time, long revision, String testRestored, String problem) {
    String made = time.toString();
    return new BackupView(
        id,
        "file:///b",
        made,
        revision,
        4096,
        1024,
        "",
        "gzip",
        "none",
        "",
        "c1",
        "3.5.30",
        made,
        testRestored,
        problem,
        "",
        false);
  }

  volatile BackupOutlook outlook = BackupOutlook.UNKNOWN;

  @Override
  public BackupOutlook outlook(Duration age, Duration patience) {
    return outlook;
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
    listed.incrementAndGet();
    if (!failure.isEmpty()) {
      throw new E2dException(ErrorCode.UNREACHABLE, "list", "", failure);
    }
    return stored;
  }

  @Override
  public BackupView make(boolean replaceNewer, Consumer<String> progress) {
    throw new UnsupportedOperationException();
  }

  @Override
  public BackupView safeguard(Consumer<String> progress) {
    throw new UnsupportedOperationException();
  }

  @Override
  public BackupView verify(String id, Consumer<String> progress) {
    throw new UnsupportedOperationException();
  }

  @Override
  public TestRestore testRestore(String id, Consumer<String> progress) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<BackupView> prune(boolean dryRun) {
    throw new UnsupportedOperationException();
  }

  @Override
  public BackupView copy(String id, String url, Consumer<String> progress) {
    throw new UnsupportedOperationException();
  }

  @Override
  public BackupView unpack(String id, Instant at, Path to, Consumer<String> progress) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Target find(String id, Instant at) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long changesRevision() {
    return 0;
  }

  @Override
  public List<RestoreView> unpacking() {
    return List.of();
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

  @Override
  public String stateAt(long revision) throws E2dException {
    throw new E2dException(
        ErrorCode.FAILED, "snapshot.find", Long.toString(revision), "specify BACKUP@REVISION");
  }
}
