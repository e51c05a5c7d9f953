package sh.crit.e2d.itests.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.testkit.cloud.RealS3;

/**
 * Three machines with all that has troubled operators. They are clones with one machine ID, allow
 * no programs in /tmp and on their data disks, and have a proxy in their environment.
 */
enum EverydayMachines {
  /** No host; addresses that keepalived moves, an outdated one, and a bridge of Docker. */
  MANY_ADDRESSES("", "10.77.0.1", "on the route to the peers") {
    @Override
    void prepare(ChaosNode node) {
      List.of(
              "ip addr add 10.77.0.9/32 dev eth0",
              "ip addr add 10.77.0.200/24 dev eth0",
              "ip link add old0 up type bridge",
              "ip addr add 10.66.0.1/24 dev old0 preferred_lft 0",
              "ip link add docker0 up type bridge",
              "ip addr add 172.17.0.1/16 dev docker0")
          .forEach(command -> Commands.run(node.host().prefix(), command));
    }
  },

  /** Debian's installer writes the machine's own name with a loopback address into /etc/hosts. */
  DEBIAN("host: etcd-b\n", "etcd-b", "e2d.yaml") {
    @Override
    String hosts() {
      return "127.0.1.1 etcd-b\n";
    }
  },

  /** Compose gives containers names with underscores. This one reaches the store directly. */
  CONTAINER("host: shop_etcd_3\n", "10.77.0.3", "e2d.yaml") {
    @Override
    String hosts() {
      return super.hosts() + StoreBehindProxy.ADDRESS + " " + StoreBehindProxy.NAME + "\n";
    }

    @Override
    List<String> proxy(StoreBehindProxy store) {
      return List.of("HTTPS_PROXY=http://" + StoreBehindProxy.ADDRESS + ":9", "NO_PROXY=.test");
    }
  };

  /** Arguments: hosts file, network card, appliance, directory of disks, command. */
  private static final String MOUNTS =
      """
      set -e
      mount --bind "$0" /etc/hosts
      mount -t tmpfs none /sys/class/net
      mkdir -p /sys/class/net/eth0/device
      echo "$1" >/sys/class/net/eth0/address
      mount --bind "$2" "$2"
      mount --rbind /tmp /tmp
      mount -o remount,bind,noexec /tmp
      for disk in "$3"/*/disk; do mount -o remount,bind,noexec "$disk"; done
      shift 3
      exec "$@"
      """;

  /** As people type them; no default may contradict the timeout. */
  private static final String SETTINGS =
      """
      cluster: {size: 3, healthCheckTimeout: 50s}
      etcd: {flags: {quota-backend-bytes: 8GB}}
      discovery: {initialPeers: "10.77.0.1, etcd-b., shop_etcd_3,"}
      snapshot:
        file: s3://backups/etcd.snapshot
        compression: zstd
        s3: {endpoint: "%s", region: here, pathStyle: true}
      """;

  private final String written;

  /** The host that others are told. */
  final String told;

  /** What {@code config show} says of it. */
  final String origin;

  EverydayMachines(String written, String told, String origin) {
    this.written = written;
    this.told = told;
    this.origin = origin;
  }

  void prepare(ChaosNode node) {}

  String hosts() {
    return "10.77.0.2 etcd-b\n";
  }

  List<String> proxy(StoreBehindProxy store) {
    return List.of("HTTPS_PROXY=" + store.proxy());
  }

  /** Makes this of the machine of a node. */
  void build(ChaosNode node, Path home, Path dir, StoreBehindProxy store) throws IOException {
    prepare(node);
    Path hosts = dir.resolve(name() + ".hosts");
    Files.writeString(hosts, "127.0.0.1 localhost\n10.77.0.3 shop_etcd_3\n" + hosts());
    String card = "02:00:00:00:00:0" + node.host().address().substring("10.77.0.".length());
    List<String> line = new ArrayList<>(List.of("unshare", "-m", "sh", "-c", MOUNTS));
    line.addAll(List.of(hosts.toString(), card, home.toString(), dir.toString()));
    line.addAll(List.of("env", "-u", "no_proxy", "-u", "NO_PROXY"));
    line.add("E2D_JAVA_OPTS=" + store.trust());
    RealS3.ENVIRONMENT.forEach((name, value) -> line.add(name + "=" + value));
    line.addAll(proxy(store));
    node.within(line);
    node.configure(written + SETTINGS.formatted(store.endpoint()));
  }
}
