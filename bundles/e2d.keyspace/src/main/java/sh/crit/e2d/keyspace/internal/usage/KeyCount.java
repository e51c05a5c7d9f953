package sh.crit.e2d.keyspace.internal.usage;

import java.util.List;
import java.util.Map;

/**
 * What is kept of one count of a prefix. All lists begin with the largest.
 *
 * @param parts more than are shown, so that busy ones have their sizes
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
