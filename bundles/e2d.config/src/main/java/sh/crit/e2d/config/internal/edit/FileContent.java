package sh.crit.e2d.config.internal.edit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.SavedText;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.internal.SourceReader;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.yaml.YamlReader;

/** The content of a configuration file as it was read. The file can be replaced atomically. */
public final class FileContent {
  private static final String OWNERSHIP = "unix:uid,gid,mode";

  private final Path file;
  private final byte[] bytes;
  private final String text;

  private FileContent(Path file, byte[] bytes) throws IOException {
    this.file = file;
    this.bytes = bytes;
    this.text = SavedText.decode(bytes);
  }

  /**
   * Reads a file.
   *
   * @throws E2dException BAD_CONFIGURATION if it cannot be read
   */
  public static FileContent read(Path file) throws E2dException {
    try (InputStream in = Files.newInputStream(file)) {
      return new FileContent(file, in.readNBytes(YamlReader.MAX + 1));
    } catch (IOException e) {
      Problems problems = new Problems();
      new SourceReader(problems).read(new ConfigurationSource.File(file));
      String why =
          problems.errors().stream()
              .findFirst()
              .map(ConfigurationProblem::toString)
              .orElse(file + " cannot be read: " + FileErrors.reason(e));
      throw new E2dException(ErrorCode.BAD_CONFIGURATION, "config.read", file.toString(), why, e);
    }
  }

  public String text() {
    return text;
  }

  public String digest() {
    return Sha256.of(bytes);
  }

  /**
   * Replaces the content. Keeps the encoding, the owner, the permissions and any link to the file.
   *
   * @return false if the file has changed since it was read, and so was left alone
   * @throws IOException if this user cannot replace it, or cannot keep its owner
   */
  @SuppressWarnings("try") // The lock is only held, and never referenced.
  public boolean replace(String edited) throws IOException {
    Path real = file.toRealPath();
    if (!Files.isRegularFile(real)
        || !Files.getPosixFilePermissions(real).contains(PosixFilePermission.OWNER_WRITE)) {
      throw new FileSystemException(real.toString(), null, "Read-only file");
    }
    String prefix = "." + real.getFileName() + ".new-";
    Path next = real.resolveSibling(prefix + ProcessHandle.current().pid());
    try {
      removeLeftovers(real.getParent(), prefix);
      prepare(real, next, SavedText.encodeLike(bytes, edited));
      Object identity = identity(real);
      try (FileChannel old =
              FileChannel.open(
                  real,
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE,
                  LinkOption.NOFOLLOW_LINKS);
          FileLock others = old.lock()) {
        // Read through the locked channel, because opening the file a second time would release the
        // lock.
        byte[] now = Channels.newInputStream(old).readNBytes(bytes.length + 1);
        if (!Arrays.equals(now, bytes) || !identity.equals(identity(file))) {
          return false;
        }
        Files.move(next, real, StandardCopyOption.ATOMIC_MOVE);
      }
      DurableFile.sync(real.getParent());
      return true;
    } finally {
      if (Files.exists(next, LinkOption.NOFOLLOW_LINKS)) {
        Files.delete(next);
      }
    }
  }

  private static Object identity(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /**
   * Writes the new content to {@code next}. That file is created as a copy of the original, so that
   * it has the same access control list and security label.
   */
  private static void prepare(Path real, Path next, byte[] content) throws IOException {
    Files.copy(real, next, StandardCopyOption.COPY_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
    try (FileChannel channel =
        FileChannel.open(
            next,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING,
            LinkOption.NOFOLLOW_LINKS)) {
      Channels.newOutputStream(channel).write(content);
      channel.force(true);
    }
    if (!Files.readAttributes(real, OWNERSHIP).equals(Files.readAttributes(next, OWNERSHIP))) {
      throw new AccessDeniedException(real.toString(), null, "Its owner could not be kept");
    }
  }

  /**
   * Removes the temporary copies that killed commands left behind, because they may contain
   * secrets.
   */
  private static void removeLeftovers(Path directory, String prefix) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      for (Path each : all.toList()) {
        String name = each.getFileName().toString();
        if (name.matches(Pattern.quote(prefix) + "\\d{1,9}")
            && ProcessHandle.of(Long.parseLong(name.substring(prefix.length())))
                .filter(process -> !process.equals(ProcessHandle.current()))
                .isEmpty()) {
          Files.deleteIfExists(each);
        }
      }
    }
  }
}
