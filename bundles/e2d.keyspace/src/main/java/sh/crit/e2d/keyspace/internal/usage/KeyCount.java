package sh.crit.e2d.keyspace.internal.usage;

import java.util.List;
import java.util.Map;

/**
 * The stored result of counting one prefix. All lists are sorted by size, largest first.
 *
 * @param parts more parts than are shown, so that the sizes of busy parts are known
 * @param below the counts of those parts that need no scan of their own
 */
record KeyCount(
    KeyGroup total,
    List<KeyGroup> parts,
    List<KeyGroup> namespaces,
    List<KeyGroup> largestKeys,
    Map<String, KeyCount> below) {

  static final int SHOWN_PARTS = 50;

  /** Returns a part, which is empty if it was not kept. */
  KeyGroup part(String name) {
    return parts.stream()
        .filter(part -> part.name.equals(name))
        .findAny()
        .orElseGet(() -> new KeyGroup(name));
  }
}
