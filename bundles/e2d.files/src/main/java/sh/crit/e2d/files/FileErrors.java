package sh.crit.e2d.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/**
 * Describes the failure of a file operation in one line. The message of some exceptions is only the
 * file's name.
 */
public final class FileErrors {

  private FileErrors() {}

  /** Returns the system's reason, or the exception's class if it gives none. */
  public static String reason(IOException e) {
    String message = e instanceof FileSystemException named ? named.getReason() : e.getMessage();
    String text = message == null || message.isBlank() ? e.getClass().getSimpleName() : message;
    return text.lines().findFirst().orElse(text);
  }

  /** Returns the file and the reason. */
  public static String fileAndReason(IOException e) {
    if (e instanceof NoSuchFileException missing) {
      return missing.getFile() + " cannot be created there, or was deleted";
    } else if (e instanceof AccessDeniedException denied) {
      return denied.getFile() + ": permission denied";
    } else if (e instanceof FileSystemException other && other.getReason() == null) {
      return other.getMessage() + " (" + other.getClass().getSimpleName() + ")";
    }
    return String.valueOf(e.getMessage());
  }
}
