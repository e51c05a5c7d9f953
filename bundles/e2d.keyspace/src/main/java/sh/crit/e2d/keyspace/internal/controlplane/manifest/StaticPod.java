package sh.crit.e2d.keyspace.internal.controlplane.manifest;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The main container in the manifest of a static pod. Every string is untrusted, because the
 * manifest may have been tampered with.
 *
 * @param name the pod's name
 * @param flags the flags in command-line order; a name may occur more than once
 * @param mounts the mounts of hostPath volumes
 * @param workingDir the working directory; empty if the manifest sets none
 */
public record StaticPod(
    String name,
    String image,
    List<Flag> flags,
    List<Mount> mounts,
    Map<String, String> environment,
    String workingDir) {
  /** A flag without its dashes. The value of a bare flag is {@code true}. */
  public record Flag(String name, String value) {}

  /** A mounted hostPath volume. The host path includes the mount's subPath. */
  public record Mount(
      String name, String hostPath, String mountPath, boolean readOnly, String pathType) {}

  /** Parses a manifest; empty if the file is not the manifest of a pod. */
  public static Optional<StaticPod> parse(byte[] manifest) {
    YamlValue pod = YamlValue.parse(manifest);
    String name = pod.get("metadata").get("name").text();
    YamlValue volumes = pod.get("spec").get("volumes");
    List<YamlValue> containers = pod.get("spec").get("containers").items();
    return containers.stream()
        .filter(container -> container.get("name").text().equals(name))
        .findFirst()
        .or(() -> containers.stream().findFirst())
        .map(c ->
            new StaticPod(
                name,
                c.get("image").text(),
                flagsOf(c),
                mountsOf(c, volumes),
                environmentOf(c),
                c.get("workingDir").text()));
  }

  /**
   * Returns the last value of the flag with this name (without dashes); empty if the flag is absent
   * or that value is empty.
   */
  public Optional<String> flag(String flag) {
    return values(flag).stream().reduce((first, last) -> last).filter(value -> !value.isEmpty());
  }

  /** Returns the value of an etcd flag, or else of the equivalent ETCD_ environment variable. */
  public Optional<String> etcdSetting(String flag) {
    String variable = "ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    return flag(flag)
        .or(() -> Optional.ofNullable(environment.get(variable)))
        .filter(value -> !value.isEmpty());
  }

  public List<String> values(String flag) {
    return flags.stream().filter(each -> each.name().equals(flag)).map(Flag::value).toList();
  }

  /** Returns the absolute path on the host of the file that a flag specifies. */
  public Optional<String> hostPath(String flag) {
    return flag(flag).flatMap(this::onHost);
  }

  /** Translates a container path to a host path; empty if no hostPath volume contains it. */
  public Optional<String> onHost(String containerPath) {
    String path =
        clean(containerPath.startsWith("/") ? containerPath : workingDir + "/" + containerPath);
    return mounts.stream()
        .filter(mount -> (path + "/").startsWith(mount.mountPath() + "/"))
        .max(Comparator.comparingInt(mount -> mount.mountPath().length()))
        .map(mount -> clean(mount.hostPath() + path.substring(mount.mountPath().length())));
  }

  /** Returns an absolute path without "." and ".." segments or extra slashes. Accepts any text. */
  public static String clean(String path) {
    Deque<String> names = new ArrayDeque<>();
    for (String part : path.split("/", -1)) {
      if (part.equals("..")) {
        names.pollLast();
      } else if (!part.isEmpty() && !part.equals(".")) {
        names.add(part);
      }
    }
    return "/" + String.join("/", names);
  }

  private static List<Flag> flagsOf(YamlValue container) {
    Deque<String> words = new ArrayDeque<>(container.get("command").texts());
    words.addAll(container.get("args").texts());
    List<Flag> flags = new ArrayList<>();
    while (!words.isEmpty()) {
      String word = words.remove();
      if (!word.startsWith("-")) {
        continue;
      }
      String[] parts = word.replaceFirst("^--?", "").split("=", 2);
      if (parts.length == 2) {
        flags.add(new Flag(parts[0], parts[1]));
      } else {
        boolean bare = words.isEmpty() || words.element().startsWith("-");
        flags.add(new Flag(parts[0], bare ? "true" : words.remove()));
      }
    }
    return List.copyOf(flags);
  }

  private static Map<String, String> environmentOf(YamlValue container) {
    Map<String, String> variables = new HashMap<>();
    container
        .get("env")
        .items()
        .forEach(each -> variables.put(each.get("name").text(), each.get("value").text()));
    return Map.copyOf(variables);
  }

  private static List<Mount> mountsOf(YamlValue container, YamlValue volumes) {
    Map<String, YamlValue> hostPaths = new HashMap<>();
    volumes.items().forEach(each -> hostPaths.put(each.get("name").text(), each.get("hostPath")));
    List<Mount> mounts = new ArrayList<>();
    for (YamlValue mount : container.get("volumeMounts").items()) {
      YamlValue host = hostPaths.get(mount.get("name").text());
      if (host != null && host.isPresent()) {
        mounts.add(
            new Mount(
                mount.get("name").text(),
                clean(host.get("path").text() + "/" + mount.get("subPath").text()),
                clean(mount.get("mountPath").text()),
                Boolean.parseBoolean(mount.get("readOnly").text()),
                host.get("type").text()));
      }
    }
    return List.copyOf(mounts);
  }
}
