package sh.crit.e2d.internal.node;

import java.util.List;

/**
 * The result of discovery, for operators.
 *
 * @param type the value of {@code discovery.type}
 * @param matches the entries of {@code discovery.matches}, each as {@code name=value}
 * @param peers the gossip addresses, {@code host:port}, with resolved names if possible
 * @param leftOut the results that were rejected as peers, one line each with the reason
 * @param problem why discovery failed, in one line; empty if it succeeded
 * @param tookMillis how long discovery took, in milliseconds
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
