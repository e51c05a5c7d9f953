package sh.crit.e2d.launcher.internal.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * The file {@code audit.log}, which is rotated to {@code audit.1.log} and so on. The node and the
 * commands that run without it may append at the same time.
 *
 * @param largest the size in bytes at which the file is rotated
 */
public record AuditFile(NodeFiles files, int largest) {
  private static final int LARGEST = 2 << 20;
  private static final int OLD_FILES = 4;

  public AuditFile(NodeFiles files) {
    this(files, LARGEST);
  }

  /** Formats an entry as one line of JSON. */
  public static String line(AuditEntry entry) {
    return ViewJson.tree(entry).toString();
  }

  /** Parses a line. Empty if it is not an entry, such as a line that a full disk has cut off. */
  public static Optional<AuditEntry> parse(String line) {
    try {
      return Optional.ofNullable(ViewJson.read(line, AuditEntry.class))
          .filter(entry -> !entry.id().isEmpty());
    } catch (RuntimeException e) {
      return Optional.empty();
    }
  }

  /**
   * Appends an entry, and syncs it. Creates no directory, because a missing one may be on a disk
   * that is not mounted.
   */
  public void append(AuditEntry entry) throws IOException {
    if (size(0) >= largest) {
      rotate();
    }
    byte[] last = tail(0, 1);
    String start = last.length == 0 || last[0] == '\n' ? "" : "\n";
    ByteBuffer bytes = ByteBuffer.wrap((start + line(entry) + "\n").getBytes(UTF_8));
    try (FileChannel file =
        FileChannel.open(
            files.auditLog(0), Set.of(CREATE, APPEND, NOFOLLOW_LINKS), Permissions.OWNER_FILE)) {
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
      file.force(false);
    }
  }

  private void rotate() throws IOException {
    Path lock = files.home().resolve("audit.lock");
    try (FileChannel file =
            FileChannel.open(lock, Set.of(CREATE, WRITE, NOFOLLOW_LINKS), Permissions.OWNER_FILE);
        var _ = file.lock()) {
      // Check the size again, because another process may have rotated the file meanwhile.
      for (int i = size(0) >= largest ? OLD_FILES : 0; i > 0; i--) {
        if (size(i - 1) > 0) {
          Files.move(files.auditLog(i - 1), files.auditLog(i), StandardCopyOption.ATOMIC_MOVE);
        }
      }
    }
  }

  /** Returns the last line of each of the latest commands and actions, the newest first. */
  public List<AuditEntry> newest(int limit) throws IOException {
    Map<String, AuditEntry> byId = new LinkedHashMap<>();
    for (int i = 0; i <= OLD_FILES && byId.size() < limit; i++) {
      new String(tail(i, 2 * LARGEST), UTF_8)
          .lines().toList().reversed().stream()
              .takeWhile(any -> byId.size() < limit)
              .forEach(line -> parse(line).ifPresent(entry -> byId.putIfAbsent(entry.id(), entry)));
    }
    return byId.values().stream()
        .sorted(Comparator.comparing(AuditEntry::time).reversed())
        .toList();
  }

  /** Reads the end of a file. */
  private byte[] tail(int number, int length) throws IOException {
    long size = size(number);
    if (size == 0) {
      return new byte[0];
    }
    try (FileChannel file = FileChannel.open(files.auditLog(number), READ, NOFOLLOW_LINKS)) {
      return Channels.newInputStream(file.position(Math.max(0, size - length))).readNBytes(length);
    }
  }

  /** Returns the size of a file; 0 if it is missing. Refuses a link, and a pipe, which blocks. */
  private long size(int number) throws IOException {
    Path path = files.auditLog(number);
    try {
      BasicFileAttributes file =
          Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
      if (!file.isRegularFile()) {
        throw new IOException(path + " is not a regular file; remove it");
      }
      return file.size();
    } catch (NoSuchFileException e) {
      return 0;
    }
  }
}
