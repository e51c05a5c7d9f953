package sh.crit.e2d.config.internal.external;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads the manifest of a static pod on the machine's network: etcd, or an API server. */
final class EtcdManifest {
  private static final String SERVERS = "etcd-servers";

  private EtcdManifest() {}

  static ExternalEtcd read(Path file, Object spec) {
    for (Object container : items(spec, "containers")) {
      Map<String, String> flags = flags(container);
      if (flags.containsKey(ExternalEtcd.LISTEN) || flags.containsKey(ExternalEtcd.ADVERTISE)) {
        Stream<String> urls = ExternalEtcd.urls(flags, ExternalEtcd.LISTEN, ExternalEtcd.ADVERTISE);
        return new ExternalEtcd(file, urls.limit(1).toList(), flags, mounts(spec, container));
      } else if (flags.containsKey(SERVERS)) {
        Map<String, String> tls =
            Map.of(
                "trusted-ca-file", flags.getOrDefault("etcd-cafile", ""),
                "cert-file", flags.getOrDefault("etcd-certfile", ""),
                "key-file", flags.getOrDefault("etcd-keyfile", ""));
        return new ExternalEtcd(
            file, ExternalEtcd.urls(flags, SERVERS).toList(), tls, mounts(spec, container));
      }
    }
    throw new IllegalArgumentException(
        file
            + " has no container with etcd's flag --listen-client-urls; set companion.endpoints instead");
  }

  private static Map<String, String> flags(Object container) {
    return ExternalEtcd.parseFlags(
        Stream.concat(items(container, "command").stream(), items(container, "args").stream())
            .map(String::valueOf)
            .toList());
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
