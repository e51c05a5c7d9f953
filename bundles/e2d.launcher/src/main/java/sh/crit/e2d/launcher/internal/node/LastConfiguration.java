package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;

/**
 * Remembers the configuration file of the last start, so that the next command needs no {@code -c}.
 * The file's path is stored in e2d's own directory. If that is not writable, as when an ordinary
 * user runs a packaged e2d, the path is stored in the user's state directory.
 */
public final class LastConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(LastConfiguration.class);
  private static final String NAME = "last-configuration";

  private final List<Path> places;

  /**
   * Reads nothing yet.
   *
   * @param layout the installation of e2d
   * @param environment the process environment
   */
  public LastConfiguration(InstallLayout layout, Map<String, String> environment) {
    this.places = directories(layout, environment).stream().map(d -> d.resolve(NAME)).toList();
  }

  /** The directories where an installation keeps state between starts, in order of preference. */
  static List<Path> directories(InstallLayout layout, Map<String, String> environment) {
    String home = environment.getOrDefault("HOME", "/");
    String state = environment.getOrDefault("XDG_STATE_HOME", "");
    Path base = Path.of(state.isEmpty() ? home + "/.local/state" : state);
    // Two e2d installations on one machine must not use each other's configuration.
    String installation =
        UUID.nameUUIDFromBytes(
                layout.home().toString().getBytes(java.nio.charset.StandardCharsets.UTF_8))
            .toString();
    return List.of(layout.run(), base.resolve("e2d").resolve(installation));
  }

  /** The file that the last start used; empty if there was none. */
  public Optional<Path> recall() {
    return places.stream()
        .filter(Files::isReadable)
        .max(Comparator.comparing(LastConfiguration::writtenAt))
        .flatMap(LastConfiguration::content);
  }

  /**
   * Returns when an entry was written. The newest entry wins, so that an old one in a read-only
   * directory does not override a newer one elsewhere.
   */
  private static FileTime writtenAt(Path place) {
    try {
      return Files.getLastModifiedTime(place);
    } catch (IOException e) {
      LOG.debug("cannot access {}", place, e);
      return FileTime.fromMillis(0);
    }
  }

  private static Optional<Path> content(Path place) {
    try {
      String line = Files.readString(place).strip();
      return line.isEmpty() ? Optional.empty() : Optional.of(Path.of(line));
    } catch (IOException e) {
      LOG.debug("cannot read {}", place, e);
      return Optional.empty();
    }
  }

  /**
   * Stores the path of a configuration file. If that fails, the next command needs {@code -c}.
   *
   * @return whether the path was stored
   */
  public boolean remember(Path file) {
    for (Path place : places) {
      try {
        Files.createDirectories(place.getParent());
        Files.writeString(place, file + "\n");
        return true;
      } catch (IOException e) {
        LOG.debug("cannot write {}", place, e);
      }
    }
    return false;
  }
}
