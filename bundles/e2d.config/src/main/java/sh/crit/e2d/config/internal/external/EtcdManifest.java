package sh.crit.e2d.config.internal.external;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads etcd's settings from the manifest of a static pod on the host network. The pod runs either
 * etcd or a Kubernetes API server.
 */
final class EtcdManifest {
  private static final String SERVERS = "etcd-servers";
  private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");

  private EtcdManifest() {}

  static ExternalEtcd read(ExternalFiles files, Path file, Object spec) {
    for (Object container : items(spec, "containers")) {
      Map<Path, Path> mounts = mounts(spec, container);
      Path directory = Path.of("/", Objects.toString(field(container, "workingDir"), ""));
      Map<String, String> flags = configured(files, flags(container), directory, mounts);
      if (flags.containsKey(ExternalEtcd.LISTEN) || flags.containsKey(ExternalEtcd.ADVERTISE)) {
        Stream<String> urls = ExternalEtcd.urls(flags, ExternalEtcd.LISTEN, ExternalEtcd.ADVERTISE);
        return new ExternalEtcd(
            file, urls.limit(1).toList(), EtcdServiceFlags.resolved(flags, directory), mounts);
      } else if (flags.containsKey(SERVERS)) {
        Map<String, String> tls =
            Map.of(
                "trusted-ca-file", flags.getOrDefault("etcd-cafile", ""),
                "cert-file", flags.getOrDefault("etcd-certfile", ""),
                "key-file", flags.getOrDefault("etcd-keyfile", ""));
        return new ExternalEtcd(file, ExternalEtcd.urls(flags, SERVERS).toList(), tls, mounts);
      }
    }
    throw new IllegalArgumentException(
        file
            + " has no container with etcd's flag --listen-client-urls; set companion.endpoints instead");
  }

  /**
   * Returns the container's etcd flags. Like the kubelet, replaces {@code $(NAME)} in the command
   * with the container's variables.
   */
  private static Map<String, String> flags(Object container) {
    Map<String, String> environment = new HashMap<>();
    for (Object variable : items(container, "env")) {
      if (field(variable, "name") instanceof String name && field(variable, "value") != null) {
        environment.put(name, expand(field(variable, "value"), environment));
      }
    }
    return EtcdServiceFlags.given(
        environment,
        Stream.concat(items(container, "command").stream(), items(container, "args").stream())
            .map(word -> expand(word, environment))
            .toList());
  }

  private static String expand(Object text, Map<String, String> environment) {
    return VARIABLE
        .matcher(String.valueOf(text))
        .replaceAll(found ->
            Matcher.quoteReplacement(environment.getOrDefault(found.group(1), found.group())));
  }

  /**
   * Returns the settings in etcd's configuration file, if it has one, because etcd then ignores its
   * flags. If the file is not found, returns the flags, because the pod of e2d's Helm chart may not
   * have the file mounted.
   */
  private static Map<String, String> configured(
      ExternalFiles files, Map<String, String> flags, Path directory, Map<Path, Path> mounts) {
    return Optional.ofNullable(flags.get(ExternalEtcd.CONFIG_FILE))
        .flatMap(path -> ExternalEtcd.onHost(mounts, directory.resolve(path)))
        .flatMap(file -> files.read(file).map(text -> EtcdServiceFlags.configured(file, text)))
        .orElse(flags);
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
}
