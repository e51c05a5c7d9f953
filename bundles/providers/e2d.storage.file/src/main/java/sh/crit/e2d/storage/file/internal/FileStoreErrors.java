package sh.crit.e2d.storage.file.internal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;

/** Translates errors of the file system into messages with the URL and a remedy. */
final class FileStoreErrors {
  private FileStoreErrors() {}

  static E2dException of(Path file, IOException e) {
    if (e instanceof NoSuchFileException) {
      return new E2dException(
          ErrorCode.NOT_FOUND,
          "storage.file",
          file.toString(),
          file.toUri() + ": there is no such file",
          e);
    }
    String why =
        e instanceof AccessDeniedException denied
            ? denial(denied.getFile() == null ? file : Path.of(denied.getFile()))
            : FileErrors.reason(e);
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE, "storage.file", file.toString(), file.toUri() + ": " + why, e);
  }

  /** Describes the owner and mode of the file or directory that denies access, and the remedy. */
  static String denial(Path path) {
    return "permission denied%s; the user that runs e2d must be able to read here, and to write unless the store is only restored from. If the nodes' user IDs differ, put their users into one group, run chgrp -R GROUP, chmod -R g+rwX and chmod g+s on the store's directory, and run e2d detach"
        .formatted(ownership(obstacle(path)));
  }

  private static Path obstacle(Path path) {
    for (Path each = path; each != null; each = each.getParent()) {
      boolean usable = Files.isReadable(each) && Files.isWritable(each);
      if (Files.isDirectory(each) || (Files.exists(each) && !usable)) {
        return each;
      }
    }
    return path;
  }

  private static String ownership(Path path) {
    try {
      Map<String, Object> found = Files.readAttributes(path, "unix:uid,gid,mode");
      return ": %s has owner %s, group %s and mode %04o, and e2d runs as user %s"
          .formatted(
              path,
              found.get("uid"),
              found.get("gid"),
              (Integer) found.get("mode") & 07777,
              Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
    } catch (IOException e) {
      return "";
    }
  }
}
