package sh.crit.e2d.keyspace.internal.past;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.keyspace.KeyUsage;
import sh.crit.e2d.internal.keyspace.UsageView;

/**
 * Answers queries about a snapshot file, compressed or not, or about the data of a stopped member.
 * It needs no running node, and never modifies the file. A file has revisions, but no timestamps.
 *
 * <p>May be called from any thread, and an interrupt cancels the call. A file that is damaged or is
 * not a snapshot causes SNAPSHOT_DAMAGED or SNAPSHOT_UNSUPPORTED.
 */
public interface KeyFiles {

  /** Like {@link KeyUsage#count}. */
  UsageView usage(Path file, String prefix, Consumer<String> progress) throws E2dException;

  /** Like {@link KeyHistory#history}. */
  ChangesView history(Path file, KeyHistory.Question question, Consumer<String> progress)
      throws E2dException;

  /**
   * Like {@link KeyHistory#diff}.
   *
   * @param later the file with the later state; empty if both states are in {@code file}
   */
  ChangesView diff(
      Path file, Optional<Path> later, KeyHistory.Question question, Consumer<String> progress)
      throws E2dException;
}
