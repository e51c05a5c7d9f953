package sh.crit.e2d.itests.chaos.trial;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChangingSecret;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.ChaosStore;
import sh.crit.e2d.itests.chaos.cluster.ChaosUsers;
import sh.crit.e2d.itests.chaos.cluster.Duty;
import sh.crit.e2d.itests.chaos.cluster.Equipment;
import sh.crit.e2d.itests.chaos.cluster.EtcdOwner;
import sh.crit.e2d.itests.chaos.cluster.MinioServer;
import sh.crit.e2d.itests.chaos.fault.ChangedValues;
import sh.crit.e2d.itests.chaos.fault.Fragmentation;
import sh.crit.e2d.itests.chaos.net.Family;
import sh.crit.e2d.itests.chaos.net.Network;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.chaos.plan.SetUp;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/** Builds the cluster of a set-up, as its operator would. */
final class Installer {

  /** Longer than most brief faults, so that a member is only sometimes removed for its absence. */
  private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration OLD = Duration.ofMinutes(6);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int VALUES_IN_A_MEGABYTE = 10;

  private final SetUp setUp;
  private final Path home;
  private final Path dir;
  private final Abilities abilities;
  private final Access root;
  private final Optional<EtcdOwner> owner;

  /** Makes the certificates. */
  Installer(SetUp setUp, Path home, Path dir, Abilities abilities) {
    this.setUp = setUp;
    this.home = home;
    this.dir = Trees.make(dir);
    this.abilities = abilities;
    Access access = Access.OPEN;
    if (setUp.has(Factor.TLS)) {
      Commands.run(List.of(), home.resolve("bin/e2d") + " certs init --dir " + dir.resolve("pki"));
      access = Access.certified(dir.resolve("pki"));
    }
    // The owner of plain etcds may switch users on at any time.
    this.root =
        setUp.has(Factor.PASSWORDS) || setUp.has(Factor.COMPANIONS)
            ? access.as(ChaosUsers.ROOT)
            : access;
    this.owner = setUp.has(Factor.COMPANIONS) ? Optional.of(newOwner()) : Optional.empty();
  }

  private EtcdOwner newOwner() {
    return new EtcdOwner(
        home,
        abilities.etcds().get(setUp.get(Factor.ETCD)),
        Optional.of(dir.resolve("pki")).filter(any -> setUp.has(Factor.TLS)),
        setUp.has(Factor.DATABASE) ? List.of("--snapshot-count=1000") : List.of());
  }

  Optional<EtcdOwner> owner() {
    return owner;
  }

  ChangingSecret savedFile() {
    return new ChangingSecret(dir.resolve("secret"));
  }

  Access root() {
    return root;
  }

  /** Returns how the clients get in. */
  Access application() {
    return root.user().isEmpty() ? root : root.as(ChaosUsers.APPLICATION);
  }

  /** Makes the machines, with two more for a cluster that grows. Nothing runs yet. */
  ChaosCluster machines() {
    int size = setUp.number(Factor.SIZE);
    int nodes = size + setUp.number(Factor.SPARES);
    int megabytes = 1000 + 10 * setUp.number(Factor.DATABASE);
    ChaosCluster cluster =
        new ChaosCluster(
            new Network(family()),
            home,
            dir,
            owner.isPresent() ? size : Math.max(nodes, Math.min(size + 2, 5)),
            size,
            MEMBER_TIMEOUT,
            new Equipment(
                megabytes,
                abilities.groups(),
                root,
                setUp.has(Factor.STORE) ? MinioServer.ENVIRONMENT : List.of()));
    if (setUp.has(Factor.BACKUPS) && !setUp.has(Factor.STORE) && !abilities.groups().isEmpty()) {
      cluster.mountStore(dir.resolve("store"), 5 * megabytes);
    }
    cluster.discover(nodes);
    cluster.nameNodes();
    configure(cluster);
    if (owner.isPresent()) {
      makeCompanions(cluster);
    }
    return cluster;
  }

