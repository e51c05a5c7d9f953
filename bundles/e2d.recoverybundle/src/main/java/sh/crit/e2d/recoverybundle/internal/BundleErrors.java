package sh.crit.e2d.recoverybundle.internal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;

/** Creates the exceptions for errors in making or reading a recovery bundle. */
final class BundleErrors {
  private BundleErrors() {}

  static E2dException of(ErrorCode code, Object subject, String message) {
    return of(code, subject, message, null);
  }

  static E2dException of(ErrorCode code, Object subject, String message, Throwable cause) {
    return new E2dException(code, "recovery.bundle", subject.toString(), message, cause);
  }

  static E2dException notABundle(String source, String why) {
    return of(ErrorCode.SNAPSHOT_UNSUPPORTED, source, source + " is not a recovery bundle: " + why);
  }

  static E2dException unreadable(Object source, IOException e) {
    return of(ErrorCode.STORAGE_UNUSABLE, source, source + " cannot be read: " + reason(e), e);
  }

  static E2dException unwritable(Object target, IOException e) {
    return of(ErrorCode.STORAGE_UNUSABLE, target, target + " cannot be written: " + reason(e), e);
  }

  static String reason(IOException e) {
    if (e instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    return e instanceof AccessDeniedException
        ? "permission denied for the user " + System.getProperty("user.name")
        : FileErrors.reason(e);
  }
}
