package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;

/** The PID file, from which the next e2d process learns which process is this node's etcd. */
final class EtcdRecord {
  /** The size of the probe file: a whole disk block, which is more than the PID file needs. */
  private static final int PROBE_BYTES = 4096;

  private final NodeFiles files;

  EtcdRecord(NodeFiles files) {
    this.files = files;
  }

  /**
   * Checks that the PID file can be written, by writing and deleting a probe file next to it.
   *
   * @throws E2dException STORAGE_UNUSABLE, with the file and the cause
   */
  void mustBeWritable() throws E2dException {
    Path probe = files.etcdPid().resolveSibling("etcd.pid.probe");
    try {
      Files.createDirectories(files.home(), Permissions.OWNER_DIRECTORY);
      try {
        Files.deleteIfExists(probe);
        Files.createFile(probe, Permissions.OWNER_FILE);
        Files.write(probe, new byte[PROBE_BYTES]);
      } finally {
        Files.deleteIfExists(probe);
      }
    } catch (IOException e) {
      throw unwritable("etcd is not started", e);
    }
  }

  /**
   * Records a process that was just started, unless it has already exited.
   *
   * @throws E2dException STORAGE_UNUSABLE, with the file and the cause
   */
  void write(long pid) throws E2dException {
    try {
      replace(pid);
    } catch (IOException e) {
      throw unwritable("etcd is not left running without it", e);
    }
  }

  /** Records a process that was found running, unless it is already recorded. */
  void renew(long pid) throws IOException {
    Optional<ProcessRecord> before = ProcessRecord.read(files.etcdPid());
    if (before.isEmpty() || !before.equals(ProcessRecord.of(pid))) {
      replace(pid);
    }
  }

  private void replace(long pid) throws IOException {
    Optional<ProcessRecord> record = ProcessRecord.of(pid);
    if (record.isPresent()) {
      Files.createDirectories(files.home(), Permissions.OWNER_DIRECTORY);
      record.get().write(files.etcdPid());
    }
  }

  /** Deletes the record. */
  void delete() throws IOException {
    Files.deleteIfExists(files.etcdPid());
  }

  private E2dException unwritable(String consequence, IOException e) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        "etcd.start",
        files.etcdPid().toString(),
        files.etcdPid()
            + ", the record of etcd's process, cannot be written: "
            + FileErrors.reason(e)
            + "; "
            + consequence
            + ", check space and permissions",
        e);
  }
}
