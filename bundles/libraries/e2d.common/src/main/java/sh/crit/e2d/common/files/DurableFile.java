package sh.crit.e2d.common.files;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Set;

/**
 * Writes files so that they survive a power failure. Only the owner can read the files that this
 * class creates.
 *
 * <p>An interrupt does not cancel a write. A configuration change can interrupt a component's
 * threads at any time, but these files must still record what has already happened, such as the
 * start of etcd.
 */
public final class DurableFile {
  private static final Set<OpenOption> OVERWRITE =
      Set.of(
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE,
          StandardOpenOption.TRUNCATE_EXISTING);

  private DurableFile() {}

  /**
   * Syncs a file, or the entries of a directory, to disk (fsync). If the file system cannot sync
   * directories, the error is ignored, and the entries are written whenever it chooses.
   */
  public static void sync(Path path) throws IOException {
    try {
      force(path);
    } catch (IOException e) {
      if (!Files.isDirectory(path) || !isUnsupported(e)) {
        throw e;
      }
    }
  }

  /**
   * Syncs through an asynchronous channel, which, unlike a {@code FileChannel}, stays open when the
   * thread is interrupted.
   */
  private static void force(Path path) throws IOException {
    try (var channel = AsynchronousFileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /**
   * Whether the error means that fsync is not supported. Some CIFS and Ceph mounts reject the fsync
   * of a directory as an invalid argument. Java reports that only as a localized message, so this
   * method compares it with the message from syncing /dev/null, which fails in the same way.
   */
  private static boolean isUnsupported(IOException e) {
    try {
      force(Path.of("/dev/null"));
      return false;
    } catch (IOException same) {
      return same.getClass() == e.getClass() && Objects.equals(same.getMessage(), e.getMessage());
    }
  }

  /**
   * Creates a file whose content is on disk when this returns; its name is on disk after {@link
   * #sync} of the directory.
   *
   * @throws java.nio.file.FileAlreadyExistsException if it exists
   */
  public static void create(Path file, byte[] content) throws IOException {
    write(file, content, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), true);
  }

  /**
   * Replaces a file, or creates it and its directory. Readers find the old text or the new one,
   * even after a crash or a power failure. Only one thread may write a file at a time.
   */
  public static void replace(Path file, String text) throws IOException {
    replace(file, text, true);
    sync(file.toAbsolutePath().getParent());
  }

  /**
   * Replaces a file without waiting for the disk, for data that may be lost: a power failure can
   * leave an empty file.
   */
  public static void replaceUnsynced(Path file, String text) throws IOException {
    replace(file, text, false);
  }

  private static void replace(Path file, String text, boolean sync) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent(), Permissions.OWNER_DIRECTORY);
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    write(fresh, text.getBytes(StandardCharsets.UTF_8), OVERWRITE, sync);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  private static void write(Path file, byte[] content, Set<OpenOption> options, boolean sync)
      throws IOException {
    Files.newByteChannel(file, options, Permissions.OWNER_FILE).close();
    Files.write(file, content);
    if (sync) {
      force(file);
    }
  }
}
