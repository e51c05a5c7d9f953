package sh.crit.e2d.core.internal.engine.discovery;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.core.internal.engine.observe.MemberNames;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.spi.discovery.PartialAnswer;

/**
 * Wraps discovery, and gives gossip seed addresses even when discovery fails, so that the node can
 * still join a cluster. The seeds are the peers of the partial result and of the last complete one.
 * If discovery has never succeeded, the members listed in the local etcd data are added, because
 * discovery may depend on their cluster. The failure is still thrown, so the decision rules treat
 * the set of peers as unknown. Only one request may run at a time.
 */
public final class SeedingDiscovery {
  private final Discovery discovery;
  private final Consumer<List<HostPort>> seeds;
  private volatile List<HostPort> complete = List.of();
  private volatile List<Member> members = List.of();
  private volatile int gossipPort;

  public SeedingDiscovery(Discovery discovery, Consumer<List<HostPort>> seeds) {
    this.discovery = discovery;
    this.seeds = seeds;
  }

  /**
   * Sets the members listed in the local etcd data. Their nodes are assumed to use the same gossip
   * port as this node.
   */
  public void members(List<Member> inData, int ownPort) {
    gossipPort = ownPort;
    members = inData;
  }

  private Stream<HostPort> atMembers() {
    return members.stream()
        .flatMap(member -> member.peerUrls().stream())
        .map(url -> new HostPort(MemberNames.address(url).host(), gossipPort));
  }

  public List<HostPort> ask() throws E2dException {
    try {
      complete = discovery.ask();
      return complete;
    } catch (E2dException e) {
      List<HostPort> some =
          Stream.concat(
                  PartialAnswer.of(e).peers().stream(),
                  complete.isEmpty() ? atMembers() : Stream.empty())
              .toList();
      if (!some.isEmpty()) {
        seeds.accept(Stream.concat(complete.stream(), some.stream()).distinct().toList());
      }
      throw e;
    }
  }
}
