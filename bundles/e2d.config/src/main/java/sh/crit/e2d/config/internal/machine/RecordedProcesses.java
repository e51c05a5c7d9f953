package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;

/** The running processes that the pid files of a data directory refer to. */
record RecordedProcesses(Optional<ProcessHandle> e2d, Optional<ProcessHandle> etcd) {
  static final RecordedProcesses NONE = new RecordedProcesses(Optional.empty(), Optional.empty());

  static RecordedProcesses in(NodeFiles files, ValueOrigin dataDir, Problems problems) {
    return new RecordedProcesses(
        alive(files.e2dPid(), files.e2dLock(), dataDir, problems),
        alive(files.etcdPid(), files.database(), dataDir, problems));
  }

  /**
   * Returns the processes and their current descendants, such as an etcd that was just restarted or
   * that runs behind a wrapper script.
   */
  Stream<ProcessHandle> all() {
    return Stream.concat(e2d.stream(), etcd.stream())
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()));
  }

  /**
   * Returns the running process that a pid file refers to. A process of another data directory is
   * ignored, because a copied directory contains the pid files of the original.
   *
   * @param open a file that the process is expected to have open
   */
  private static Optional<ProcessHandle> alive(
      Path record, Path open, ValueOrigin dataDir, Problems problems) {
    try {
      return ProcessRecord.read(record)
          .flatMap(found -> found.find().or(() -> holding(found.pid(), open)))
          .filter(process -> !ProcessInfo.of(process).holdsOnlyAnother(open));
    } catch (IOException e) {
      problems.error(
          ErrorCode.STORAGE_UNUSABLE,
          dataDir,
          record
              + " cannot be read, so a running process would not be detected; give this user read permission");
      return Optional.empty();
    }
  }

  /**
   * Returns the process with this pid if it has the file open. This fallback is needed in
   * containers, where a sandboxed service and a command see different boot IDs, so the boot ID in
   * the pid file does not match.
   */
  private static Optional<ProcessHandle> holding(long pid, Path open) {
    try {
      Path real = open.toRealPath();
      return ProcessHandle.of(pid)
          .filter(process -> ProcessInfo.of(process).openFiles().contains(real));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
