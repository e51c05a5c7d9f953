package sh.crit.e2d.common.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Operations on whole directories. Links are never followed. */
public final class FileTree {
  private static final long STEP = 32 << 20;

  private FileTree() {}

  /**
   * Whether a path exists, even if it is a dangling link.
   *
   * @throws IOException if that cannot be determined
   */
  public static boolean exists(Path path) throws IOException {
    try {
      Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Deletes a file, or a directory with its content. Does nothing if there is none. */
  public static void delete(Path root) throws IOException {
    if (exists(root)) {
      for (Path path : deepestFirst(root)) {
        Files.deleteIfExists(path);
      }
    }
  }

  /**
   * Deletes like {@link #delete}, but truncates large files step by step. Freeing a gigabyte of
   * blocks at once stalls etcd's writes to that disk. No process may be using the files.
   */
  public static void deleteGradually(Path root) throws IOException {
    if (exists(root)) {
      for (Path path : deepestFirst(root)) {
        try {
          shorten(path);
          Files.deleteIfExists(path);
        } catch (IOException e) {
          // Truncating fails on a read-only file and after an interrupt. Delete the file anyway.
          Files.deleteIfExists(path);
        }
      }
    }
  }

  private static void shorten(Path path) throws IOException {
    Map<String, Object> file =
        Files.readAttributes(path, "unix:size,nlink,isRegularFile", LinkOption.NOFOLLOW_LINKS);
    long size = (Long) file.get("size");
    // A file with a second hard link must keep its content.
    if (size > STEP && file.get("nlink").equals(1) && file.get("isRegularFile").equals(true)) {
      try (FileChannel channel =
          FileChannel.open(path, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
        for (size -= STEP; size > 0; size -= STEP) {
          channel.truncate(size).force(true);
        }
      }
    }
  }

  /**
   * Syncs all files and directories of a tree to disk. Does not sync the root's own entry in its
   * parent directory.
   */
  public static void sync(Path root) throws IOException {
    for (Path path : deepestFirst(root)) {
      if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
          || Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        DurableFile.sync(path);
      }
    }
  }

  private static List<Path> deepestFirst(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.sorted(Comparator.reverseOrder()).toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** The total size of all files. Ignores files that are deleted meanwhile or cannot be read. */
  public static long size(Path root) throws IOException {
    long[] bytes = {0};
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            bytes[0] += attributes.size();
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException gone) {
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path directory, IOException gone) {
            return FileVisitResult.CONTINUE;
          }
        });
    return bytes[0];
  }
}
