package sh.crit.e2d.config.internal.external;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.EnvironmentFile;
import sh.crit.e2d.internal.cluster.MemberUrls;

/** Combines etcd's command line, environment and configuration file as etcd does. */
final class EtcdServiceFlags {
  private static final String PREFIX = "ETCD_";

  /**
   * The TLS sections of etcd's configuration file, each with the prefix of its equivalent flags.
   */
  private static final Map<String, String> SECTIONS =
      Map.of("client-transport-security", "", "peer-transport-security", "peer-");

  private EtcdServiceFlags() {}

  static ExternalEtcd ofUnit(ExternalFiles files, Path file, String text) {
    SystemdUnit unit = new SystemdUnit(files, file, text);
    Map<String, String> environment = unit.environment();
    List<String> command = unit.command(environment);
    environment.putAll(SystemdUnit.assignments(command.stream()));
    Path directory = unit.workingDirectory();
    Map<String, String> flags = flags(files, environment, command, directory);
    requireSettings(file, flags);
    return etcd(file, resolved(flags, directory));
  }

  /** Adds etcd's default data directory, and resolves paths against etcd's working directory. */
  static Map<String, String> resolved(Map<String, String> given, Path directory) {
    Map<String, String> flags = new HashMap<>(given);
    flags.putIfAbsent(ExternalEtcd.DATA_DIR, flags.getOrDefault("name", "default") + ".etcd");
    flags.replaceAll((name, value) ->
        name.matches(".*-(dir|file)") ? directory.resolve(value).toString() : value);
    return flags;
  }

  /**
   * Reads an environment file or etcd's YAML configuration file. The content decides which it is,
   * because both are commonly called etcd.conf.
   */
  static ExternalEtcd ofFile(ExternalFiles files, Path file, String text) {
    Map<String, String> environment = EnvironmentFile.parse(text);
    // Debian's unit passes this variable as etcd's arguments.
    List<String> command = SystemdUnit.words(environment.getOrDefault("DAEMON_ARGS", "")).toList();
    Map<String, String> flags = flags(files, environment, command, file.getParent());
    if (flags.isEmpty()) {
      flags = configured(ExternalFiles.yaml(text).orElse(Map.of()));
    }
    requireSettings(file, flags);
    return etcd(file, flags);
  }

  /**
   * Returns the effective settings. With a configuration file, etcd ignores all other flags and
   * variables.
   */
  private static Map<String, String> flags(
      ExternalFiles files, Map<String, String> environment, List<String> command, Path directory) {
    Map<String, String> flags = given(environment, command);
    if (!flags.containsKey(ExternalEtcd.CONFIG_FILE)) {
      return flags;
    }
    Path file = directory.resolve(flags.get(ExternalEtcd.CONFIG_FILE));
    return configured(file, files.require(file));
  }

  /** Returns the settings in the environment and on the command line. */
  static Map<String, String> given(Map<String, String> environment, List<String> command) {
    Map<String, String> flags = new HashMap<>();
    environment.forEach((name, value) -> {
      if (name.startsWith(PREFIX)) {
        put(
            flags,
            name.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-'),
            value);
      }
    });
    ExternalEtcd.parseFlags(command).forEach((name, value) -> put(flags, name, value));
    return flags;
  }

  /** Returns the settings in the text of a configuration file. */
  static Map<String, String> configured(Path file, String text) {
    return configured(
        ExternalFiles.yaml(text)
            .orElseThrow(() -> new IllegalArgumentException(file + " is not readable as YAML")));
  }

  private static Map<String, String> configured(Map<?, ?> document) {
    Map<String, String> flags = new HashMap<>();
    document.forEach((name, value) -> put(flags, String.valueOf(name), value));
    SECTIONS.forEach((section, prefix) -> {
      if (document.get(section) instanceof Map<?, ?> tls) {
        tls.forEach((name, value) -> put(flags, prefix + name, value));
      }
    });
    return flags;
  }

  private static void put(Map<String, String> flags, String name, Object value) {
    if (value instanceof Number number) {
      flags.put(name, Long.toString(number.longValue()));
    } else if (value instanceof String text && !text.isEmpty()) {
      flags.put(name, text);
    }
  }

  /**
   * Rejects a file without etcd settings. Otherwise an unrelated file would yield etcd's defaults,
   * and the companion could back up the wrong etcd.
   */
  private static void requireSettings(Path file, Map<String, String> flags) {
    if (Stream.of(ExternalEtcd.DATA_DIR, ExternalEtcd.LISTEN, ExternalEtcd.ADVERTISE)
        .noneMatch(flags::containsKey)) {
      throw new IllegalArgumentException(
          file
              + " has no readable client URL or data directory of etcd; check the file, or set companion.endpoints instead");
    }
  }

  /**
   * Chooses the client URL. With TLS, advertised URLs are preferred, because the certificate may
   * not cover other addresses. Among them, a URL whose host is also in the member's peer or listen
   * URLs is preferred, because any other URL may point to a load balancer.
   */
  private static ExternalEtcd etcd(Path file, Map<String, String> flags) {
    flags.putIfAbsent(ExternalEtcd.LISTEN, "http://127.0.0.1:2379");
    List<String> own = ExternalEtcd.urls(flags, "initial-advertise-peer-urls").toList();
    List<String> listening = ExternalEtcd.urls(flags, ExternalEtcd.LISTEN).toList();
    Stream<String> advertised =
        ExternalEtcd.urls(flags, ExternalEtcd.ADVERTISE)
            .sorted(
                Comparator.comparing((String url) -> !MemberUrls.containHost(own, url))
                    .thenComparing(url -> !MemberUrls.containHost(listening, url)));
    Stream<String> secure =
        Stream.concat(advertised, listening.stream()).filter(url -> url.startsWith("https:"));
    List<String> endpoints = Stream.concat(secure, listening.stream()).limit(1).toList();
    return new ExternalEtcd(file, endpoints, flags, Map.of(file.getRoot(), file.getRoot()));
  }
}
