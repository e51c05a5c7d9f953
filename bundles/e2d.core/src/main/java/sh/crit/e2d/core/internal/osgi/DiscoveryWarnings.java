package sh.crit.e2d.core.internal.osgi;

import static sh.crit.e2d.core.internal.osgi.ProviderDiscovery.STATIC;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.core.internal.osgi.ProviderDiscovery.ProviderState;
import sh.crit.e2d.core.internal.osgi.ProviderDiscovery.Selection;
import sh.crit.e2d.internal.cluster.PeerSighting;

/** Builds the warnings about discovery problems that need the operator. */
final class DiscoveryWarnings {
  /** The time within which nodes that start together are expected to reach each other. */
  private static final long UNSEEN_NANOS = Duration.ofSeconds(30).toNanos();

  private static final Set<String> STATIC_TYPES = Set.of(STATIC, "file");

  private DiscoveryWarnings() {}

  /**
   * Returns at most one warning about a discovery provider that is registered.
   *
   * @param advertised the addresses that nodes announce, with this node's first
   */
  static List<String> of(
      ProviderState now, long nanos, List<HostPort> advertised, List<PeerSighting> sightings) {
    String type = now.selection().type();
    ProviderBackoff backoff = now.backoff();
    return backoff
        .lasting(nanos)
        .map(time -> failing(type, time, backoff.failure()))
        .or(() -> nothingFound(now))
        .or(() -> nobodyReachable(now, nanos, advertised, sightings))
        .stream()
        .toList();
  }

  /**
   * Warns if a cloud provider finds no nodes, because it should find at least this node. Static
   * lists are exempt, because they may leave this node out.
   */
  private static Optional<String> nothingFound(ProviderState now) {
    Selection asked = now.selection();
    String by = asked.matches().isEmpty() ? "" : " by " + String.join(", ", asked.shown());
    return now.found().filter(List::isEmpty).isPresent() && !STATIC_TYPES.contains(asked.type())
        ? Optional.of(
            "discovery.type: '"
                + asked.type()
                + "' finds no nodes"
                + by
                + ", not even this node; correct discovery.matches, and check"
                + " with e2d discover which nodes are excluded")
        : Optional.empty();
  }

  /**
   * Warns if no discovered node is reachable, as when all nodes have new addresses and look for
   * each other at the old ones.
   */
  private static Optional<String> nobodyReachable(
      ProviderState now, long nanos, List<HostPort> advertised, List<PeerSighting> sightings) {
    List<HostPort> own = advertised.stream().limit(1).toList();
    String others =
        now.found().orElse(List.of()).stream()
            .filter(address -> !own.contains(address))
            .map(HostPort::toString)
            .collect(Collectors.joining(", "));
    long before = nanos - UNSEEN_NANOS;
    boolean alone =
        now.sinceNanos() - before < 0
            && sightings.stream().allMatch(other -> other.lastSeenNanos() - before < 0);
    return alone && !own.isEmpty() && !others.isEmpty()
        ? Optional.of(
            "discovery: no node answers at "
                + others
                + (STATIC_TYPES.contains(now.selection().type())
                    ? "; if the nodes have other addresses now, write those "
                        + (now.selection().type().equals(STATIC)
                            ? "as discovery.initialPeers"
                            : "into the file that discovery reads")
                    : "; check that the nodes can connect to each other there"))
        : Optional.empty();
  }

  private static String failing(String type, Duration time, E2dException failure) {
    return ("discovery.type: '%s' has failed for %s: %s; known nodes stay known, and discovery is"
            + " retried")
        .formatted(type, HumanText.seconds(time.toSeconds()), failure.getMessage());
  }

  static String missing(String type, List<String> available) {
    return WaitingState.PLUGIN.of("discovery.type: '" + type + "': no bundle provides it")
        + "; available are: "
        + String.join(", ", available);
  }
}
