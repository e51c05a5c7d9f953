package sh.crit.e2d.launcher.internal;

import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;

/**
 * The environment of the process.
 *
 * @param layout the installation of the e2d that was called
 * @param directory the user's working directory. It is not the JVM's, because the start scripts
 *     change to e2d's own directory, where the shared class archive is valid
 * @param environment the environment variables
 * @param in standard input
 * @param out standard output
 * @param err standard error
 * @param keyboard whether standard input is a terminal
 * @param screen whether standard output is a terminal
 */
public record ProcessEnvironment(
    InstallLayout layout,
    Path directory,
    Map<String, String> environment,
    InputStream in,
    PrintStream out,
    PrintStream err,
    boolean keyboard,
    boolean screen) {

  /**
   * The streams that are terminals. The start scripts detect them, because Java cannot check
   * standard input and output separately.
   */
  private static final String TERMINALS = System.getProperty("e2d.terminals", "");

  /** The environment of this process. */
  public static ProcessEnvironment ofProcess() {
    return new ProcessEnvironment(
        InstallLayout.at(Path.of(System.getProperty("e2d.home", "."))),
        Path.of(System.getProperty("e2d.cwd", "")).toAbsolutePath(),
        System.getenv(),
        System.in,
        System.out,
        System.err,
        TERMINALS.contains("in"),
        TERMINALS.contains("out"));
  }

  /** Resolves a path relative to the user's working directory. */
  Path resolve(String written) {
    return directory.resolve(written).normalize();
  }
}
