package sh.crit.e2d.itests.architecture;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.itests.architecture.ExportedApi.ExportedPackage;
import sh.crit.e2d.itests.architecture.ExportedApi.ExportedType;

/**
 * Selects the part of the exported API that users can rely on: the types that the manual shows, and
 * those that their signatures need. All other exported types are free to change.
 *
 * @param shown the names of types and of whole packages
 * @param partial the types of which only some offers are promised. They can gain anything without a
 *     new version of their package.
 */
record PromisedApi(Set<String> shown, Map<String, Predicate<String>> partial) {
  private static final Pattern QUALIFIED_NAME = Pattern.compile("\\w+(\\.\\w+)+");

  /** For a record that e2d creates and users only read. */
  static final Predicate<String> NO_CONSTRUCTORS =
      offer -> !offer.matches("\\w+\\(.*|the ability to be instantiated");

  /** What {@code docs/plugins} and {@code docs/extend/e2db.md} show. */
  static final PromisedApi MANUAL =
      new PromisedApi(
          Set.of(
              "sh.crit.e2d.api.error",
              "sh.crit.e2d.api.service.Appliance",
              "sh.crit.e2d.spi.command.Command",
              "sh.crit.e2d.spi.command.CommandSpec",
              "sh.crit.e2d.spi.command.EndlessAnswer",
              "sh.crit.e2d.spi.command.TextBuilder",
              "sh.crit.e2d.spi.command.TextTable",
              "sh.crit.e2d.spi.discovery.DiscoveryProvider",
              "sh.crit.e2d.spi.discovery.MachineCensus",
              "sh.crit.e2d.spi.discovery.PartialAnswer",
              "sh.crit.e2d.spi.discovery.PeerSearch",
              "sh.crit.e2d.spi.http.HttpApi",
              "sh.crit.e2d.spi.http.TokenRequests",
              "sh.crit.e2d.spi.http.Tokens",
              "sh.crit.e2d.spi.storage.ChunkedUpload",
              "sh.crit.e2d.spi.storage.HttpStore",
              "sh.crit.e2d.spi.storage.ObjectUrl",
              "sh.crit.e2d.spi.storage.StorageProvider",
              "sh.crit.e2d.db",
              "sh.crit.e2d.db.cache",
              "sh.crit.e2d.db.lock",
              "sh.crit.e2d.db.watch"),
          Map.of(
              "sh.crit.e2d.api.service.Appliance", methods("members|status|health"),
              "sh.crit.e2d.api.service.HealthView", methods("healthy"),
              "sh.crit.e2d.api.service.MemberView", methods("with|inZone").negate(),
              "sh.crit.e2d.api.service.StatusView",
                  methods("node|clusterId|members|leader|etcdVersion|clientUrl|warnings|alarms"),
              "sh.crit.e2d.db.ClusterRecord", NO_CONSTRUCTORS,
              "sh.crit.e2d.db.E2dbListener.Call", NO_CONSTRUCTORS,
              "sh.crit.e2d.db.Explanation", NO_CONSTRUCTORS,
              "sh.crit.e2d.db.GoTable", NO_CONSTRUCTORS,
              "sh.crit.e2d.db.Page", NO_CONSTRUCTORS,
              "sh.crit.e2d.db.TableInfo", NO_CONSTRUCTORS));

  /** Selects the methods whose names match a regular expression. */
  static Predicate<String> methods(String names) {
    return Pattern.compile(".* (" + names + ")\\(.*").asMatchPredicate();
  }

  /** Returns the promised types of an API, each with its promised offers. */
  ExportedApi select(ExportedApi api) {
    Map<String, ExportedType> promised = reached(api);
    Map<String, ExportedPackage> packages = new TreeMap<>();
    api.packages()
        .forEach((name, all) -> {
          Map<String, ExportedType> types = new TreeMap<>(promised);
          types.keySet().retainAll(all.types().keySet());
          if (!types.isEmpty()) {
            packages.put(name, new ExportedPackage(all.version(), types));
          }
        });
    return new ExportedApi(packages);
  }

  private Map<String, ExportedType> reached(ExportedApi api) {
    Map<String, ExportedType> exported = api.types();
    Deque<String> pending = new ArrayDeque<>(shown);
    api.packages().entrySet().stream()
        .filter(entry -> shown.contains(entry.getKey()))
        .forEach(entry -> pending.addAll(entry.getValue().types().keySet()));
    Map<String, ExportedType> reached = new HashMap<>();
    while (!pending.isEmpty()) {
      String name = pending.remove();
      if (exported.containsKey(name) && !reached.containsKey(name)) {
        ExportedType type = exported.get(name);
        reached.put(name, partial.containsKey(name) ? type.with(partial.get(name)) : type);
        pending.addAll(namesIn(reached.get(name).offers().stream()));
      }
    }
    return reached;
  }

  private static List<String> namesIn(Stream<String> offers) {
    return offers
        .flatMap(offer -> QUALIFIED_NAME.matcher(offer).results())
        .map(MatchResult::group)
        .toList();
  }
}
