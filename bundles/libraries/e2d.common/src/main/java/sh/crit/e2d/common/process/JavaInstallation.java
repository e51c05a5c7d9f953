package sh.crit.e2d.common.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects that an update has removed or replaced the Java installation that runs this process. The
 * JVM reads some of its files only on first use. If they are gone, it throws an error that does not
 * explain why.
 */
public final class JavaInstallation {
  private JavaInstallation() {}

  /** Returns the cause and the remedy in one line; empty if the Java installation is unchanged. */
  public static Optional<String> warning() {
    Path home = Path.of(System.getProperty("java.home"));
    return isReplaced(home)
        ? Optional.of(
            "the Java in %s was removed or replaced while e2d ran; restart only e2d with e2d detach (without systemd, then e2d start), and etcd keeps serving"
                .formatted(home))
        : Optional.empty();
  }

  /**
   * Describes an unexpected failure. Returns the warning about a replaced Java installation if that
   * can be the cause, and otherwise the failure's own text.
   */
  public static String describe(Throwable failure) {
    return explain(failure).orElseGet(failure::toString);
  }

  /** Returns the warning if a replaced Java explains the failure. */
  public static Optional<String> explain(Throwable failure) {
    boolean loading =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .limit(20)
            .anyMatch(cause -> cause instanceof Error && !(cause instanceof OutOfMemoryError));
    return loading ? warning() : Optional.empty();
  }

  /**
   * Whether /proc/self/exe differs from the installed java binary. The link's target changes when
   * the running binary is renamed or deleted.
   */
  private static boolean isReplaced(Path home) {
    try {
      Path running = Files.readSymbolicLink(Path.of("/proc/self/exe"));
      Path installed = home.resolve("bin/java");
      return running.getFileName().toString().startsWith("java")
          && (Files.notExists(installed) || !running.equals(installed.toRealPath()));
    } catch (IOException e) {
      return false;
    }
  }
}