  private void configure(ChaosCluster cluster) {
    cluster.set("etcd.binary", abilities.etcds().get(setUp.get(Factor.ETCD)));
    cluster.set("etcd.flags", flags());
    if (setUp.has(Factor.WINDOW)) {
      Fragmentation.setWindow(cluster, setUp.get(Factor.WINDOW).equals("open"));
    }
    if (setUp.has(Factor.PLATFORM)) {
      cluster.fleet().usePlatform(home, dir.resolve("platform"));
    }
    if (setUp.has(Factor.ZONES)) {
      cluster.fleet().useZones();
    }
    if (setUp.has(Factor.VOLUMES)) {
      cluster.set("cluster.keepVolumes", true);
    }
    configureKeys(cluster);
    if (setUp.has(Factor.PASSWORDS)) {
      Path file = Trees.write(dir.resolve("root-password"), root.password());
      Commands.run(List.of(), "chmod 600 " + file);
      cluster.set("etcd.rootPasswordFile", file);
    }
    if (setUp.has(Factor.BACKUPS)) {
      cluster.set("snapshot.file", Trees.make(dir.resolve("store")).resolve("etcd").toUri());
      cluster.set("snapshot.interval", "1h");
      cluster.set("snapshot.deltaInterval", "1s");
      cluster.set("snapshot.encryption", setUp.has(Factor.ENCRYPTION));
    }
    if (setUp.has(Factor.SECONDARY)) {
      ChaosStore second = ChaosStore.SECOND;
      cluster.set(second.key(), Trees.make(dir.resolve(second.folder())).resolve("etcd").toUri());
    }
  }

  private Family family() {
    return setUp.has(Factor.FAMILY) ? Family.IPV6 : Family.IPV4;
  }

  private void configureKeys(ChaosCluster cluster) {
    Path pki = dir.resolve("pki");
    if (setUp.has(Factor.TLS)) {
      cluster.set("tls.caCert", pki.resolve("ca.crt"));
    }
    if (setUp.has(Factor.ISSUER)) {
      // One certificate serves all machines, whichever addresses they get.
      Commands.run(
          List.of("env", "-C", pki.toString()),
          "openssl req -x509 -config /dev/null -newkey rsa:2048 -nodes -days 365 -subj /CN=member -CA ca.crt -CAkey ca.key -keyout member.key -out member.crt"
              + " -addext extendedKeyUsage=serverAuth,clientAuth -addext subjectAltName=IP:"
              + String.join(",IP:", family().addresses()));
      for (String side : List.of("server", "peer")) {
        cluster.set("tls." + side + "Cert", pki.resolve("member.crt"));
        cluster.set("tls." + side + "Key", pki.resolve("member.key"));
      }
    } else if (setUp.has(Factor.TLS)) {
      cluster.set("tls.caKey", pki.resolve("ca.key"));
    }
    if (setUp.has(Factor.KEYFILE)) {
      Commands.run(
          List.of(), home.resolve("bin/e2d") + " keys generate " + dir.resolve("backup.keys"));
      cluster.set("snapshot.keyFile", dir.resolve("backup.keys"));
    }
  }

