package sh.crit.e2d.common.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Map;

/**
 * Describes the failure of a file operation in one line. This is needed because the message of some
 * exceptions is only the file's name.
 */
public final class FileErrors {

  /**
   * The system's error messages that Java omits because it has an exception class for the error.
   */
  private static final Map<Class<?>, String> REASONS =
      Map.of(
          NoSuchFileException.class, "No such file or directory",
          AccessDeniedException.class, "Permission denied",
          FileAlreadyExistsException.class, "A file of that name already exists",
          NotDirectoryException.class, "Not a directory",
          DirectoryNotEmptyException.class, "Directory not empty");

  private FileErrors() {}

  /** Returns the system's reason, or the exception's class if there is none. */
  public static String reason(IOException e) {
    String message = e instanceof FileSystemException named ? named.getReason() : e.getMessage();
    String text =
        message == null || message.isBlank()
            ? REASONS.getOrDefault(e.getClass(), e.getClass().getSimpleName())
            : message;
    return text.lines().findFirst().orElse(text);
  }

  /** Returns the file and the reason. */
  public static String fileAndReason(IOException e) {
    return switch (e) {
      case NoSuchFileException missing ->
          missing.getFile() + " cannot be created there, or was deleted";
      case AccessDeniedException denied -> denied.getFile() + ": permission denied";
      case FileSystemException other when other.getReason() == null ->
          other.getMessage() + " (" + reason(other) + ")";
      default -> String.valueOf(e.getMessage());
    };
  }
}
