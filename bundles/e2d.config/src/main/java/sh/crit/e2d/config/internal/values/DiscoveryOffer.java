package sh.crit.e2d.config.internal.values;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A discovery type as declared in a bundle's header {@code E2D-Discovery-Types}: {@code
 * dns/a;needs=name;takes=port+server}.
 *
 * @param type the value of {@code discovery.type}
 * @param needs the required keys in {@code discovery.matches}; {@code *} for at least one of any
 *     name
 * @param takes the optional keys; {@code *} for any
 * @param environment variables of which at least one must be set; empty if none is needed
 * @param together variables of which all or none must be set
 * @param names variables that may contain the name of a location, such as a region; the first one
 *     that is set is used
 */
record DiscoveryOffer(
    String type,
    Set<String> needs,
    Set<String> takes,
    Set<String> environment,
    Set<String> together,
    Set<String> names) {
  private static final String ANY = "*";
  private static final Pattern NAME = Pattern.compile("[a-z0-9]+(-[a-z0-9]+)*");

  /**
   * Parses the declarations, and returns them by type. If a type is declared twice, a declaration
   * with attributes wins over one without.
   */
  static Map<String, DiscoveryOffer> byType(Collection<String> entries) {
    Map<String, DiscoveryOffer> offers = new TreeMap<>();
    for (String entry : entries) {
      DiscoveryOffer offer = parse(entry);
      offers.merge(offer.type(), offer, (one, other) -> one.isPlain() ? other : one);
    }
    return offers;
  }

  /** Reads an entry of the header; ignores unknown attributes, which later versions may add. */
  static DiscoveryOffer parse(String entry) {
    String[] parts = entry.split(";", -1);
    Map<String, Set<String>> attributes =
        Arrays.stream(parts)
            .skip(1)
            .map(part -> part.split("=", 2))
            .filter(pair -> pair.length == 2)
            .collect(
                Collectors.toMap(
                    pair -> pair[0].strip(), pair -> words(pair[1]), (one, other) -> one));
    return new DiscoveryOffer(
        parts[0].strip(),
        attributes.getOrDefault("needs", Set.of()),
        attributes.getOrDefault("takes", Set.of()),
        attributes.getOrDefault("env", Set.of()),
        attributes.getOrDefault("env-together", Set.of()),
        attributes.getOrDefault("env-name", Set.of()));
  }

  private static Set<String> words(String text) {
    return Arrays.stream(text.split("\\+", -1))
        .map(String::strip)
        .filter(word -> !word.isEmpty())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private boolean isPlain() {
    return equals(parse(type));
  }

  /** Returns the keys that discovery.matches may contain; empty if any key is accepted. */
  Optional<Set<String>> known() {
    if ((needs.isEmpty() && takes.isEmpty()) || needs.contains(ANY) || takes.contains(ANY)) {
      return Optional.empty();
    }
    Set<String> known = new TreeSet<>(needs);
    known.addAll(takes);
    return Optional.of(known);
  }

  /** Describes a required key that is missing, for a message; empty if none is missing. */
  Optional<String> missing(Set<String> given) {
    if (needs.contains(ANY)) {
      return given.isEmpty() ? Optional.of("at least one name to match") : Optional.empty();
    }
    return needs.stream().filter(key -> !given.contains(key)).findFirst();
  }

  /** Describes what the environment lacks, for a message; empty if no problem is known. */
  Optional<String> missing(Map<String, String> variables) {
    Predicate<String> set = name -> !variables.getOrDefault(name, "").isBlank();
    if (!environment.isEmpty() && environment.stream().noneMatch(set)) {
      return Optional.of(
          "credentials from the environment; set " + String.join(" or ", environment));
    }
    if (together.stream().anyMatch(set) && !together.stream().allMatch(set)) {
      return Optional.of(
          String.join(" with ", together) + " in the environment; set both, or neither");
    }
    // Check only the first variable that is set, because only that one is used.
    return names.stream()
        .filter(set)
        .limit(1)
        .filter(name -> !NAME.matcher(variables.get(name).strip()).matches())
        .findFirst()
        .map(
            name -> "a valid name in the environment variable " + name + "; for example eu-west-3");
  }
}
