package sh.crit.e2d.keyspace.internal.usage;

import java.util.function.ToLongFunction;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;

/**
 * Sums up the database records under one prefix: in total, by part, and by Kubernetes namespace. A
 * part is a Kubernetes resource, a subprefix up to the next slash, or a single key.
 *
 * <p>A report shows the 50 largest parts, and the others as one sum. Names are truncated 512 bytes
 * after the prefix. If there are more than 10,000 parts, a part with less than about 0.02 % of the
 * total may be missing, and its rates may be too low. The list of the busiest keys has the same
 * limitation, but the totals and the largest keys are exact.
 */
final class Breakdown {
  /** The memory limit of a table, which holds about 10,000 groups. */
  static final long TABLE_BYTES = 2 << 20;

  final KeyGroup total;
  final GroupTable parts;
  final GroupTable namespaces;
  private final boolean spansResources;

  Breakdown(String prefix, ToLongFunction<KeyGroup> weight) {
    this(prefix, new GroupTable(TABLE_BYTES, weight), new GroupTable(TABLE_BYTES, weight));
  }

  private Breakdown(String prefix, GroupTable parts, GroupTable namespaces) {
    this.total = new KeyGroup(prefix);
    this.parts = parts;
    this.namespaces = namespaces;
    this.spansResources = KubernetesKey.ROOT.startsWith(prefix);
  }

  /** Counts a record, and returns the name of the part that its key belongs to. */
  String add(String key, KeyRecord record, boolean live) {
    String part = Prefixes.part(key, total.name.length());
    total.add(record, live);
    parts.add(part, record, live);
    if (spansResources && key.startsWith(KubernetesKey.ROOT) && part.endsWith("/")) {
      int end = key.indexOf('/', part.length());
      if (end > part.length()) {
        namespaces.add(Prefixes.cut(key.substring(part.length(), end), 0), record, live);
      }
    }
    return part;
  }

  Breakdown forRecount() {
    return new Breakdown(total.name, parts.forRecount(), namespaces.forRecount());
  }
}
