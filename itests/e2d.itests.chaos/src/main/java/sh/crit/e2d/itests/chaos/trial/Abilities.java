package sh.crit.e2d.itests.chaos.trial;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.MinioServer;
import sh.crit.e2d.itests.chaos.fault.Fault;
import sh.crit.e2d.itests.chaos.fault.UnhealthyMachines;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.chaos.plan.SetUp;
import sh.crit.e2d.itests.harness.Commands;

/**
 * What this machine has at hand.
 *
 * @param groups the cgroups that {@code itests/chaos} has made; empty without root
 * @param etcds the newest program of each minor version
 * @param minio its program, if curl and openssl are there too
 * @param lacking what is missing for the faults with a trait
 */
public record Abilities(
    List<Path> groups,
    Map<String, Path> etcds,
    Optional<Path> minio,
    Map<Fault.Trait, String> lacking) {
  private static final Pattern VERSION = Pattern.compile("etcd Version: (\\d+\\.\\d+)\\.");

  /** Looks at the machine. The appliance's own etcd is preferred to one of the cache. */
  public static Abilities find(Path home) {
    List<Path> groups =
        variable("CHAOS_GROUPS").stream()
            .flatMap(text -> Stream.of(text.split(" ", -1)))
            .map(Path::of)
            .toList();
    Map<Fault.Trait, String> lacking = new EnumMap<>(Fault.Trait.class);
    if (groups.isEmpty()) {
      lacking.put(Fault.Trait.ROOT, "root, loop devices and control groups of version 1");
    }
    if (Commands.attempt(List.of("sh", "-c", "nft list tables")).exit() != 0) {
      lacking.put(Fault.Trait.NFT, "nft");
    }
    if (UnhealthyMachines.clockLibrary().isEmpty()) {
      lacking.put(Fault.Trait.LIBFAKETIME, "libfaketime");
    }
    Map<String, Path> etcds = new TreeMap<>();
    for (Path etcd :
        Stream.concat(
                cached().stream(),
                Stream.of("etcd/etcd", "etcd/3.6/etcd", "etcd/3.7/etcd")
                    .map(home::resolve)
                    .filter(Files::isExecutable))
            .toList()) {
      String version = Commands.attempt(List.of(etcd.toString(), "--version")).output();
      VERSION.matcher(version).results().forEach(minor -> etcds.put(minor.group(1), etcd));
    }
    return new Abilities(groups, etcds, cachedMinio(), lacking);
  }

  private static Optional<Path> cachedMinio() {
    List<String> tools = List.of("sh", "-c", "command -v curl && command -v openssl");
    return Optional.of(cache().resolve("minio-" + MinioServer.VERSION + "/bin/minio"))
        .filter(program -> Files.isExecutable(program) && Commands.attempt(tools).exit() == 0);
  }

  private static Path cache() {
    return Path.of(
        variable("XDG_CACHE_HOME").orElse(variable("HOME").orElse("") + "/.cache"), "e2d");
  }

  /** Returns the programs that {@code distribution/fetch-etcd} has kept, the newest last. */
  private static List<Path> cached() {
    Path etcds = cache().resolve("etcd");
    return Commands.attempt(List.of("ls", "-v", etcds.toString()))
        .output()
        .lines()
        .map(version -> etcds.resolve(version).resolve("etcd"))
        .filter(Files::isExecutable)
        .toList();
  }

  private static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
  }

  /** Returns why a fault cannot be played here; empty if it can. */
  public Optional<String> obstacle(Fault fault) {
    return lacking.keySet().stream()
        .filter(fault::has)
        .map(trait -> fault.name() + " needs " + lacking.get(trait))
        .findFirst();
  }

  /** Returns why a set-up cannot be played here; empty if it can. */
  public Optional<String> obstacle(SetUp setUp) {
    return obstacle(Factor.ETCD, setUp.get(Factor.ETCD))
        .or(() -> obstacle(Factor.STORE, setUp.get(Factor.STORE)));
  }

  /** Returns why a value of a setting cannot be played here; empty if it can. */
  public Optional<String> obstacle(Factor factor, String value) {
    if (factor == Factor.ETCD && !etcds.containsKey(value)) {
      return Optional.of(
          "etcd=" + value + " needs distribution/fetch-etcd --version " + value + ".PATCH");
    }
    if (factor == Factor.STORE && value.equals("s3") && minio.isEmpty()) {
      return Optional.of("store=s3 needs curl, openssl and .ci/fetch minio " + MinioServer.VERSION);
    }
    return Optional.empty();
  }
}
