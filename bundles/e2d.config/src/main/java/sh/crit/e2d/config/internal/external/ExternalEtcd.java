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
 * @param source the file that they were read from
 * @param endpoints the client URLs for this machine
 * @param flags etcd's flags, without their dashes
 * @param mounts the paths on the machine, by those that etcd sees
 */
public record ExternalEtcd(
    Path source, List<String> endpoints, Map<String, String> flags, Map<Path, Path> mounts) {
  static final String LISTEN = "listen-client-urls";
  static final String ADVERTISE = "advertise-client-urls";

  /** A flag's value follows an equals sign, or is the next word. */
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

  /** The URLs in these flags, without Unix sockets, and with loopback for a wildcard address. */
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

  /** Where the file that a flag names is on the machine; empty if that is unknown. */
  public Optional<Path> hostPath(String flag) {
    return flag(flag)
        .map(Path::of)
        .flatMap(
            file ->
                mounts.keySet().stream()
                    .filter(file::startsWith)
                    .max(Comparator.comparingInt(Path::getNameCount))
                    .map(inside -> mounts.get(inside).resolve(inside.relativize(file))));
  }
}
