package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Explains why an e2d process exited before it served. */
final class ExitExplanation {
  private static final String PREFIX = "e2d: ";
  private static final int SUCCESS = 0;

  /** An exit code above this value is this value plus the signal that terminated the process. */
  private static final int SIGNAL = 128;

  private ExitExplanation() {}

  /** Reads the process's output from a file, and removes the "e2d: " prefix from each line. */
  static List<String> of(Path file) throws IOException {
    if (!Files.exists(file)) {
      return List.of();
    }
    return Files.readAllLines(file, StandardCharsets.UTF_8).stream()
        .map(line -> line.startsWith(PREFIX) ? line.substring(PREFIX.length()) : line)
        .toList();
  }

  /**
   * Returns a one-line explanation if the exit code means that a signal stopped e2d; otherwise "".
   */
  static String ofSignal(int exitCode) {
    return switch (exitCode) {
      case SUCCESS, SIGNAL + 15 -> "e2d was stopped during startup (SIGTERM)";
      case SIGNAL + 2 -> "e2d was stopped during startup (SIGINT)";
      case SIGNAL + 9 ->
          "e2d was killed during startup (SIGKILL); unless an operator did that, the"
              + " machine was probably out of memory";
      default -> "";
    };
  }
}
