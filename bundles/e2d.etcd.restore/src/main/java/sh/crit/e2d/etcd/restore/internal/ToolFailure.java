package sh.crit.e2d.etcd.restore.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * Explains a failed run of etcd's restore tool. A backup counts as damaged only if the output says
 * so, because e2d stops using a damaged backup.
 */
final class ToolFailure {
  private static final List<String> OF_STORAGE =
      List.of(
          "no space left on device",
          "disk quota exceeded",
          "read-only file system",
          "permission denied",
          "operation not permitted",
          "input/output error",
          "too many open files",
          "file too large");

  /**
   * Output that indicates a damaged backup. The tool itself reports the first few messages; the
   * others come from a crash while it reads the data.
   */
  private static final List<String> OF_DAMAGE =
      List.of(
          "expected sha256",
          "snapshot missing hash",
          "seek ",
          "unexpected eof",
          "invalid database",
          "checksum error",
          "version mismatch",
          "file size too small",
          "panic:",
          "fatal error:",
          "unexpected fault address");

  /** Reasons for a crash that are not the backup's fault. */
  private static final List<String> OF_MEMORY = List.of("out of memory", "cannot allocate memory");

  private static final int MAX = 400;

  private ToolFailure() {}

  /**
   * Returns the failure to report.
   *
   * @param full a message if the disk is full, because the tool's output may not say so
   */
  static E2dException of(ToolRun run, Path database, Path into, Optional<String> full) {
    String words = words(run.output());
    String said = words.isEmpty() ? "exit code " + run.exitCode() + " and no output" : words;
    String output = run.output().toLowerCase(Locale.ROOT);
    if (full.isPresent() || names(output, OF_STORAGE)) {
      return failure(
          ErrorCode.STORAGE_UNUSABLE,
          into,
          into + " cannot be created: " + full.map(text -> text + "; ").orElse("") + said);
    }
    if (run.killed()) {
      return failure(
          ErrorCode.FAILED,
          into,
          into
              + " was not created: etcd's tool was killed by signal "
              + (run.exitCode() - 128)
              + "; the backup may be fine");
    }
    if (names(output, OF_DAMAGE) && !names(output, OF_MEMORY)) {
      return failure(
          ErrorCode.SNAPSHOT_DAMAGED,
          database,
          database + " is not an intact etcd database: " + said);
    }
    return failure(
        ErrorCode.FAILED, into, into + " was not created, because etcd's tool failed: " + said);
  }

  private static E2dException failure(ErrorCode code, Path subject, String message) {
    return new E2dException(code, "etcd.restore", subject.toString(), message);
  }

  private static boolean names(String output, List<String> words) {
    return words.stream().anyMatch(output::contains);
  }

  /**
   * Returns one line of the tool's output: its error message, or else the first line of a crash, or
   * else the last line.
   */
  private static String words(String output) {
    List<String> lines = output.lines().map(String::strip).filter(l -> !l.isEmpty()).toList();
    Optional<String> error = lines.stream().filter(l -> l.startsWith("Error:")).findFirst();
    Optional<String> crash =
        lines.stream()
            .filter(l -> l.startsWith("panic:") || l.startsWith("fatal error:"))
            .findFirst();
    String line =
        error
            .map(l -> l.substring("Error:".length()).strip())
            .or(() -> crash)
            .orElse(lines.isEmpty() ? "" : lines.get(lines.size() - 1));
    String plain = line.replaceAll("[^\\x20-\\x7e]", "?");
    return plain.length() > MAX ? plain.substring(0, MAX) + "…" : plain;
  }
}
