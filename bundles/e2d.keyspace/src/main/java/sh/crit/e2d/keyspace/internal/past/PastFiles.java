package sh.crit.e2d.keyspace.internal.past;

import java.nio.file.Path;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.TypedTime;

/** Reads a snapshot file as a key history without a backup store. Internal to this OSGi bundle. */
public interface PastFiles {

  /** Unpacks and checks a snapshot file, and opens it for reading. */
  Past.Reading open(Path file, Consumer<String> progress) throws E2dException;

  /**
   * Rejects input that is not a revision, because a snapshot file has no timestamps. Empty input is
   * allowed, and means the file's last revision.
   */
  static void requireRevision(String typed) throws E2dException {
    if (!typed.isEmpty() && !TypedTime.isRevision(typed)) {
      throw new E2dException(
          ErrorCode.BAD_USAGE,
          "past.time",
          typed,
          "a file has no timestamps; specify a revision instead of \"" + typed + "\"");
    }
  }
}
