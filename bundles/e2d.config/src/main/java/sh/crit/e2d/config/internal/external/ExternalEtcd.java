package sh.crit.e2d.config.internal.external;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings of an etcd that e2d does not run.
 *
 * @param source the file that the settings were read from
 * @param endpoints the client URLs at which this machine reaches etcd
 * @param flags etcd's flags, without their leading dashes
 * @param mounts the paths on the host, keyed by the paths that etcd sees
 */
public record ExternalEtcd(
    Path source, List<String> endpoints, Map<String, String> flags, Map<Path, Path> mounts) {
  static final String DATA_DIR = "data-dir";
  static final String WAL_DIR = "wal-dir";
  static final String CONFIG_FILE = "config-file";
  static final String LISTEN = "listen-client-urls";
  static final String ADVERTISE = "advertise-client-urls";

  /** Parses a command line. A flag's value follows an equals sign, or is the next word. */
  static Map<String, String> parseFlags(List<String> words) {
    Map<String, String> flags = new HashMap<>();
    for (int i = 0; i < words.size(); i++) {
      String[] parts = words.get(i).split("=", 2);
      String next = i + 1 < words.size() ? words.get(i + 1) : "";
      if (parts[0].startsWith("-")) {
        flags.put(parts[0].replaceFirst("^--?", ""), parts.length > 1 ? parts[1] : next);
      }
    }
    return flags;
  }

  /** Returns the URLs in these flags. Omits Unix sockets, and replaces wildcards with loopback. */
  static Stream<String> urls(Map<String, String> flags, String... names) {
    return Stream.of(names)
        .flatMap(name -> Stream.of(flags.getOrDefault(name, "").split(",", -1)))
        .map(String::strip)
        .filter(url -> !url.isEmpty() && !url.startsWith("unix"))
        .map(url -> url.replace("//0.0.0.0:", "//127.0.0.1:").replace("//[::]:", "//[::1]:"));
  }

  public Optional<String> flag(String name) {
    return Optional.ofNullable(flags.get(name)).filter(value -> !value.isEmpty());
  }

  /** The path of etcd's data directory on the host; empty if it is unknown. */
  public Optional<Path> dataDir() {
    return hostPath(DATA_DIR);
  }

  /** The path of etcd's WAL directory on the host; empty if it is unknown. */
  public Optional<Path> walDir() {
    return flag(WAL_DIR)
        .or(() -> flag(DATA_DIR).map(dir -> dir + "/member/wal"))
        .flatMap(path -> onHost(mounts, Path.of(path)));
  }

  /** Returns these settings with the data and WAL directories of {@code other}. */
  ExternalEtcd withDirectoriesOf(ExternalEtcd other) {
    Map<String, String> merged = new HashMap<>(flags);
    Stream.of(DATA_DIR, WAL_DIR).forEach(name -> merged.put(name, other.flag(name).orElse("")));
    return new ExternalEtcd(source, endpoints, merged, mounts);
  }

  /** Returns the host path of the file that a flag specifies; empty if it is unknown. */
  public Optional<Path> hostPath(String flag) {
    return flag(flag).flatMap(path -> onHost(mounts, Path.of(path)));
  }

  static Optional<Path> onHost(Map<Path, Path> mounts, Path path) {
    Path file = path.normalize();
    return mounts.keySet().stream()
        .filter(file::startsWith)
        .max(Comparator.comparingInt(Path::getNameCount))
        .map(inside -> mounts.get(inside).resolve(inside.relativize(file)));
  }
}
