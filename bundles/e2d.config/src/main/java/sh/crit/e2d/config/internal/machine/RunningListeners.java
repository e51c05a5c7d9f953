package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueTypes.Listener;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.Address;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Keeps the addresses of an etcd that the previous e2d process left running, until the node is
 * stopped. Otherwise an update of e2d would apply a pending change of {@code listen.peer} or {@code
 * listen.client}, and advertise ports on which nothing listens.
 */
public final class RunningListeners {
  private RunningListeners() {}

  /** Returns the configuration with the addresses of the running etcd, if there is one. */
  public static Configuration applyTo(LoadResult.Loaded loaded) {
    Configuration configured = loaded.configuration();
    NodeFiles files = new NodeFiles(configured.dataDir());
    List<String> line =
        RecordedProcesses.in(files, loaded.origin(Keys.DATA_DIR), new Problems())
            .etcd()
            .filter(etcd -> isLaunched(files, etcd))
            .map(etcd -> ProcessInfo.of(etcd).commandLine())
            .orElse(List.of());
    Map<Key<?>, Object> values = new HashMap<>(configured.values());
    values.put(
        Keys.LISTEN_CLIENT,
        listener(
            configured.network().client(),
            address(line, "--listen-client-urls="),
            address(line, "--advertise-client-urls=")));
    values.put(
        Keys.LISTEN_PEER,
        listener(
            configured.network().peer(),
            address(line, "--listen-peer-urls="),
            address(line, "--initial-advertise-peer-urls=")));
    return new Configuration(values, configured.undecided());
  }

  /**
   * Whether the launch file refers to this etcd process. It does not refer to the temporary etcd of
   * an interrupted recovery or upgrade.
   */
  private static boolean isLaunched(NodeFiles files, ProcessHandle etcd) {
    try {
      return Files.readString(files.etcdLaunch()).startsWith(etcd.pid() + " ");
    } catch (IOException e) {
      return false;
    }
  }

  private static Listener listener(
      Listener configured, Optional<HostPort> bound, Optional<HostPort> advertised) {
    // If the ports differ, keep the configured listener: a read-only etcd listens on a private
    // port, behind a proxy that uses the configured one.
    if (bound.isEmpty() || advertised.isEmpty() || bound.get().port() != advertised.get().port()) {
      return configured;
    }
    String host = bound.get().host();
    boolean sameHost =
        host.equals(configured.bindHost())
            || (Address.isUnspecified(host) && Address.isUnspecified(configured.bindHost()));
    return sameHost && bound.get().port() == configured.port()
        ? configured
        : new Listener(host, advertised.get(), configured.tls());
  }

  /**
   * Returns the address in a flag's URLs; empty unless they contain exactly one address, which is
   * always so if e2d wrote the flag.
   */
  private static Optional<HostPort> address(List<String> line, String flag) {
    List<String> all =
        line.stream()
            .filter(word -> word.startsWith(flag + "http"))
            .flatMap(word -> Stream.of(word.substring(flag.length()).split(",", -1)))
            .map(url -> url.replaceFirst("^https?://", ""))
            .distinct()
            .toList();
    return all.size() == 1 ? Optional.of(HostPort.parse(all.get(0), 0)) : Optional.empty();
  }
}
