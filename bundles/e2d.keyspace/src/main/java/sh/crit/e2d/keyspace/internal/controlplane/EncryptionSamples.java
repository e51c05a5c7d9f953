package sh.crit.e2d.keyspace.internal.controlplane;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KeyText;
import sh.crit.e2d.keyspace.internal.values.Fields;

/**
 * Keeps the first bytes of encrypted Kubernetes objects, which are enough to test an encryption
 * key.
 *
 * <p>A key's name may have been reused with another secret, so one object per name is not enough.
 * All objects are kept up to a limit. Beyond it, each combination of resource and key name keeps
 * its oldest object, its newest, and an evenly spaced sample of the others.
 */
final class EncryptionSamples {
  static final String IDENTITY = "identity";

  private static final int HEAD_BYTES = 384;
  private static final int MAX_SAMPLES = 10_000;
  private static final int MAX_GROUPS = 5000;

  private final Map<Group, Series> groups =
      new TreeMap<>(Comparator.comparing(Group::key).thenComparing(Group::resource));
  private int kept;
  private long stride = 1;
  private boolean complete = true;

  /** The objects of a resource that use one encryption key, such as {@code aescbc:v1:key1}. */
  record Group(String resource, String key) {}

  private record Sample(long index, long revision, Bytes head) {}

  private static final class Series {
    private final List<Sample> selection = new ArrayList<>();
    private Sample oldest;
    private Sample newest;
    private long count;
  }

  void add(String resource, long revision, Bytes value) {
    Bytes head = Bytes.of(value.toArray(), 0, Math.min(value.size(), HEAD_BYTES));
    Group group = new Group(resource, Fields.encryptionKey(head).map(KeyText::of).orElse(IDENTITY));
    if (groups.size() >= MAX_GROUPS && !groups.containsKey(group)) {
      complete = false;
      return;
    }
    Series series = groups.computeIfAbsent(group, any -> new Series());
    Sample sample = new Sample(++series.count, revision, head);
    if (series.oldest == null || revision < series.oldest.revision()) {
      series.oldest = sample;
    }
    if (series.newest == null || revision > series.newest.revision()) {
      series.newest = sample;
    }
    if (!group.key().equals(IDENTITY) && sample.index() % stride == 0) {
      series.selection.add(sample);
      if (++kept > MAX_SAMPLES) {
        halve();
      }
    }
  }

  private void halve() {
    stride *= 2;
    kept = 0;
    for (Series series : groups.values()) {
      series.selection.removeIf(sample -> sample.index() % stride != 0);
      kept += series.selection.size();
    }
  }

  Set<Group> groups() {
    return groups.keySet();
  }

  List<Bytes> heads(Group group) {
    Series series = groups.get(group);
    return Stream.concat(Stream.of(series.oldest, series.newest), series.selection.stream())
        .map(Sample::head)
        .distinct()
        .toList();
  }

  boolean isComplete() {
    return complete;
  }
}
