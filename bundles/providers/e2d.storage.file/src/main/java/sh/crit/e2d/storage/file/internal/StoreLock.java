package sh.crit.e2d.storage.file.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileOwnerAttributeView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;

/**
 * Allows one writer at a time in a backup store's directory. If the file system supports locks,
 * this includes writers on other machines that share the directory.
 */
final class StoreLock {
  private static final Logger LOG = LoggerFactory.getLogger(StoreLock.class);
  private static final String FILE = ".e2d-store.lock";

  /**
   * Excludes other threads, because a file lock only works between processes, and is released when
   * any handle of the file is closed.
   */
  private static final Object WITHIN_PROCESS = new Object();

  private StoreLock() {}

  interface Work<T> {
    T run() throws IOException, E2dException;
  }

  static <T> T holding(Path root, Work<T> work) throws IOException, E2dException {
    synchronized (WITHIN_PROCESS) {
      if (!Files.exists(root.resolve(FILE), LinkOption.NOFOLLOW_LINKS)) {
        createForOwner(root);
      }
      try (FileChannel file =
              FileChannel.open(
                  root.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock lock = file.lock()) {
        if (!lock.isValid()) {
          throw new IOException("the lock on " + root.resolve(FILE) + " is lost");
        }
        return work.run();
      }
    }
  }

  /**
   * Creates the lock file and gives it the same owner as the directory, so that a command run as
   * root does not leave a file that the node cannot lock.
   */
  private static void createForOwner(Path root) {
    try {
      Path file = Files.createFile(root.resolve(FILE));
      GroupAccess.grant(root, file);
      Files.getFileAttributeView(file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
          .setOwner(Files.getOwner(root));
    } catch (IOException e) {
      LOG.debug("the lock of {} is not given to its owner: {}", root, e.toString());
    }
  }
}
