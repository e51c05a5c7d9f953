package sh.crit.e2d.core.internal.osgi;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/** The discovery providers that OSGi bundles currently offer. Thread-safe. */
final class ProviderRegistry {
  /** Providers by type. If there are several of a type, the newest comes first. */
  private final Map<String, List<ProviderHandle>> providers = new ConcurrentHashMap<>();

  void add(String type, DiscoveryProvider provider) {
    providers
        .computeIfAbsent(type, t -> new CopyOnWriteArrayList<>())
        .add(0, new ProviderHandle(type, provider));
  }

  void remove(String type, DiscoveryProvider provider) {
    providers.getOrDefault(type, List.of()).removeIf(handle -> handle.isBy(provider));
  }

  Optional<ProviderHandle> newest(String type) {
    return providers.getOrDefault(type, List.of()).stream().findFirst();
  }

  /** Returns the types that currently have a provider, sorted. */
  List<String> types() {
    return providers.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}
