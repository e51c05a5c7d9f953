package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.Permissions;

/**
 * Creates files and directories for the user that the e2d service runs as, and deletes them on
 * close unless keep() was called. Follows no symbolic link that this user could have created. Not
 * thread-safe.
 */
final class NewFiles implements AutoCloseable {
  private static final String ROOT = "root";

  private final boolean root = System.getProperty("user.name").equals(ROOT);
  private final List<Path> ofService;
  private final Optional<PosixFileAttributes> service;
  private final Deque<Path> created = new ArrayDeque<>();

  /**
   * Creates nothing yet.
   *
   * @param ofService the directories of the service; when running as root, new files get the owner
   *     of the first of these that exists
   */
  NewFiles(List<Path> ofService) throws IOException {
    this.ofService = ofService.stream().map(path -> path.toAbsolutePath().normalize()).toList();
    Optional<Path> example = ofService.stream().filter(Files::isDirectory).findFirst();
    service =
        root && example.isPresent()
            ? Optional.of(Files.readAttributes(example.get(), PosixFileAttributes.class))
                .filter(of -> !of.owner().getName().equals(ROOT))
            : Optional.empty();
  }

  /** The user who will own the files. */
  String owner() {
    return service.map(of -> of.owner().getName()).orElse(System.getProperty("user.name"));
  }

  /**
   * Refuses a path that passes through a symbolic link inside the service's directories. When
   * running as root, also refuses a link anywhere else that root does not own.
   */
  void requireNoLink(Path path) throws IOException {
    for (Path part = path.toAbsolutePath(); part.getParent() != null; part = part.getParent()) {
      if (Files.isSymbolicLink(part)) {
        if (isOfService(part.getParent())
            || (root && !Files.getOwner(part, LinkOption.NOFOLLOW_LINKS).getName().equals(ROOT))) {
          throw new IOException(
              part + " is a symbolic link, which a restore does not follow; remove it");
        }
        if (Files.exists(part)) {
          requireNoLink(part.resolveSibling(Files.readSymbolicLink(part)));
        }
      }
    }
  }

  private boolean isOfService(Path path) {
    return ofService.stream().anyMatch(path.toAbsolutePath().normalize()::startsWith);
  }

  /** Reads a file that the user of the service may have put there. */
  byte[] read(Path file) throws IOException {
    requireNoLink(file);
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      return in.readAllBytes();
    }
  }

  /** Creates a directory and its parents if they are missing. */
  private void directory(Path directory) throws IOException {
    requireNoLink(directory);
    if (!Files.isDirectory(directory)) {
      staging(directory);
      if (isOfService(directory)) {
        handOver(directory);
      } else {
        share(directory, "rwxr-x---");
      }
      DurableFile.sync(directory.getParent());
    }
  }

  /**
   * Creates a staging directory, which no other user can enter until {@link #complete} is called.
   */
  void staging(Path directory) throws IOException {
    directory(directory.getParent());
    created.push(Files.createDirectory(directory, Permissions.OWNER_DIRECTORY));
  }

  /**
   * Creates a file atomically. With {@code replace}, overwrites an existing file, which close()
   * does not undo.
   */
  void file(Path file, byte[] content, boolean replace) throws IOException {
    Path part = part(file, content);
    handOver(part);
    rename(part, file, replace);
  }

  /** Atomically creates a file that the service's user can only read, because root relies on it. */
  void readOnlyFile(Path file, byte[] content, boolean replace) throws IOException {
    Path part = part(file, content);
    share(part, "rw-r-----");
    rename(part, file, replace);
  }

  private Path part(Path file, byte[] content) throws IOException {
    directory(file.getParent());
    Path part = file.resolveSibling("." + file.getFileName() + ".part");
    Files.deleteIfExists(part);
    created.push(part);
    DurableFile.create(part, content);
    return part;
  }

  private void rename(Path part, Path file, boolean replace) throws IOException {
    if (replace) {
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } else {
      created.push(Files.move(part, file));
    }
    DurableFile.sync(file.getParent());
  }

  /**
   * Renames a filled {@link #staging} directory to its final name, and transfers it to the
   * service's user. Ownership is changed from the bottom up, because the new owner of a directory
   * could swap its content.
   */
  void complete(Path part, Path name) throws IOException {
    requireNoLink(part);
    try (Stream<Path> all = Files.walk(part)) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        handOver(each);
      }
    }
    FileTree.sync(part);
    created.push(Files.move(part, name));
    DurableFile.sync(name.getParent());
  }

  private void handOver(Path path) throws IOException {
    if (service.isPresent()) {
      view(path).setGroup(service.get().group());
      view(path).setOwner(service.get().owner());
    }
  }

  private void share(Path path, String mode) throws IOException {
    if (service.isPresent()) {
      view(path).setGroup(service.get().group());
      view(path).setPermissions(PosixFilePermissions.fromString(mode));
    }
  }

  private PosixFileAttributeView view(Path path) throws IOException {
    requireNoLink(path);
    return Files.getFileAttributeView(
        path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
  }

  /** Keeps everything that was created so far. */
  void keep() {
    created.clear();
  }

  @Override
  public void close() throws IOException {
    while (!created.isEmpty()) {
      Path path = created.pop();
      requireNoLink(path.getParent());
      FileTree.delete(path);
    }
  }
}
