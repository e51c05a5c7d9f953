package sh.crit.e2d.keyspace.internal.past;

import java.nio.file.Path;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.TypedTime;

/** Reads a snapshot file like a history that has no store. It is a service within this bundle. */
public interface PastFiles {

  /** Unpacks and checks a file, and begins to read it. */
  Past.Reading open(Path file, Consumer<String> progress) throws E2dException;

  /**
   * Rejects a time, because a file has no timestamps. An empty text means the file's last revision.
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
