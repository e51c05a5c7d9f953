package sh.crit.e2d.config.internal.values;

import java.util.Set;
import java.util.function.Predicate;

/**
 * The discovery types and storage URL schemes that OSGi bundles provide.
 *
 * @param discoveryTypes the values of {@code discovery.type} besides {@code static}, as declared in
 *     the bundles' headers; if empty, they are unknown and any value is accepted
 * @param storageSchemes tests whether a bundle provides a scheme for {@code snapshot.file} that is
 *     not built in. For an https URL, {@code https://host} is tested first
 * @param remedy a hint about what may be missing, which is appended to the error message for a
 *     value that no bundle provides; empty if unknown
 */
public record ProvidedTypes(
    Set<String> discoveryTypes, Predicate<String> storageSchemes, String remedy) {
  public ProvidedTypes {
    discoveryTypes = Set.copyOf(discoveryTypes);
  }
}
