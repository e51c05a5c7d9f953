package sh.crit.e2d.launcher.internal.framework;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.common.files.FileErrors;

/**
 * The directories and files of an e2d installation.
 *
 * @param home the absolute installation directory
 * @param plugins the directory of the bundles that users have added
 */
public record InstallLayout(Path home, Path plugins) {
  public InstallLayout {
    home = home.toAbsolutePath().normalize();
    plugins = plugins.toAbsolutePath().normalize();
  }

  public static InstallLayout at(Path home) {
    return new InstallLayout(home, home.resolve("plugins"));
  }

  /** The feature file of a mode. */
  public Path feature(Mode mode) {
    return features().resolve("modes").resolve(mode.name().toLowerCase(Locale.ROOT) + ".json");
  }

  /**
   * The directory of the OSGi feature files that all modes share, including those that users have
   * added.
   */
  public Path features() {
    return home.resolve("features");
  }

  /** The jar of a bundle of e2d or of the framework. */
  public Path bundle(String artifact, String version) {
    return home.resolve("bundles").resolve(artifact + "-" + version + ".jar");
  }

  /** The index of the plugins that come with e2d; may be absent. */
  public Path availablePlugins() {
    return home.resolve("lib").resolve("available-plugins");
  }

  /** Returns the CLI commands: e2d's own, and those that plugins declare. */
  public CommandCatalog commands() throws E2dException {
    try {
      List<Declaration> all = CommandCatalog.shipped(home);
      all.addAll(BundleOffers.commands(this));
      return CommandCatalog.ofCommandLine(all);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "launcher.commands",
          home.toString(),
          FileErrors.fileAndReason(e) + "; install e2d again",
          e);
    }
  }

  /**
   * Lists the matching files, sorted so that bundles are installed in the same order everywhere.
   * Empty if the directory does not exist.
   */
  public static List<Path> list(Path directory, String glob) throws IOException {
    List<Path> all = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
        files.forEach(all::add);
      } catch (DirectoryIteratorException e) {
        throw e.getCause();
      }
    }
    Collections.sort(all);
    return all;
  }

  /** A user's own logging configuration; may be absent. */
  public Path loggingSetup() {
    return home.resolve("config").resolve("logback.xml");
  }

  /** The executable that users run. */
  public Path program() {
    return home.resolve("bin").resolve("e2d");
  }

  /** The directory where the installation keeps state between commands. It may be read-only. */
  public Path run() {
    return home.resolve("run");
  }
}
