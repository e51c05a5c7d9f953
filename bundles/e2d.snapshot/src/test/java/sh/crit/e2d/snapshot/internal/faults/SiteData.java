package sh.crit.e2d.snapshot.internal.faults;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The data directory of a cluster. Each write adds a key of its own, so the keys of a restored
 * state show whose writes it has.
 *
 * @param base the state at the bootstrap or the restore
 * @param marker of the restore; or empty
 */
record SiteData(
    ModelEtcd.State base, List<String> writes, long term, String version, String marker) {
  static SiteData of(ModelEtcd.State base, String marker) {
    return new SiteData(base, List.of(), 2, "3.5.30", marker);
  }

  long revision() {
    return base.revision() + writes.size();
  }

  SiteData with(String key) {
    return new SiteData(
        base, Stream.concat(writes.stream(), Stream.of(key)).toList(), term, version, marker);
  }

  SiteData elected() {
    return new SiteData(base, writes, term + 1, version, marker);
  }

  SiteData upgraded() {
    return new SiteData(base, writes, term, "3.6.11", marker);
  }

  boolean has(long revision) {
    return revision >= base.revision() && revision <= revision();
  }

  String keyOf(long revision) {
    return writes.get((int) (revision - base.revision() - 1));
  }

  ModelEtcd.State at(long revision) {
    Map<String, String> keys = new TreeMap<>(base.keys());
    writes.subList(0, (int) (revision - base.revision())).forEach(key -> keys.put(key, ""));
    return new ModelEtcd.State(base.clusterId(), revision, keys);
  }
}
