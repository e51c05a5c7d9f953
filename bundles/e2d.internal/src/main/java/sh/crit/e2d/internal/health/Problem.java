package sh.crit.e2d.internal.health;

import java.util.List;

/**
 * A problem of the cluster.
 *
 * @param nodes the affected nodes; empty if the problem belongs to no particular node
 * @param summary the problem in a few words, without the names of keys
 * @param store the name of the affected backup store if there are two; otherwise empty
 */
public record Problem(Cause cause, List<String> nodes, String summary, String store) {
  static Problem of(Cause cause, List<String> nodes) {
    String verb = nodes.size() > 1 ? "are" : "is";
    return new Problem(cause, nodes, cause.summary.formatted(names(nodes), verb), "");
  }

  /** Returns this problem as that of one of two stores. */
  Problem in(String name) {
    return new Problem(cause, nodes, name + ": " + summary, name);
  }

  /** Lists names in the form "a, b and c". */
  public static String names(List<String> names) {
    int last = names.size() - 1;
    return switch (last) {
      case -1 -> "a node";
      case 0 -> names.getFirst();
      default -> String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    };
  }
}
