package sh.crit.e2d.keyspace.internal.controlplane;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;

/**
 * Reads files of the host in the order of the calls, until a limit on their number or size is
 * reached. Symbolic links are followed, and a file is saved under the link's name. The same files
 * always give the same result, including the list of problems.
 */
final class HostFileReader {
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final int MAX_BYTES = 16 << 20;
  private static final int MAX_FILES = 2000;
  private static final int MAX_VISITS = 20_000;
  private static final int MAX_PROBLEMS = 20;
  private static final Pattern BAD_NAME = Pattern.compile("[\\p{Cc}\\x{fffd}]");

  private final Path root;
  private final SortedMap<String, Bytes> files = new TreeMap<>();
  private final SortedMap<String, String> problems = new TreeMap<>();
  private final Set<Path> ancestors = new HashSet<>();
  private int bytes;
  private int visits;

  HostFileReader(Path root) {
    this.root = root;
  }

  /** Returns a live view of the files read so far, which also shows those that are read later. */
  HostFileSet files() {
    return new HostFileSet(files);
  }

  ControlPlaneFiles result(String system, String node) {
    requireNotInterrupted();
    List<String> lines = new ArrayList<>(problems.values().stream().limit(MAX_PROBLEMS).toList());
    if (problems.size() > MAX_PROBLEMS) {
      lines.add("more files were not saved");
    }
    return new ControlPlaneFiles(system, node, files, lines);
  }

  boolean exists(String path) {
    return root.resolve(path.substring(1)).toFile().exists();
  }

  /** Reads a file or a whole directory, and records a problem if it does not exist. */
  void require(String path) {
    visit(path, true, any -> false);
  }

  void readIfPresent(String path) {
    readIfPresent(path, any -> false);
  }

  /**
   * Reads a file or directory if it exists, and omits the paths below it that match the predicate.
   */
  void readIfPresent(String path, Predicate<String> omitted) {
    visit(path, false, omitted);
  }

  void add(String path, Bytes content) {
    if (content.size() > MAX_FILE_BYTES) {
      refuse(path, "it is larger than 1 MiB");
    } else if (files.size() >= MAX_FILES) {
      refuse(path, "there are more than 2,000 files");
    } else if (bytes + content.size() > MAX_BYTES) {
      refuse(path, "the files are larger than 16 MiB in total");
    } else {
      files.put(path.substring(1), content);
      bytes += content.size();
    }
  }

  private void visit(String path, boolean required, Predicate<String> omitted) {
    requireNotInterrupted();
    if (files().has(path)) {
      return;
    }
    if (BAD_NAME.matcher(path).find()) {
      refuse(path, "its name has an unsupported character");
      return;
    }
    try {
      read(path, required, omitted);
    } catch (NoSuchFileException e) {
      if (required) {
        refuse(path, "it does not exist, is a broken link, or is not mounted");
      }
    } catch (IOException e) {
      refuse(path, FileErrors.reason(e));
    } catch (UncheckedIOException e) {
      refuse(path, FileErrors.reason(e.getCause()));
    } catch (InvalidPathException e) {
      refuse(path, "its name has an unsupported character");
    }
  }

  private void read(String path, boolean required, Predicate<String> omitted) throws IOException {
    Path file = root.resolve(path.substring(1));
    BasicFileAttributes type = Files.readAttributes(file, BasicFileAttributes.class);
    if (type.isDirectory()) {
      list(path, file.toRealPath(), required, omitted);
    } else if (type.isRegularFile()) {
      try (InputStream in = Channels.newInputStream(FileChannel.open(file))) {
        add(path, Bytes.of(in.readNBytes(MAX_FILE_BYTES + 1)));
      }
    } else if (required && ancestors.isEmpty()) {
      // A special file is never opened, because a FIFO would block. It is reported only if it was
      // requested directly, not if it was found in a directory.
      refuse(path, "it is not a regular file");
    }
  }

  private void list(String path, Path directory, boolean required, Predicate<String> omitted)
      throws IOException {
    if (!ancestors.add(directory)) {
      return;
    }
    try (Stream<Path> listing = Files.list(directory)) {
      List<Path> entries = listing.limit(MAX_VISITS + 1L).sorted().toList();
      visits += entries.size();
      if (visits > MAX_VISITS) {
        refuse(path, "there are more than 2,000 files");
        return;
      }
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        String child = StaticPod.clean(path + "/" + name);
        // Skip directories such as ..data, in which Secret and ConfigMap volumes repeat their
        // files.
        if (!name.startsWith("..") && !omitted.test(child) && problems.size() <= MAX_PROBLEMS) {
          visit(child, required, omitted);
        }
      }
    } finally {
      ancestors.remove(directory);
    }
  }

  private void refuse(String path, String reason) {
    problems.putIfAbsent(path, FileFindings.printable(path + " was not saved: " + reason));
  }

  /** Throws if the thread was interrupted, so that an incomplete set of files is not backed up. */
  private static void requireNotInterrupted() {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("reading the control plane's files was cancelled");
    }
  }
}
