package sh.crit.e2d.keyspace.internal.usage;

import java.util.List;
import java.util.Map;

/**
 * The cached result of counting the keys under one prefix. All lists are sorted largest first.
 *
 * @param parts the sums by resource, subprefix or key. More are kept than are shown, so that the
 *     sizes of frequently written parts are known
 * @param below the counts for those parts that this scan already breaks down, so that they need no
 *     scan of their own
 */
record KeyCount(
    KeyGroup total,
    List<KeyGroup> parts,
    List<KeyGroup> namespaces,
    List<KeyGroup> largestKeys,
    Map<String, KeyCount> below) {

  static final int SHOWN_PARTS = 50;

  /** Returns the part with this name, or an empty group if it was not kept. */
  KeyGroup part(String name) {
    return parts.stream()
        .filter(part -> part.name.equals(name))
        .findAny()
        .orElseGet(() -> new KeyGroup(name));
  }
}
