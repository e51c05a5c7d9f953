package sh.crit.e2d.internal.node;

import java.util.List;

/**
 * The result of discovery, for operators.
 *
 * @param type {@code discovery.type}
 * @param matches {@code discovery.matches}, each as {@code name=value}
 * @param peers the gossip addresses, {@code host:port}, with resolved names if possible
 * @param leftOut what was found and is no peer, one line each with the reason
 * @param problem why there is no answer, in one line; empty if there is one
 * @param tookMillis how long it took, in milliseconds
 */
public record DiscoveryView(
    String type,
    List<String> matches,
    List<String> peers,
    List<String> leftOut,
    String problem,
    long tookMillis) {
  public DiscoveryView {
    matches = List.copyOf(matches);
    peers = List.copyOf(peers);
    leftOut = List.copyOf(leftOut);
  }
}
