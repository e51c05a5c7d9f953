package sh.crit.e2d.itests.harness;

import java.util.List;
import sh.crit.e2d.testkit.net.FreePorts;

/** The ports of etcd's clients, of etcd's peers, and of gossip. */
public record Ports(int client, int peer, int gossip) {
  static final Ports DEFAULT = new Ports(2379, 2380, 7980);

  /** Returns ports that are free on all these addresses. */
  public static Ports free(List<String> hosts) {
    return new Ports(FreePorts.next(hosts), FreePorts.next(hosts), FreePorts.next(hosts));
  }
}
