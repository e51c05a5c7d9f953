package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.FileIdentity;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdSelector;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.EtcdVersion;
import sh.crit.e2d.etcd.internal.binary.LaunchRecord;
import sh.crit.e2d.internal.etcd.process.BinaryManager;

/** Keeps the binary of the running etcd, so that the node can roll back to it. */
record PreviousBinary(
    EtcdSettings settings, StartSpace space, EtcdSelector selector, RunningLaunch launch) {
  private static final Logger LOGGER = LoggerFactory.getLogger(PreviousBinary.class);

  /** Returns a path for executing the running binary again; see {@link BinaryManager#keep}. */
  Path keep(long pid) throws E2dException {
    if (pid == 0) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "etcd.keep",
          "",
          "etcd is not running, so its binary cannot be saved");
    }
    Optional<EtcdBinary> was =
        launch.of(pid).map(LaunchRecord::binary).filter(EtcdBinary::isUnchanged);
    return was.isPresent() ? was.get().path() : copy(pid);
  }

  /** Copies the running binary if its file was replaced by another minor version. */
  void preserve(long pid) throws E2dException {
    Optional<LaunchRecord> record =
        pid == 0 ? Optional.empty() : launch.of(pid).filter(r -> !r.binary().isUnchanged());
    if (record.isEmpty()) {
      return;
    }
    LaunchRecord was = record.get();
    EtcdVersion version = was.binary().version();
    if (version.isSameLine(selector.wanted().version())) {
      return;
    }
    Path kept = copy(pid);
    try {
      EtcdBinary binary = new EtcdBinary(kept, FileIdentity.of(kept), version);
      new LaunchRecord(was.configured(), binary, was.trust(), was.flags())
          .write(settings.files().etcdLaunch(), pid);
    } catch (IOException e) {
      LOGGER.debug("{} was deleted right after its creation; it is created again", kept, e);
    }
  }

  /**
   * Copies the binary of a running process from /proc, which works even if the file was deleted.
   *
   * @throws E2dException STORAGE_UNUSABLE; a partial copy is deleted
   */
  private Path copy(long pid) throws E2dException {
    Path file = settings.files().previousEtcd();
    Path fresh = file.resolveSibling("etcd.new");
    Path program = Path.of("/proc", Long.toString(pid), "exe");
    try {
      Files.createDirectories(file.getParent(), Permissions.OWNER_DIRECTORY);
      space.mustSufficeForCopy(
          "a copy of the running etcd binary", file.getParent(), Files.size(program));
      try {
        Files.copy(program, fresh, StandardCopyOption.REPLACE_EXISTING);
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rwx------"));
        DurableFile.sync(fresh);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFile.sync(file.getParent());
        return file;
      } finally {
        Files.deleteIfExists(fresh);
      }
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "etcd.keep",
          file.toString(),
          "the running etcd cannot be copied for a rollback: " + FileErrors.reason(e),
          e);
    }
  }
}
