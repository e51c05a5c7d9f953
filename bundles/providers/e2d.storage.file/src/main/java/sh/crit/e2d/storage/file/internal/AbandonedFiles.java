package sh.crit.e2d.storage.file.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.Permissions;

/**
 * Removes the incomplete files that killed processes have left behind. A writer holds a lock on its
 * file until it finishes, so a file that can be locked has no writer.
 */
final class AbandonedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(AbandonedFiles.class);
  private static final String END = ".part";

  /**
   * Matches only the incomplete files of e2d, because the directory may contain files of other
   * applications.
   */
  private static final Pattern PART =
      Pattern.compile("\\..+\\.[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\\" + END);

  /**
   * The files that this process is writing. The process must not open them a second time, because
   * closing the second handle would release the writer's file lock.
   */
  private static final Set<Path> OWN = ConcurrentHashMap.newKeySet();

  private AbandonedFiles() {}

  static Path name(Path target, UUID writer) {
    return target.resolveSibling("." + target.getFileName() + "." + writer + END);
  }

  /** Creates and locks an incomplete file. */
  static FileChannel begin(Path root, Path part) throws IOException {
    FileChannel channel =
        FileChannel.open(
            part,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            Permissions.OWNER_FILE);
    OWN.add(part);
    try {
      GroupAccess.grant(root, part);
      channel.lock();
      return channel;
    } catch (IOException e) {
      end(part, channel);
      throw e;
    }
  }

  /** Deletes an incomplete file if it still exists, and releases its lock. */
  static void end(Path part, FileChannel channel) throws IOException {
    try (channel) {
      Files.deleteIfExists(part);
    } finally {
      OWN.remove(part);
    }
  }

  /** Removes from a directory all incomplete files that no process is writing. */
  static void sweep(Path directory) throws IOException {
    List<Path> parts;
    try (Stream<Path> all = Files.list(directory)) {
      parts =
          all.filter(f -> PART.matcher(f.getFileName().toString()).matches())
              .filter(f -> !OWN.contains(f))
              .toList();
    }
    for (Path part : parts) {
      if (isDead(part) && Files.deleteIfExists(part)) {
        LOG.info("{}: removed an incomplete file whose writer has exited", part);
      }
    }
  }

  private static boolean isDead(Path part) throws IOException {
    try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      return lock != null;
    } catch (OverlappingFileLockException | NoSuchFileException | AccessDeniedException e) {
      // Keep the file. If access is denied, it belongs to a command run by another user, such as
      // root.
      return false;
    }
  }
}
