package sh.crit.e2d.commands;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Permissions;

/**
 * The file that the {@code report} command writes. Only its owner can read it, and it never
 * replaces an existing file.
 */
public record ReportFile(Path path) {
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'e2d-report-'yyyyMMdd'T'HHmmss'Z.zip'").withZone(ZoneOffset.UTC);

  /**
   * Checks that the file can be created. Called before any node is contacted.
   *
   * @param place the absolute path of the file, or of a directory for it
   */
  public static ReportFile at(Path place, Instant now) throws E2dException {
    Path path = (Files.isDirectory(place) ? place.resolve(NAME.format(now)) : place).normalize();
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      throw failure(path, "it exists already; specify another file", null);
    }
    if (!Files.isDirectory(path.getParent()) || !Files.isWritable(path.getParent())) {
      throw failure(
          path, path.getParent() + " is not a directory that this user can write to", null);
    }
    return new ReportFile(path);
  }

  /** Creates the file, and removes it again if it cannot be filled. */
  public void write(byte[] content) throws E2dException {
    try {
      OutputStream out =
          Channels.newOutputStream(
              Files.newByteChannel(
                  path,
                  Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                  Permissions.OWNER_FILE));
      try (out) {
        out.write(content);
      } catch (IOException e) {
        Files.delete(path);
        throw e;
      }
    } catch (FileAlreadyExistsException e) {
      throw failure(path, "it exists already; specify another file", e);
    } catch (IOException e) {
      throw failure(path, e.getMessage(), e);
    }
  }

  private static E2dException failure(Path path, String why, IOException cause) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        "report",
        path.toString(),
        "cannot write " + path + ": " + why,
        cause);
  }
}
