package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.keyspace.KeyNames;

/** Counts keys, and remembers the first few as examples. */
final class KeyTally {
  private static final int EXAMPLES = 3;
  private static final int MAX = 400;

  private final List<String> examples = new ArrayList<>();
  private long count;

  static String name(Bytes key) {
    return KeyNames.quote(key.toArray(), MAX);
  }

  void add(Bytes key) {
    if (count++ < EXAMPLES) {
      examples.add(name(key));
    }
  }

  long count() {
    return count;
  }

  /** Adds the line "{@code before} N keys {@code after}: examples", unless no key was counted. */
  void addLine(List<String> lines, String before, String after) {
    if (count > 0) {
      lines.add(
          before
              + HumanText.keys(count)
              + after
              + ": "
              + String.join(", ", examples)
              + (count > EXAMPLES ? " and others" : ""));
    }
  }
}
