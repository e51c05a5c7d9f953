package sh.crit.e2d.itests.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The exported packages of some jars, by name. Code that was written for a release still links and
 * compiles as long as no type offers less or demands more.
 */
record ExportedApi(Map<String, ExportedPackage> packages) {

  /** A package with its accessible types, by their qualified names. */
  record ExportedPackage(String version, Map<String, ExportedType> types) {
    int major() {
      return Integer.parseInt(version.split("\\.", -1)[0]);
    }

    int minor() {
      return Integer.parseInt((version + ".0").split("\\.", -1)[1]);
    }
  }

  /**
   * A type as its users see it.
   *
   * @param offers what they can rely on, such as a member or a supertype
   * @param demands the abstract methods that they have to supply
   * @param consumerType whether it is marked as one that they implement
   */
  record ExportedType(Set<String> offers, Set<String> demands, boolean consumerType) {
    ExportedType with(Predicate<String> selected) {
      return new ExportedType(
          offers.stream().filter(selected).collect(Collectors.toSet()), demands, consumerType);
    }
  }

  /** Returns the types of all packages, by their qualified names. */
  Map<String, ExportedType> types() {
    Map<String, ExportedType> all = new TreeMap<>();
    packages.values().forEach(each -> all.putAll(each.types));
    return all;
  }

  /** Returns a line for each promise of a release that this API breaks. */
  List<String> violationsOf(ExportedApi release, PromisedApi promise) {
    ExportedApi released = promise.select(release);
    if (released.packages.isEmpty()) {
      return List.of("the release exports nothing to compare with");
    }
    List<String> found = new ArrayList<>();
    released.packages.forEach((name, old) -> {
      ExportedPackage now = packages.get(name);
      if (now == null) {
        found.add(name + " is no longer exported");
      } else {
        old.types.forEach((type, was) ->
            breaks(was, now.types.get(type)).forEach(why -> found.add(type + " " + why)));
        wrongVersion(old, now, promise).forEach(why -> found.add(name + " " + why));
      }
    });
    return List.copyOf(found);
  }

  private static List<String> breaks(ExportedType old, ExportedType now) {
    if (now == null) {
      return List.of("is gone");
    }
    List<String> found = new ArrayList<>();
    without(old.offers, now.offers).forEach(offer -> found.add("has lost " + offer));
    without(now.demands, old.demands).forEach(method -> found.add("needs a default for " + method));
    if (old.consumerType && !now.consumerType) {
      found.add("is no longer a @ConsumerType");
    }
    return List.copyOf(found);
  }

  /** A released plugin imports a package from the version it knows up to the next major one. */
  private static Stream<String> wrongVersion(
      ExportedPackage old, ExportedPackage now, PromisedApi promise) {
    if (now.major() != old.major() || now.minor() < old.minor()) {
      return Stream.of(
          "has the version %s, which plugins for %s do not import"
              .formatted(now.version, old.version));
    }
    if (now.minor() > old.minor()) {
      return Stream.empty();
    }
    return old.types.keySet().stream()
        .filter(type -> now.types.containsKey(type) && !promise.partial().containsKey(type))
        .flatMap(type -> additions(type, old.types.get(type), now.types.get(type)))
        .map(what ->
            "needs the version %s.%s.0, because %s".formatted(old.major(), old.minor() + 1, what));
  }

  private static Stream<String> additions(String name, ExportedType old, ExportedType now) {
    return Stream.concat(
            without(now.offers, old.offers),
            without(old.demands, now.demands)
                .filter(now.offers::contains)
                .map(method -> "a default for " + method))
        .map(what -> name + " has gained " + what);
  }

  private static Stream<String> without(Set<String> these, Set<String> those) {
    return these.stream().filter(each -> !those.contains(each)).sorted();
  }
}
