package sh.crit.e2d.itests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The allowed imports between bundles. A bundle that is missing in the table breaks the rule, so
 * that a new one gets its place by a decision.
 *
 * <p>No bundle may import core or a provider, so that these stay replaceable.
 */
final class LayerTable {

  private static final Set<String> PROVIDER = Set.of("api", "spi", "internal", "common");

  /** The transport library is embedded, so these bundles need no further bundle. */
  private static final Set<String> PROVIDER_WITH_TRANSPORT =
      Set.of("api", "spi", "internal", "common", "transport");

  private static final Map<String, Set<String>> MAY_IMPORT =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("common", Set.of()),
              Map.entry("api", Set.of()),
              Map.entry("spi", Set.of("api", "common")),
              Map.entry("internal", Set.of("api", "spi", "common")),
              Map.entry("ownership", Set.of("api", "spi", "internal")),
              Map.entry("brain", Set.of("api", "internal", "ownership", "common")),
              Map.entry(
                  "core",
                  Set.of("api", "spi", "internal", "ownership", "common", "transport", "brain")),
              Map.entry("standby", Set.of("api", "spi", "internal", "ownership", "common")),
              Map.entry("transport", Set.of("common")),
              Map.entry("commands", PROVIDER),
              Map.entry("etcd.data", PROVIDER),
              Map.entry("etcd", above("etcd.data")),
              Map.entry("etcd.client", above("etcd.data", "etcd")),
              Map.entry("etcd.proxy", above("etcd")),
              Map.entry("etcd.restore", above("etcd.data", "etcd", "etcd.client")),
              Map.entry(
                  "etcd.supervisor", above("etcd.data", "etcd", "etcd.proxy", "etcd.restore")),
              Map.entry("gossip", PROVIDER_WITH_TRANSPORT),
              Map.entry("crypto", PROVIDER_WITH_TRANSPORT),
              Map.entry(
                  "snapshot", Set.of("api", "spi", "internal", "ownership", "common", "doctor")),
              Map.entry("storage.s3", PROVIDER_WITH_TRANSPORT),
              Map.entry("recoverybundle", PROVIDER),
              Map.entry("config", PROVIDER_WITH_TRANSPORT),
              Map.entry(
                  "plugins", Set.of("api", "spi", "internal", "common", "transport", "commands")),
              Map.entry("shell", Set.of("api", "spi", "internal", "common", "commands")),
              Map.entry("web", PROVIDER_WITH_TRANSPORT),
              Map.entry("doctor", PROVIDER),
              Map.entry(
                  "vitals", Set.of("api", "spi", "internal", "common", "transport", "doctor")),
              Map.entry("keyspace", PROVIDER),
              Map.entry("report", Set.of("api", "spi", "internal", "common", "commands")),
              Map.entry("db", Set.of("transport")),
              Map.entry("db.service", Set.of("api", "internal", "db")),
              Map.entry(
                  "launcher",
                  Set.of(
                      "api",
                      "spi",
                      "internal",
                      "common",
                      "ownership",
                      "transport",
                      "config",
                      "commands",
                      "doctor"))));

  /** Bundles that only use Java, so that everything else can be built on them. */
  private static final Set<String> JAVA_ONLY =
      Set.of("common", "api", "spi", "internal", "ownership", "brain");

  /** Packages of Java's base module, and annotations without an effect at run time. */
  private static final List<String> OF_JAVA =
      List.of("java.", "javax.net.", "javax.security.", "org.osgi.annotation.");

  /**
   * The bundles that use etcd's protocol. Two of them embed its libraries, etcd.client and db: db
   * is also a library that users have without the appliance, so it can neither import
   * e2d.etcd.client nor embed its classes. What both need is in transport.
   */
  private static final Set<String> SPEAK_TO_ETCD =
      Set.of("transport", "etcd.client", "etcd.proxy", "etcd.restore", "db");

  /** Libraries that are embedded in the named bundles; no other bundle may compile against them. */
  private static final Map<String, Set<String>> HOMES_OF_LIBRARY =
      new TreeMap<>(
          Map.of(
              "io.etcd.",
              SPEAK_TO_ETCD,
              "io.grpc.",
              SPEAK_TO_ETCD,
              "io.netty.",
              SPEAK_TO_ETCD,
              "com.google.protobuf.",
              Set.of("transport", "etcd.data", "etcd.client", "etcd.proxy", "etcd.restore", "db"),
              "io.vertx.",
              Set.of("etcd.client"),
              "com.fasterxml.jackson.",
              Set.of("db"),
              "org.jgroups.",
              Set.of("gossip"),
              "io.prometheus.",
              Set.of("web"),
              "org.apache.commons.",
              Set.of("snapshot", "recoverybundle"),
              "com.github.luben.",
              Set.of("snapshot")));

  private LayerTable() {}

  private static Set<String> above(String... bundles) {
    return Stream.concat(PROVIDER_WITH_TRANSPORT.stream(), Stream.of(bundles))
        .collect(Collectors.toSet());
  }

  static ArchRule layers() {
    return classes()
        .that(belongToABundle())
        .should(
            condition("import the bundles that the layer table allows them", LayerTable::layer));
  }

  static ArchRule javaOnly() {
    return classes()
        .that(belongTo(JAVA_ONLY))
        .should(condition("only use Java", LayerTable::foreign));
  }

  static ArchRule librariesAtHome() {
    return classes()
        .that(belongToABundle())
        .should(condition("use embedded libraries only in their own bundle", LayerTable::library));
  }

  static boolean names(String bundle) {
    return allowed(bundle).isPresent();
  }

  private static Optional<Set<String>> allowed(String bundle) {
    if (bundle.startsWith("cloud.")) {
      return Optional.of(PROVIDER_WITH_TRANSPORT);
    }
    if (bundle.startsWith("storage.") || bundle.startsWith("discovery.")) {
      return Optional.of(MAY_IMPORT.getOrDefault(bundle, PROVIDER));
    }
    return Optional.ofNullable(MAY_IMPORT.get(bundle));
  }

  private static boolean layer(String from, JavaClass to) {
    Optional<String> target = CodeBase.bundleOf(to);
    return target.isEmpty()
        || target.get().equals(from)
        || allowed(from).orElse(Set.of()).contains(target.get());
  }

  private static boolean foreign(String from, JavaClass to) {
    String name = to.getName();
    // Only bundles that have Gson carry the package of common that uses it.
    boolean json = from.equals("common") && name.startsWith("com.google.gson.");
    return json || CodeBase.bundleOf(to).isPresent() || OF_JAVA.stream().anyMatch(name::startsWith);
  }

  private static boolean library(String from, JavaClass to) {
    return HOMES_OF_LIBRARY.entrySet().stream()
        .filter(entry -> to.getName().startsWith(entry.getKey()))
        .allMatch(entry -> entry.getValue().contains(from));
  }

  /** Whether a class of the bundle may depend on the type. */
  private interface Allowance {
    boolean allows(String bundle, JavaClass target);
  }

  private static ArchCondition<JavaClass> condition(String description, Allowance allowance) {
    return new ArchCondition<>(description) {
      @Override
      public void check(JavaClass item, ConditionEvents events) {
        String bundle = CodeBase.bundleOf(item).orElseThrow();
        for (Dependency dependency : item.getDirectDependenciesFromSelf()) {
          JavaClass target = dependency.getTargetClass().getBaseComponentType();
          if (!target.isPrimitive() && !allowance.allows(bundle, target)) {
            events.add(
                SimpleConditionEvent.violated(
                    dependency, "e2d." + bundle + ": " + dependency.getDescription()));
          }
        }
      }
    };
  }

  private static DescribedPredicate<JavaClass> belongToABundle() {
    return DescribedPredicate.describe(
        "belong to a bundle", type -> CodeBase.bundleOf(type).isPresent());
  }

  private static DescribedPredicate<JavaClass> belongTo(Set<String> bundles) {
    return DescribedPredicate.describe(
        "belong to " + String.join(", ", bundles.stream().sorted().toList()),
        type -> CodeBase.bundleOf(type).filter(bundles::contains).isPresent());
  }
}
