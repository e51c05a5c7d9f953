package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.files.DurableFile;
import sh.crit.e2d.files.FileTree;
import sh.crit.e2d.files.Permissions;

/**
 * Creates files and directories for the user of the service alone, and takes them back unless they
 * are kept. One thread.
 */
final class NewFiles implements AutoCloseable {
  private final Optional<PosixFileAttributes> service;
  private final Deque<Path> created = new ArrayDeque<>();

  /**
   * Creates nothing yet.
   *
   * @param examples the first of them that exists has the owner that root gives new files to
   */
  NewFiles(List<Path> examples) throws IOException {
    Optional<Path> example = examples.stream().filter(Files::isDirectory).findFirst();
    boolean root = System.getProperty("user.name").equals("root");
    service =
        root && example.isPresent()
            ? Optional.of(Files.readAttributes(example.get(), PosixFileAttributes.class))
            : Optional.empty();
  }

  /** The user who gets the files. */
  String owner() {
    return service.map(of -> of.owner().getName()).orElse(System.getProperty("user.name"));
  }

  /** Creates a directory with its parents, as far as they are missing. */
  void directory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      directory(directory.getParent());
      created.push(Files.createDirectory(directory, Permissions.OWNER_DIRECTORY));
      handOver(directory);
      DurableFile.sync(directory.getParent());
    }
  }

  /** Creates a file that appears whole. It replaces another one only if told so, and for good. */
  void file(Path file, byte[] content, boolean replace) throws IOException {
    directory(file.getParent());
    Path part = file.resolveSibling("." + file.getFileName() + ".part");
    Files.deleteIfExists(part);
    created.push(part);
    DurableFile.create(part, content);
    handOver(part);
    if (replace) {
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } else {
      created.push(Files.move(part, file));
    }
    DurableFile.sync(file.getParent());
  }

  /** Gives its name to a directory from {@link #directory} that somebody else has filled. */
  void complete(Path part, Path name) throws IOException {
    try (Stream<Path> all = Files.walk(part)) {
      for (Path each : all.toList()) {
        handOver(each);
      }
    }
    FileTree.sync(part);
    created.push(Files.move(part, name));
    DurableFile.sync(name.getParent());
  }

  private void handOver(Path path) throws IOException {
    if (service.isPresent()) {
      PosixFileAttributeView view =
          Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
      view.setOwner(service.get().owner());
      view.setGroup(service.get().group());
    }
  }

  /** All that was created so far stays. */
  void keep() {
    created.clear();
  }

  @Override
  public void close() throws IOException {
    while (!created.isEmpty()) {
      FileTree.delete(created.pop());
    }
  }
}
