package sh.crit.e2d.config.internal.osgi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Tracks how long the other nodes' settings have differed from this node's. Not thread-safe. */
final class Differences {
  /**
   * The time that an operator needs to change all nodes, or that Kubernetes needs to update the
   * files of all pods.
   */
  static final Duration ROLLING_CHANGE = Duration.ofMinutes(2);

  private final Map<String, Long> sinceNanos = new HashMap<>();

  /** Formats the settings as a node sends them to others. */
  static String text(Map<String, String> settings) {
    return settings.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
  }

  /**
   * Returns a warning for each key that has differed for longer than a rolling change takes.
   *
   * @param answers the settings of the other nodes in the format of {@link #text}, by node name
   */
  List<String> warnings(Map<String, String> own, Map<String, String> answers, long nanos) {
    Map<String, List<String>> nodes = new TreeMap<>();
    answers.forEach((node, text) ->
        text.lines()
            .map(line -> line.split("=", 2))
            .filter(pair -> pair.length == 2 && !own.getOrDefault(pair[0], pair[1]).equals(pair[1]))
            .forEach(pair -> nodes.computeIfAbsent(pair[0], any -> new ArrayList<>()).add(node)));
    sinceNanos.keySet().retainAll(nodes.keySet());
    List<String> lines = new ArrayList<>();
    nodes.forEach((key, names) -> {
      if (nanos - sinceNanos.computeIfAbsent(key, any -> nanos) >= ROLLING_CHANGE.toNanos()) {
        lines.add(
            key
                + " differs between this node and "
                + String.join(", ", names)
                + ", but must be the same on all nodes; compare e2d config get "
                + key
                + " on them, and correct it with e2d config set");
      }
    });
    return lines;
  }
}
