package sh.crit.e2d.snapshot.internal.controlplane;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.ControlPlaneView;
import sh.crit.e2d.internal.snapshot.ControlPlanes;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Inspection;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Verification;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Restore;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/**
 * Saves, tests and exports the files that Kubernetes needs in addition to etcd's data. Thread-safe.
 */
public final class ControlPlaneBackups {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneBackups.class);
  private static final String KUBERNETES_KEY = "/registry/namespaces/kube-system";
  private static final String HINT =
      "the backups alone do not restore a lost control plane, because they lack its CAs and keys; set companion.saveFiles";
  private static final Duration SOON = Duration.ofSeconds(5);
  private static final Duration RETRY = Duration.ofSeconds(30);
  private static final Duration DETECTION_INTERVAL = Duration.ofMinutes(10);

  private final AtomicReference<ControlPlanes> planes = new AtomicReference<>();
  private final FileSettings settings;
  private final boolean companion;
  private final OwnMember member;
  private final SealedFiles sealed;
  private final FileRounds rounds;
  private volatile boolean kubernetes;

  public ControlPlaneBackups(
      BackupSettings settings,
      boolean companion,
      KnownStore known,
      Catalog.Opening toSave,
      OwnMember member,
      Timing timing) {
    this.settings = settings.controlPlane();
    this.companion = companion;
    this.member = member;
    sealed = new SealedFiles(settings.keys());
    FileSaver saver = new FileSaver(toSave, sealed, timing);
    rounds = new FileRounds(this.settings, this::service, saver, member, known.status(), timing);
  }

  public void bind(ControlPlanes present) {
    planes.set(present);
  }

  public void unbind(ControlPlanes gone) {
    planes.compareAndSet(gone, null);
  }

  private ControlPlanes service() throws E2dException {
    return Optional.ofNullable(planes.get())
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.FAILED,
                SealedFiles.OPERATION,
                "e2d.keyspace",
                "the bundle e2d.keyspace is not active"));
  }

  /**
   * Starts a companion's loop that saves the control plane files or, if saving is disabled, detects
   * whether etcd belongs to Kubernetes. Returns an action that stops the loop.
   */
  public Runnable start(Timing timing) {
    Loop loop = new Loop("the check of the control plane files", Loop.UNLIMITED, LOG::error);
    loop.repeatOn(timing::after, SOON, settings.enabled() ? rounds::turn : this::detect, RETRY);
    return loop::close;
  }

  private Duration detect() {
    if (kubernetes || planes.get() == null) {
      return RETRY;
    }
    try {
      if (member.content().get(List.of(member.endpoint()), KUBERNETES_KEY, SOON).isPresent()) {
        kubernetes = true;
      }
      return DETECTION_INTERVAL;
    } catch (E2dException e) {
      LOG.debug("it is unknown whether etcd belongs to Kubernetes", e);
      return member.url().isEmpty() || e.code() == ErrorCode.UNREACHABLE
          ? RETRY
          : DETECTION_INTERVAL;
    }
  }

  /** Returns a status line about the control plane files, or an empty string. Never blocks. */
  public String state() {
    if (settings.enabled()) {
      return rounds.state();
    }
    return kubernetes ? HINT : "";
  }

  /**
   * Tests the saved control plane files against the database of a restore point, if this or another
   * companion saves such files. Versions of the files that were superseded before that point are
   * ignored, because retention may delete them before the backup.
   */
  public Verification test(Catalog catalog, Point point, Path database) throws E2dException {
    if (settings.enabled()) {
      rounds.turn();
    } else if (planes.get() == null) {
      return new Verification(List.of(), List.of());
    }
    Entry base = point.chain().base();
    Instant time =
        point.chain().time(point.revision()).filter(any -> point.replays()).orElse(base.time());
    try {
      List<FileVersion> all =
          settings.enabled()
              ? FileVersion.list(catalog)
              : FileVersion.listIfPermitted(catalog, LOG::warn);
      FileHistory history = FileHistory.of(all, base.origin().clusterId());
      if (!settings.enabled() && !history.covers(time)) {
        return new Verification(List.of(), hintFor(database));
      }
      return verify(catalog, history.from(time), inspect(database));
    } catch (E2dException e) {
      SealedFiles.rethrowIfTemporary(e);
      return new Verification(List.of(e.getMessage()), List.of());
    }
  }

  /**
   * Tests saved versions of the files against etcd's data. If the chosen version's machine has
   * saved a newer one, also reports on the newest, because the operator may just have edited a
   * secret key in the files.
   */
  private Verification verify(Catalog catalog, List<FileVersion> versions, Inspection data)
      throws E2dException {
    FileChoice choice = FileChoice.of(sealed, catalog, versions, data);
    List<String> problems = new ArrayList<>(choice.problems());
    List<String> notes = new ArrayList<>(choice.notes());
    List<FileVersion> newer =
        versions.stream()
            .filter(v ->
                v.machine().equals(choice.version().machine())
                    && v.time().isAfter(choice.version().time()))
            .max(Comparator.comparing(FileVersion::time))
            .stream()
            .toList();
    if (!newer.isEmpty()) {
      List<String> lines = problems.isEmpty() ? notes : problems;
      try {
        FileChoice.of(sealed, catalog, newer, data)
            .problems()
            .forEach(problem -> lines.add("warning: the files have changed since, and " + problem));
      } catch (E2dException e) {
        SealedFiles.rethrowIfTemporary(e);
        lines.add("warning: the newest files were not tested: " + e.getMessage());
      }
    }
    return new Verification(problems, notes);
  }

  private List<String> hintFor(Path database) throws E2dException {
    if (companion && !kubernetes && inspect(database).isKubernetes()) {
      kubernetes = true;
    }
    return kubernetes ? List.of(HINT) : List.of();
  }

  /**
   * Exports the files as of a given time. Failures are returned as problems, because the snapshot
   * is useful without the files.
   */
  public ControlPlaneView export(
      Catalog catalog, Entry base, Instant time, Path snapshot, Path directory)
      throws E2dException {
    try {
      FileHistory history = FileHistory.of(FileVersion.list(catalog), base.origin().clusterId());
      Inspection data = inspect(snapshot);
      FileChoice choice = FileChoice.of(sealed, catalog, history.around(time), data);
      return new FileExport(directory).write(choice, data, snapshot, base.origin().etcdVersion());
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      String problem = "only etcd's data was exported: " + Restore.askingForKeyFlag(e).getMessage();
      return new ControlPlaneView("", "", "", List.of(problem), List.of(), List.of());
    }
  }

  private Inspection inspect(Path database) throws E2dException {
    try {
      return FileChoice.guarded(() -> service().inspect(database));
    } catch (E2dException e) {
      SealedFiles.rethrowIfTemporary(e);
      return new UnreadableData(e.getMessage());
    }
  }
}
