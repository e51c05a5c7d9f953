package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.etcd.data.internal.wal.LogSnapshot;
import sh.crit.e2d.etcd.data.internal.wal.LogSummary;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.etcd.data.internal.wal.SnapshotFile;

/**
 * The files below etcd's member directory. All methods distinguish a missing file from one that
 * cannot be examined, for which they throw an IOException.
 */
public final class MemberFiles {
  /** etcd writes and removes this file to check whether the directory is writable. */
  private static final String PROBE = ".touch";

  private final Path member;

  public MemberFiles(Path member) {
    this.member = member;
  }

  public Path logDirectory() {
    return member.resolve("wal");
  }

  /** The directory in which etcd prepares a new log, before renaming it to {@code wal}. */
  Path unfinishedLog() {
    return member.resolve("wal.tmp");
  }

  Path snapshots() {
    return member.resolve("snap");
  }

  public Path database() {
    return snapshots().resolve("db");
  }

  /**
   * Finds the newest Raft snapshot that the log records and that has a valid file. Like etcd, it
   * skips damaged files.
   */
  Optional<LogSnapshot> newestSnapshot(LogSummary log) throws IOException {
    List<LogSnapshot> noted = log.snapshots();
    for (int i = noted.size() - 1; i >= 0; i--) {
      LogSnapshot snapshot = noted.get(i);
      Path file = snapshots().resolve(SnapshotFile.name(snapshot));
      if (snapshot.index() > 0 && exists(file) && SnapshotFile.isValid(file)) {
        return Optional.of(snapshot);
      }
    }
    return Optional.empty();
  }

  /** Returns the names in the member directory. */
  List<String> names() throws IOException {
    return list(member).stream().map(MemberFiles::name).toList();
  }

  /** Returns the segments of a log, in order. */
  public static List<Segment> segments(Path log) throws IOException {
    return list(log).stream()
        .flatMap(file -> Segment.of(file).stream())
        .sorted(Comparator.comparingLong(Segment::sequence))
        .toList();
  }

  /** Lists a directory, without etcd's {@code .touch} file; empty if it does not exist. */
  static List<Path> list(Path directory) throws IOException {
    if (!isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> !name(file).equals(PROBE)).sorted().toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  /**
   * Whether a directory exists.
   *
   * @throws IOException if this cannot be determined, if the path is not a directory, or if it is a
   *     link whose target is missing (as when a disk is not mounted)
   */
  static boolean isDirectory(Path path) throws IOException {
    if (!exists(path)) {
      return false;
    }
    if (!Files.isDirectory(path)) {
      throw new NotDirectoryException(path.toString());
    }
    return true;
  }

  /**
   * Whether any kind of file exists. Like {@link #isDirectory}, throws for a broken link or if the
   * answer cannot be determined.
   */
  static boolean exists(Path path) throws IOException {
    try {
      Files.readAttributes(path, "isDirectory");
      return true;
    } catch (NoSuchFileException e) {
      Optional<Path> link = deadLink(path);
      if (link.isPresent()) {
        throw new NoSuchFileException(
            link.get().toString(), null, "is a link whose target does not exist");
      }
      return false;
    }
  }

  /** Returns the broken symbolic link in a path, if there is one. */
  private static Optional<Path> deadLink(Path path) throws IOException {
    for (Path part = path; part != null; part = part.getParent()) {
      if (FileTree.exists(part)) {
        return Files.isSymbolicLink(part) && !Files.exists(part)
            ? Optional.of(part)
            : Optional.empty();
      }
    }
    return Optional.empty();
  }
}
