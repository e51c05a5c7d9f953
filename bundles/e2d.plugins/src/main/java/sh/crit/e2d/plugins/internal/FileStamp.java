package sh.crit.e2d.plugins.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;

/**
 * The metadata that shows whether a plugin's file has changed.
 *
 * @param size the file's size in bytes
 * @param modified when the file was last written
 * @param key the file's identity in the file system, followed by its ctime
 * @param problem why the file cannot be a plugin; empty if there is no problem
 */
record FileStamp(long size, Instant modified, String key, String problem) {
  /** Reads the metadata of a file, and checks who may write to it and to its directory. */
  static FileStamp of(Path file) {
    try {
      Path plugins = file.getParent();
      Path home = plugins.resolveSibling("");
      String open = WritePermissions.objection(plugins, home);
      BasicFileAttributes all = Files.readAttributes(file, BasicFileAttributes.class);
      return new FileStamp(
          all.size(),
          all.lastModifiedTime().toInstant(),
          all.fileKey() + " " + changed(file),
          all.isRegularFile()
              ? refusal(open.isEmpty() ? WritePermissions.objection(file, home) : open)
              : "is not a regular file; put the jar itself here");
    } catch (IOException e) {
      return new FileStamp(0, Instant.EPOCH, "", "cannot be read: " + e);
    }
  }

  private static String refusal(String open) {
    return open.isEmpty() ? "" : "is not accepted: " + open;
  }

  /** The file's ctime, which cannot be set by hand; empty if the file system has none. */
  private static Object changed(Path file) throws IOException {
    boolean hasCtime = file.getFileSystem().supportedFileAttributeViews().contains("unix");
    return hasCtime ? Files.getAttribute(file, "unix:ctime") : "";
  }

  /** Whether the file was last modified more than this time ago. */
  boolean olderThan(Duration time, Instant now) {
    return modified.plus(time).isBefore(now);
  }
}
