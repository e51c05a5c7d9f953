package sh.crit.e2d.common.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The directories that are searched for commands.
 *
 * @param directories the directories, in search order
 */
public record SearchPath(List<Path> directories) {
  public SearchPath {
    directories = List.copyOf(directories);
  }

  /**
   * Parses the value of PATH. Relative entries are ignored, so that e2d's working directory does
   * not affect which binary is executed.
   *
   * @param path the value of PATH, or null if it is not set
   */
  public static SearchPath parse(String path) {
    return new SearchPath(
        Arrays.stream((path == null ? "" : path).split(File.pathSeparator, -1))
            .filter(entry -> entry.startsWith("/"))
            .map(Path::of)
            .toList());
  }

  /** Returns the first executable file of that name. */
  public Optional<Path> find(String command) {
    return directories.stream()
        .map(directory -> directory.resolve(command))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }
}
