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
 * The {@link LaunchRecord} of the running etcd. It is asked for every few seconds, and read again
 * only for another process or another file. Safe for use by several threads.
 */
final class RunningLaunch {
  private final Path file;
  private List<Object> readOf = List.of();
  private Optional<LaunchRecord> read = Optional.empty();

  RunningLaunch(Path file) {
    this.file = file;
  }

  /** Returns with what a process was started; empty if unknown. */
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
