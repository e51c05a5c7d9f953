package sh.crit.e2d.config.internal.values;

import java.util.Set;
import java.util.function.Predicate;

/**
 * The configuration values that OSGi bundles provide.
 *
 * @param discoveryTypes the values of {@code discovery.type} besides {@code static}, as declared in
 *     the bundles' headers; if empty, they are unknown and any value is accepted
 * @param storageSchemes tests whether {@code snapshot.file} may have a scheme besides the built-in
 *     ones; for https it is first called with the host, as {@code https://host}
 * @param remedy text for the error message about a value that no bundle provides, saying what may
 *     be missing; empty if unknown
 */
public record ProvidedTypes(
    Set<String> discoveryTypes, Predicate<String> storageSchemes, String remedy) {
  public ProvidedTypes {
    discoveryTypes = Set.copyOf(discoveryTypes);
  }
}
