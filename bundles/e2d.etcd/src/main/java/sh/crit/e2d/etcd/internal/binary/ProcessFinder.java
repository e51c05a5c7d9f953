package sh.crit.e2d.etcd.internal.binary;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;

/**
 * Finds the etcd that already runs on this node's data directory.
 *
 * <p>Usually e2d's PID file identifies the process. But e2d may die between starting etcd and
 * writing that file, and etcd may have been started by hand. So all processes of the machine are
 * searched before etcd is considered stopped.
 */
public final class ProcessFinder {
  private static final Logger LOGGER = LoggerFactory.getLogger(ProcessFinder.class);

  private final NodeFiles files;

  public ProcessFinder(NodeFiles files) {
    this.files = files;
  }

  /** Returns the running etcd, empty when there is none. */
  public Optional<ProcessHandle> find() {
    return recorded().or(this::unrecorded);
  }

  private Optional<ProcessHandle> recorded() {
    Path file = files.etcdPid();
    try {
      return ProcessRecord.read(file)
          .flatMap(ProcessRecord::find)
          .filter(ProcessInfo::isAlive)
          .filter(handle -> ProcessTable.sees(handle, files.dataDir()))
          .filter(handle ->
              ProcessTable.isEtcdOn(ProcessInfo.of(handle).commandLine(), files.dataDir()));
    } catch (IOException e) {
      LOGGER
          .atWarn()
          .addKeyValue("file", file)
          .addKeyValue("error", e)
          .log("cannot read the record of etcd's process; searching all processes");
      return Optional.empty();
    }
  }

  private Optional<ProcessHandle> unrecorded() {
    List<ProcessHandle> found = ProcessTable.etcdOn(files.dataDir());
    if (found.size() > 1) {
      LOGGER
          .atWarn()
          .addKeyValue("dataDir", files.dataDir())
          .addKeyValue("pids", found.stream().map(ProcessHandle::pid).toList())
          .log("several etcd processes use this data directory; e2d monitors the oldest");
    }
    return found.stream().findFirst();
  }
}
