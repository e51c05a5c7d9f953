package sh.crit.e2d.config.internal.values;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.internal.Namespace;
import sh.crit.e2d.config.internal.model.LiveUpdate;
import sh.crit.e2d.internal.files.NodeFiles;

/** Selects addresses on a machine with a droplet's interfaces and a few more, in a namespace. */
class DiscoveredAddressTest {
  /**
   * The case; a line of configuration or the saved files; the answer; the address and the remedy.
   */
  private static final String CASES =
      """
      the VPC | | 10.116.0.3 10.116.0.2 | 10.116.0.2
      the public address | | 192.0.2.5 10.116.0.3 | 192.0.2.5
      IPv6 | | [fd66:0:0:0:0:0:0:5] | fd66::5
      a VPN | | 10.8.0.5 | 10.8.0.5
      the guess among others | | 10.116.0.2 10.10.0.5 | 10.10.0.5
      a list without this node | | 10.116.0.3 | 10.116.0.2
      another node on this machine | | 10.116.0.2:7990 | 10.10.0.5
      a floating address | | 10.116.0.100 | 10.10.0.5, set host to 10.116.0.100
      a container bridge | | 172.17.0.1 | 10.10.0.5, set host to 172.17.0.1
      host | host: 192.0.2.5 | 10.116.0.2 | 192.0.2.5, set host to 10.116.0.2
      a bound client port | clientAddr: 10.116.0.2 | 10.116.0.2 | 10.116.0.2
      a client port at the guess | clientAddr: 10.10.0.5 | 10.116.0.2 | 10.116.0.2
      bound gossip | gossipAddr: 10.116.0.2 | 10.116.0.2 | 10.116.0.2
      gossip elsewhere | gossipAddr: 10.10.0.5 | 10.116.0.2 | 10.10.0.5, set listen.gossip to 10.116.0.2
      a member | address=192.0.2.5 | 10.116.0.2 | 192.0.2.5, set host to 10.116.0.2
      a member after a new answer | address.discovered=192.0.2.5 | 10.116.0.2 | 192.0.2.5, set host to 10.116.0.2
      a member on a new machine | address=10.116.0.9 | 10.116.0.2 | 10.116.0.2
      a member without its interface | address.discovered=10.7.0.2 | 10.7.0.2 10.7.0.3 | 10.10.0.5
      a damaged file | address.discovered=1:x | 10.116.0.2 | 10.116.0.2
      """;

  private static final String NETWORK =
      """
      ip link set lo up
      for each in eth0 eth1 wg0 docker0; do
        ip link add $each up type veth peer name far-$each; ip link set far-$each up
      done
      ip addr add 192.0.2.5/24 dev eth0; ip addr add 10.10.0.5/16 dev eth0
      ip addr add 10.116.0.2/20 dev eth1; ip addr add 10.116.0.100/32 dev eth1
      ip addr add fd66::5/64 dev eth1 nodad
      ip addr add 10.8.0.5/32 dev wg0; ip addr add 172.17.0.1/16 dev docker0
      ip route add default via 192.0.2.1
      """;

  @Test
  void runningNodeAndNextStartUseTheDiscoveredAddress() throws Exception {
    String output = Namespace.run(Droplet.class);

    assertEquals(
        cases().stream().map(row -> "= " + row[0] + ": " + row[3]).toList(),
        output.lines().filter(line -> line.startsWith("= ")).toList());
  }

  private static List<String[]> cases() {
    return CASES.lines().map(line -> line.split("\\s*\\|\\s*", -1)).toList();
  }

  /** Runs in the namespace. */
  static final class Droplet {
    private Droplet() {}

    @SuppressWarnings("SystemOut")
    public static void main(String[] args) throws Exception {
      assertEquals(0, new ProcessBuilder("sh", "-ec", NETWORK).inheritIO().start().waitFor());
      for (String[] row : cases()) {
        Path dir = Files.createTempDirectory("droplet");
        try {
          System.out.println("= " + row[0] + ": " + outcome(prepare(dir, row[1]), row[2]));
        } finally {
          FileTree.delete(dir);
        }
      }
    }

    private static String prepare(Path dir, String given) throws Exception {
      NodeFiles files = new NodeFiles(dir);
      Files.createDirectories(files.home());
      String yaml = "dataDir: " + dir + "\ndiscovery: {type: some/plugin}\n";
      String[] file = given.split("=", 2);
      if (file.length == 1) {
        return yaml + given;
      }
      Files.createDirectories(files.member());
      Files.writeString(files.address(), "10.10.0.5");
      Files.writeString(files.home().resolve(file[0]), file[1]);
      return yaml;
    }

    private static String outcome(String yaml, String answer) throws Exception {
      List<HostPort> peers =
          Stream.of(answer.split(" ", -1)).map(peer -> HostPort.parse(peer, 7980)).toList();
      LoadResult.Loaded first = load(yaml);
      Configuration running =
          new DiscoveredAddress(first)
              .select(peers)
              .map(host -> LiveUpdate.readdressed(first.configuration(), host))
              .orElse(first.configuration());
      LoadResult.Loaded next = load(yaml);
      assertEquals(next.configuration(), running);
      return running.host()
          + new DiscoveredAddress(next)
              .mismatch(peers)
              .filter(any -> !peers.contains(running.network().gossip().advertised()))
              .map(found -> ", " + found.remedy().split(",", 2)[0])
              .orElse("");
    }

    private static LoadResult.Loaded load(String yaml) {
      LoadResult result =
          new ConfigurationLoader(Set.of())
              .load(new ConfigurationSource.StandardInput(yaml), Map.of());
      assertEquals(List.of(), result.problems());
      return (LoadResult.Loaded) result;
    }
  }
}
