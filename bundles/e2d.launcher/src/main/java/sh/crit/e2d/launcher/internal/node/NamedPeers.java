package sh.crit.e2d.launcher.internal.node;

import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.launcher.internal.framework.FeatureReader;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;

/**
 * Queries discovery before the OSGi framework runs, but only if that is quick: for a static list, a
 * file, or DNS. The provider's OSGi bundle is loaded as a plain library. Cloud providers are not
 * queried, because they take as long to load as the framework.
 */
public record NamedPeers(InstallLayout layout, String version, Configuration configuration) {
  static final Map<String, String> PROVIDERS =
      Map.of(
          "file", "sh.crit.e2d.discovery.file.internal.FileDiscovery",
          "dns/a", "sh.crit.e2d.discovery.dns.internal.DnsAddresses",
          "dns/srv", "sh.crit.e2d.discovery.dns.internal.DnsServices");

  private static final Duration DEADLINE = Duration.ofSeconds(2);

  /**
   * Whether discovery lists no nodes besides this node and the given members. An answer that lacks
   * one of the members is not trusted, because it may lack other nodes too.
   *
   * @param members the gossip addresses of the other members
   */
  public boolean areOnly(List<HostPort> members) {
    String type = configuration.get(Keys.DISCOVERY_TYPE);
    List<HostPort> known = new ArrayList<>(members);
    known.add(configuration.network().gossip().advertised());
    if (type.equals("static")) {
      return areAmong(configuration.get(Keys.INITIAL_PEERS), known);
    }
    List<HostPort> named =
        PROVIDERS.containsKey(type) && !FeatureReader.mayHavePlugins(layout)
            ? ask(type)
            : List.of();
    return !named.isEmpty() && areAmong(named, known) && areAmong(members, named);
  }

  /**
   * Queries the provider. Returns an empty list on failure; e2d reports the error later, when it
   * queries discovery again.
   */
  @SuppressWarnings("try") // The resource is declared only so that the provider is closed.
  private List<HostPort> ask(String type) {
    Path jar = layout.bundle("e2d.discovery." + type.split("/", 2)[0], version);
    Query query =
        new Query(
            configuration.get(Keys.DISCOVERY_MATCHES),
            configuration.network().gossip().port(),
            DEADLINE);
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {jar.toUri().toURL()}, NamedPeers.class.getClassLoader())) {
      DiscoveryProvider provider =
          loader
              .loadClass(PROVIDERS.get(type))
              .asSubclass(DiscoveryProvider.class)
              .getConstructor()
              .newInstance();
      try (var _ = provider instanceof AutoCloseable threads ? threads : null) {
        return provider.discover(query).peers();
      }
    } catch (Exception | LinkageError e) {
      return List.of();
    }
  }

  private static boolean areAmong(List<HostPort> some, List<HostPort> all) {
    return some.stream()
        .allMatch(one -> all.contains(one) || all.stream().anyMatch(other -> isSame(one, other)));
  }

  /**
   * Compares the resolved addresses, because one side may have a host name and the other an IP
   * address.
   */
  private static boolean isSame(HostPort one, HostPort other) {
    return new InetSocketAddress(one.host(), one.port())
        .equals(new InetSocketAddress(other.host(), other.port()));
  }
}
