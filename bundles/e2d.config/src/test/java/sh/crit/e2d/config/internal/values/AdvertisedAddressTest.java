package sh.crit.e2d.config.internal.values;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.config.internal.Namespace;

/** The address that is chosen on machines with real interfaces, in a namespace of their own. */
@Tag("long")
class AdvertisedAddressTest {
  /** A kind of machine; its addresses, default route and configured peers; what is expected. */
  private static final String MACHINES =
      """
      nothing but loopback | | 127.0.0.1
      IPv6 alone | eth0 fd66::11/64 | fd66::11
      IPv4 before IPv6 | eth0 fd66::11/64, eth0 10.1.0.5/24 | 10.1.0.5
      a link-local address | eth0 169.254.7.7/16, eth1 10.1.0.5/24 | 10.1.0.5
      a floating address | eth0 10.1.0.100/32, eth0 10.1.0.5/24 | 10.1.0.5
      a floating address of the same network | eth0 10.1.0.5/24, eth0 10.1.0.100/24 | 10.1.0.5
      a cloud whose addresses have no network | eth0 10.1.0.5/32 | 10.1.0.5
      a deprecated address | eth0 fd66::5/64 preferred_lft 0, eth0 fd66::7/64 | fd66::7
      a deprecated address of IPv4 | eth0 10.1.0.5/24 preferred_lft 0, eth0 10.1.0.7/24 | 10.1.0.7
      a deprecated address on the route | eth0 10.1.0.5/24 preferred_lft 0, eth0 10.1.0.7/24, peer 10.1.0.6 | 10.1.0.7
      a bridge of containers | docker0 172.17.0.1/16, eth1 10.1.0.5/24 | 10.1.0.5
      containers alone | docker0 172.17.0.1/16 | 172.17.0.1 of a network inside this machine
      two networks | eth0 10.1.0.5/24, eth1 10.2.0.5/24, default 10.2.0.1 | 10.2.0.5
      two networks of IPv6 | eth0 fd66::5/64, eth1 fd77::5/64, default fd77::1 | fd77::5
      peers in one network | eth0 10.1.0.5/24, eth1 10.2.0.5/24, peer 10.2.0.6 | 10.2.0.5
      peers beside the default | eth0 10.1.0.5/24, eth1 10.2.0.5/24, default 10.2.0.1, peer 10.1.0.6 | 10.1.0.5
      a floating address before the named one | eth0 10.1.0.100/24, eth0 10.1.0.5/24, peer 10.1.0.5, peer 10.1.0.6 | 10.1.0.5
      a floating address as the source | eth0 fd66::3/64, eth0 fd66::100/128, peer fd66::1 | fd66::3
      peers by name beside the default | eth0 10.1.0.5/24, eth1 10.2.0.5/24, default 10.2.0.1, peer etcd-b | 10.1.0.5
      a floating address among the peers | eth0 10.1.0.5/24, eth0 10.1.0.100/32, peer 10.1.0.100, peer 10.1.0.6 | 10.1.0.5
      itself as the only peer | eth0 10.1.0.5/24, eth1 10.2.0.5/24, default 10.1.0.1, peer 10.2.0.5 | 10.2.0.5
      a router's own address | lo 10.9.0.5/32, eth0 169.254.7.7/16 | 10.9.0.5
      a router's address towards its peers | lo 10.9.0.5/32, eth0 10.1.0.5/31, route 10.9.0.6 via 10.1.0.4 src 10.9.0.5, peer 10.9.0.6 | 10.9.0.5
      a balancer's address, which others have too | lo 10.1.0.100/32, eth0 10.1.0.5/24 | 10.1.0.5
      a cloud that names private addresses | eth0 203.0.113.5/24, eth1 10.2.0.5/20, default 203.0.113.1, cloud | 10.2.0.5
      a cloud with public addresses alone | eth0 203.0.113.5/24, docker0 172.17.0.1/16, default 203.0.113.1, cloud | 203.0.113.5
      itself among the peers | eth0 10.1.0.5/24, eth1 10.2.0.5/24, peer 10.1.0.5, peer 10.2.0.6 | 10.2.0.5
      """;

  @Test
  void othersAreToldAnAddressThatTheyReach() throws Exception {
    Map<String, String> expected = new LinkedHashMap<>();
    MACHINES.lines().map(AdvertisedAddressTest::columns).forEach(c -> expected.put(c[0], c[2]));

    String output = Namespace.run(Machines.class);
    Map<String, String> found = new LinkedHashMap<>();
    output
        .lines()
        .filter(line -> line.startsWith("chosen: "))
        .map(line -> columns(line.substring("chosen: ".length())))
        .forEach(c -> found.put(c[0], c[1]));
    assertEquals(expected, found, output);
  }

  private static String[] columns(String line) {
    return line.split("\\s*\\|\\s*", -1);
  }

  /** Runs in the namespace. */
  static final class Machines {
    private Machines() {}

    @SuppressWarnings("SystemOut")
    public static void main(String[] args) throws Exception {
      // Java looks only once whether there is IPv6.
      ip("link set lo up");
      Path hosts = Files.writeString(Files.createTempFile("hosts", ""), "10.1.0.6 etcd-b\n");
      run("mount --bind " + hosts + " /etc/hosts");
      for (String line : MACHINES.lines().toList()) {
        String[] columns = columns(line);
        List<String> peers = new ArrayList<>();
        boolean cloud = false;
        ip("link add docker0 type bridge");
        ip("link set docker0 up");
        for (String device : List.of("eth0", "eth1")) {
          ip("link add " + device + " type veth peer name far-" + device);
          ip("link set far-" + device + " up");
          ip("link set " + device + " up");
        }
        for (String part : columns[1].isEmpty() ? new String[0] : columns[1].split(", ", -1)) {
          String[] words = part.split(" ", 2);
          switch (words[0]) {
            case "peer" -> peers.add(words[1]);
            case "cloud" -> cloud = true;
            case "route" -> ip("route add " + words[1]);
            case "default" -> ip("route add default via " + words[1]);
            default -> ip("addr add dev " + part);
          }
        }
        LocalHostAddresses addresses = new LocalHostAddresses();
        AdvertisedAddress own = addresses.own(peers, cloud);
        String chosen = own.address();
        String inside = "a network inside this machine";
        System.out.println(
            "chosen: "
                + (columns[0] + " | " + chosen)
                + (own.reason().contains(inside) ? " of " + inside : ""));
        if (!chosen.startsWith("127.")
            && !addresses.previous(Optional.of(chosen)).orElseThrow().address().equals(chosen)) {
          throw new IllegalStateException(chosen + " is not kept");
        }
        if (line.startsWith("a floating address |")
            && addresses.previous(Optional.of("10.1.0.100")).isPresent()) {
          throw new IllegalStateException(
              "the floating address of a start without a network is kept");
        }
        if (line.startsWith("a bridge of containers |")
            && addresses.previous(Optional.of("172.17.0.1")).isPresent()) {
          throw new IllegalStateException("the address towards containers is kept");
        }
        if (addresses.previous(Optional.of("127.0.0.1")).isPresent()) {
          throw new IllegalStateException("the address of a first start without a network is kept");
        }
        for (String device : List.of("eth0", "eth1", "docker0")) {
          ip("link del " + device);
        }
        ip("addr flush dev lo scope global");
      }
    }

    private static void ip(String words) throws Exception {
      run("ip " + words);
    }

    private static void run(String line) throws Exception {
      List<String> words = List.of(line.split(" ", -1));
      if (new ProcessBuilder(words).inheritIO().start().waitFor() != 0) {
        throw new IllegalStateException(line);
      }
    }
  }
}
