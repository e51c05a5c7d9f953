package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.internal.crypto.UnusableObjectException;

/** Converts exceptions of streams to errors that an operator can understand. */
public final class Failures {
  private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

  private static final Pattern FULL =
      Pattern.compile(
          "no space left|quota ?exceeded|storage ?full|HTTP 507", Pattern.CASE_INSENSITIVE);

  private Failures() {}

  /** Converts an exception of the streams that read or write an object. */
  public static E2dException of(String operation, String object, IOException e) {
    if (e instanceof UnusableObjectException unusable) {
      return unusable.error();
    }
    return isInterruption(e)
        ? new E2dException(ErrorCode.CANCELLED, operation, object, object + ": was interrupted", e)
        : new E2dException(ErrorCode.FAILED, operation, object, object + ": " + firstLine(e), e);
  }

  /** Returns an error whose message is the URL, a colon and the problem. */
  public static E2dException about(ErrorCode code, String operation, String url, String problem) {
    return new E2dException(code, operation, url, url + ": " + problem);
  }

  /** Returns an error about a local file. The message begins with the file's path. */
  public static E2dException ofFile(String operation, Path file, String problem, IOException e) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE, operation, file.toString(), file + " " + problem, e);
  }

  /** Restores the thread's interrupt status, and returns the error for the cancelled operation. */
  public static E2dException interrupted(
      String operation, String subject, String message, InterruptedException e) {
    Thread.currentThread().interrupt();
    return new E2dException(ErrorCode.CANCELLED, operation, subject, message, e);
  }

  public static E2dException reworded(E2dException e, String message) {
    return new E2dException(e.code(), e.operation(), e.subject(), message, e);
  }

  private static boolean isInterruption(IOException e) {
    return e instanceof InterruptedIOException || e instanceof ClosedByInterruptException;
  }

  /**
   * Converts an exception to a failure of the backup store, unless it is an interruption or already
   * has an error code.
   *
   * @param what the text that follows the object's name, for example {@code cannot be read}
   */
  public static E2dException ofStore(String operation, String object, String what, IOException e) {
    return of(operation, object, ofStore(e, object + ": " + what, object));
  }

  /**
   * Wraps an exception of a store's stream as a failure of the store. An {@link
   * UnusableObjectException} from the store itself is returned unchanged.
   */
  static IOException ofStore(IOException e, String what, String object) {
    if (e instanceof UnusableObjectException || isInterruption(e)) {
      return e;
    }
    return new UnusableObjectException(
        new E2dException(
            ErrorCode.STORAGE_UNUSABLE, "snapshot.store", object, what + ": " + firstLine(e), e));
  }

  /** Rethrows the failure, unless it has one of the codes that the caller handles. */
  public static void rethrowUnless(E2dException e, ErrorCode... handled) throws E2dException {
    if (!List.of(handled).contains(e.code())) {
      throw e;
    }
  }

  /** Whether the failure was caused by an object's content, and not by the store. */
  public static boolean isDamage(E2dException e) {
    return e.code() == ErrorCode.SNAPSHOT_DAMAGED || e.code() == ErrorCode.SNAPSHOT_UNSUPPORTED;
  }

  /** Whether the encryption key is wrong or missing. */
  public static boolean isAboutKey(E2dException e) {
    return e.code() == ErrorCode.WRONG_KEY || e.code() == ErrorCode.BAD_CONFIGURATION;
  }

  /**
   * Whether the error means that the backup store is full, which disks and stores report only in
   * the message text. A full local disk on which a snapshot is spooled does not match, because it
   * is reported as UNREACHABLE.
   */
  public static boolean isStoreFull(E2dException e) {
    return e.code() == ErrorCode.STORAGE_UNUSABLE
        && Stream.iterate((Throwable) e, Objects::nonNull, Throwable::getCause)
            .anyMatch(t -> FULL.matcher(String.valueOf(t.getMessage())).find());
  }

  /** Whether a write was refused because it would use the disk space reserved for etcd. */
  public static boolean isReserved(E2dException e) {
    return Stream.iterate((Throwable) e, Objects::nonNull, Throwable::getCause)
        .anyMatch(DiskReserve.ReservedException.class::isInstance);
  }

  /** Work that may fail, such as reading a stored object. */
  public interface Attempt<T> {
    T run() throws E2dException;
  }

  /**
   * Runs a read, and retries it once if it finds damage. The bytes may have been altered in
   * transit, which must not cause an intact backup to be rejected.
   */
  public static <T> T rereadIfDamaged(Attempt<T> reading) throws E2dException {
    try {
      return reading.run();
    } catch (E2dException e) {
      if (!isDamage(e)) {
        throw e;
      }
      LOG.warn("reading it again: {}", e.getMessage());
      return reading.run();
    }
  }

  /** Returns the first line of the exception's message. */
  public static String firstLine(IOException e) {
    String message = e.getMessage();
    return message == null || message.isBlank()
        ? e.getClass().getSimpleName()
        : message.lines().findFirst().orElseThrow();
  }

  /**
   * Whether etcd has failed, and not the store. Both use the same error codes, but the operation in
   * an etcd error begins with "etcd.".
   */
  public static boolean isOfEtcd(E2dException e) {
    return e.operation().startsWith("etcd.");
  }
}
