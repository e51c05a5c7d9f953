package sh.crit.e2d.config.internal.values;

import java.util.Set;
import java.util.function.Predicate;

/**
 * The configuration values that bundles provide.
 *
 * @param discoveryTypes the values of {@code discovery.type} besides {@code static}, as in the
 *     headers of bundles; if empty, they are unknown and any value is accepted
 * @param storageSchemes tests whether {@code snapshot.file} may have a scheme besides the built-in
 *     ones; for https it is first called with the host, as {@code https://host}
 * @param remedy what may be missing if a value is not provided, to continue a message; empty if
 *     unknown
 */
public record ProvidedTypes(
    Set<String> discoveryTypes, Predicate<String> storageSchemes, String remedy) {
  public ProvidedTypes {
    discoveryTypes = Set.copyOf(discoveryTypes);
  }
}
