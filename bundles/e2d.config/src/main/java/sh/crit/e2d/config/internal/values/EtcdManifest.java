package sh.crit.e2d.config.internal.values;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.SavedText;
import sh.crit.e2d.config.internal.yaml.YamlReader;

/**
 * The manifest of a static pod that runs etcd on the machine's network.
 *
 * @param flags etcd's flags, without their dashes
 * @param mounts the paths on the machine, by those in the container
 */
record EtcdManifest(Map<String, String> flags, Map<Path, Path> mounts) {

  private static final String LISTEN = "listen-client-urls";
  private static final String ADVERTISE = "advertise-client-urls";

  /**
   * Reads a file.
   *
   * @throws IllegalArgumentException with the problem, to follow the name of the file
   */
  static EtcdManifest read(Path file) {
    Object spec = field(parse(file), "spec");
    for (Object container : items(spec, "containers")) {
      Map<String, String> flags = flags(container);
      if (flags.containsKey(LISTEN) || flags.containsKey(ADVERTISE)) {
        return new EtcdManifest(flags, mounts(spec, container));
      }
    }
    throw new IllegalArgumentException(
        "has no container with etcd's flag --" + LISTEN + "; set companion.endpoints instead");
  }

  private static Object parse(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = SavedText.decode(in.readNBytes(YamlReader.MAX));
      return new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
    } catch (AccessDeniedException e) {
      throw new IllegalArgumentException(
          "cannot be read by this user; run the command as root, and the node as the service e2d-companion",
          e);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot be read: " + FileErrors.reason(e), e);
    } catch (YAMLException e) {
      throw new IllegalArgumentException("is not readable as YAML", e);
    }
  }

  /** A flag's value follows an equals sign, or is the next word. */
  private static Map<String, String> flags(Object container) {
    List<String> words =
        Stream.concat(items(container, "command").stream(), items(container, "args").stream())
            .map(String::valueOf)
            .toList();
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

  private static Map<Path, Path> mounts(Object spec, Object container) {
    Map<Path, Path> mounts = new HashMap<>();
    for (Object mount : items(container, "volumeMounts")) {
      for (Object volume : items(spec, "volumes")) {
        if (Objects.equals(field(volume, "name"), field(mount, "name"))
            && field(field(volume, "hostPath"), "path") instanceof String outside
            && field(mount, "mountPath") instanceof String inside) {
          String below = Objects.toString(field(mount, "subPath"), "");
          mounts.put(Path.of(inside), Path.of(outside, below));
        }
      }
    }
    return mounts;
  }

  private static Object field(Object mapping, String name) {
    return mapping instanceof Map<?, ?> fields ? fields.get(name) : null;
  }

  private static List<?> items(Object mapping, String name) {
    return field(mapping, name) instanceof List<?> list ? list : List.of();
  }

  Optional<String> flag(String name) {
    return Optional.ofNullable(flags.get(name)).filter(value -> !value.isEmpty());
  }

  /** The URL at which this machine reaches the member. */
  String endpoint() {
    String first = flag(LISTEN).or(() -> flag(ADVERTISE)).orElse("").split(",", 2)[0];
    return first.replace("//0.0.0.0:", "//127.0.0.1:").replace("//[::]:", "//[::1]:");
  }

  /** Where the file that a flag names is on the machine; empty if it is only in the container. */
  Optional<Path> hostPath(String flag) {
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
