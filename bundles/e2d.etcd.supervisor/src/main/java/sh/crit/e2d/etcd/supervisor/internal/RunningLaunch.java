package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.etcd.internal.binary.LaunchRecord;

/**
 * Caches the {@link LaunchRecord} of the running etcd, because callers request it every few
 * seconds. The file is read again only if it or the process has changed. Thread-safe.
 */
final class RunningLaunch {
  private final Path file;
  private List<Object> readOf = List.of();
  private Optional<LaunchRecord> read = Optional.empty();

  RunningLaunch(Path file) {
    this.file = file;
  }

  /** Returns the launch record of a process; empty if unknown. */
  synchronized Optional<LaunchRecord> of(long pid) {
    try {
      BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
      List<Object> stamp = Arrays.asList(pid, now.fileKey(), now.lastModifiedTime(), now.size());
      if (read.isEmpty() || !stamp.equals(readOf)) {
        read = LaunchRecord.read(file, pid);
        readOf = stamp;
      }
      return read;
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