  /** The third companion does not read the data directory, like one for Talos. */
  private void makeCompanions(ChaosCluster cluster) {
    List<Duty> duties = List.of(Duty.COMPANION, Duty.COMPANION, Duty.CLIENT_COMPANION);
    for (int i = 0; i < cluster.size(); i++) {
      ChaosNode node = cluster.nodes().get(i);
      node.assign(i < setUp.number(Factor.COMPANIONS) ? duties.get(i) : Duty.ETCD);
      cluster.stores().forEach(store -> node.linkStore(store, true));
    }
    Stream.of(
            "cluster.size",
            "cluster.healthCheckInterval",
            "cluster.healthCheckTimeout",
            "etcd.flags",
            "etcd.rootPasswordFile",
            "snapshot.interval")
        .forEach(cluster::unset);
    if (Path.of(cluster.get("etcd.binary")).startsWith(home)) {
      cluster.unset("etcd.binary");
    }
    for (ChaosStore store : cluster.stores()) {
      cluster.set(
          store.key(), dir.toUri() + ChaosCluster.OWN_NAME + "/" + store.folder() + "/etcd");
    }
    if (setUp.has(Factor.FILES)) {
      savedFile().change();
      cluster.set("companion.saveFiles", true);
      cluster.set("companion.extraPaths", "[\"" + savedFile().path() + "\"]");
    }
    if (setUp.has(Factor.ENVFILE)) {
      cluster.set("companion.of", dir.resolve(ChaosCluster.OWN_NAME).resolve("etcd.env"));
    } else if (setUp.has(Factor.TLS)) {
      cluster.set("companion.caCert", dir.resolve("pki/ca.crt"));
      cluster.set("companion.cert", dir.resolve("pki/client.crt"));
      cluster.set("companion.key", dir.resolve("pki/client.key"));
    }
    if (setUp.has(Factor.PASSWORDS)) {
      cluster.setLogin(root);
    }
  }

  /** Frequent snapshots of the log spare a member that starts the replay of a large database. */
  private String flags() {
    List<String> flags = new ArrayList<>();
    if (setUp.has(Factor.DATABASE)) {
      flags.addAll(List.of("quota-backend-bytes: 8GB", "snapshot-count: 1000"));
    }
    if (setUp.has(Factor.ISSUER)) {
      flags.add("peer-cert-allowed-cn: member");
    }
    if (setUp.has(Factor.CHECKS)) {
      boolean old = List.of("3.4", "3.5").contains(setUp.get(Factor.ETCD));
      flags.add((old ? "experimental-" : "") + "corrupt-check-time: 10s");
    }
    return "{" + String.join(", ", flags) + "}";
  }

  /** Starts the nodes, and gives the cluster its users, its data and a first backup. */
  void start(ChaosCluster cluster) {
    if (setUp.has(Factor.STORE)) {
      cluster.useMinio(abilities.minio().orElseThrow(), dir);
    }
    owner.ifPresentOrElse(
        plain -> plain.found(cluster.known()), () -> cluster.known().forEach(ChaosNode::run));
    List<ChaosNode> initialMembers = cluster.awaitMembers();
    requireSpread(cluster, initialMembers);
    ChaosNode member = initialMembers.get(0);
    EtcdConnection etcd = member.endpoint();
    if (setUp.has(Factor.PASSWORDS)) {
      owner.ifPresentOrElse(
          plain -> plain.enableUsers(initialMembers), () -> ChaosUsers.addApplication(etcd));
    }
    etcd.put(ChangedValues.KEY, ChangedValues.RIGHT, PATIENCE);
    String value = "v".repeat(1_000_000 / VALUES_IN_A_MEGABYTE);
    IntStream.range(0, setUp.number(Factor.DATABASE) * VALUES_IN_A_MEGABYTE)
        .parallel()
        .forEach(i -> etcd.put("large/" + i, value, PATIENCE));
    if (owner.isPresent()) {
      cluster.known().forEach(ChaosNode::run);
    } else if (setUp.has(Factor.BACKUPS)) {
      Waits.until("the first backup", () -> member.order("snapshot"));
    }
    Waits.pass(ageing(setUp));
  }

  /** Returns how long the cluster runs before its first fault. */
  static Duration ageing(SetUp setUp) {
    return setUp.has(Factor.AGE) ? OLD : Duration.ZERO;
  }

  private static void requireSpread(ChaosCluster cluster, List<ChaosNode> initialMembers) {
    List<String> used = initialMembers.stream().map(cluster.fleet()::zone).distinct().toList();
    long zones = cluster.known().stream().map(cluster.fleet()::zone).distinct().count();
    if (used.size() < Math.min(zones, initialMembers.size())) {
      throw new IllegalStateException("of " + zones + " zones, the founders are only in " + used);
    }
  }
}
