package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.files.Sha256;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.past.KeyState;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdKeys;

/** Compares a state with the present. It keeps two bits for each key, by its place in the state. */
final class Survey {
  /** Without --overwrite, values are only compared to inform the operator. */
  private static final int MOST_COMPARISONS = 500;

  private static final int MOST_RESOURCES = 1000;

  private final KeyState state;
  private final boolean overwrite;
  private final BitSet absent = new BitSet();
  private final BitSet replaced = new BitSet();
  private final KeyTally returning = new KeyTally();
  private final KeyTally changed = new KeyTally();
  private final KeyTally terminating = new KeyTally();
  private final KeyTally leased = new KeyTally();
  private final KeyTally expired = new KeyTally();
  private final Map<String, Long> resources = new TreeMap<>();
  private final Dependencies dependencies = new Dependencies();
  private int keys;
  private int comparisons;
  private long bytes;

  private Survey(KeyState state, boolean overwrite) {
    this.state = state;
    this.overwrite = overwrite;
  }

  static Survey of(KeyState state, boolean overwrite, LiveKeys live) throws E2dException {
    Survey survey = new Survey(state, overwrite);
    lookUp(state, live, (place, key, modified) -> survey.take(place, key, modified, live));
    survey.forEachWrite((place, key) -> survey.dependencies.provide(key.name()));
    return survey;
  }

  /** Receives a key of the state, and the revision of its last change by now, or 0. */
  interface Presence {
    void take(int place, KeyState.Key key, long modified) throws E2dException;
  }

  /** Asks the cluster for each key of a state, in short requests. */
  static void lookUp(KeyState state, LiveKeys live, Presence receiver) throws E2dException {
    KeyState.Cursor cursor = state.keys();
    int place = 0;
    for (Optional<KeyState.Key> next = cursor.next(); next.isPresent(); ) {
      List<KeyState.Key> batch = new ArrayList<>();
      long size = 0;
      do {
        batch.add(next.get());
        size += LiveKeys.bytes(next.get());
        next = cursor.next();
      } while (next.isPresent() && live.fits(batch.size() + 1, size + LiveKeys.bytes(next.get())));
      long begin = System.nanoTime();
      List<Long> modified = live.modified(batch.stream().map(KeyState.Key::name).toList());
      LiveKeys.rest(begin);
      for (int i = 0; i < batch.size(); i++) {
        receiver.take(place++, batch.get(i), modified.get(i));
      }
    }
  }

  private void take(int place, KeyState.Key key, long modified, LiveKeys live) throws E2dException {
    keys++;
    if (modified == key.modified()) {
      return;
    }
    if (live.hasEnded(key.lease())) {
      expired.add(key.name());
    } else if (modified == 0) {
      absent.set(place);
      returning.add(key.name());
      plan(key);
    } else if ((overwrite || comparisons++ < MOST_COMPARISONS) && differs(key, live)) {
      changed.add(key.name());
      if (overwrite) {
        replaced.set(place);
        plan(key);
      }
    }
  }

  private boolean differs(KeyState.Key key, LiveKeys live) throws E2dException {
    Optional<EtcdKeys.Entry> now = live.get(key.name());
    Bytes value = state.value(key);
    if (!overwrite && now.filter(entry -> ObjectMeta.isTerminating(entry.value())).isPresent()) {
      terminating.add(key.name());
    }
    return now.filter(entry -> entry.value().equals(value) && entry.lease() == key.lease())
        .isEmpty();
  }

  private void plan(KeyState.Key key) throws E2dException {
    bytes += key.name().size() + key.size();
    if (key.lease() != 0) {
      leased.add(key.name());
    }
    Optional<KubernetesKey> object = KubernetesKey.of(key.name());
    if (object.isPresent()) {
      if (resources.size() < MOST_RESOURCES || resources.containsKey(object.get().resource())) {
        resources.merge(object.get().resource(), 1L, Long::sum);
      }
      dependencies.add(key.name(), object.get(), state.value(key));
    }
  }

  /** Passes on the keys that are to be written, with their places. */
  void forEachWrite(BiConsumer<Integer, KeyState.Key> receiver) throws E2dException {
    KeyState.Cursor cursor = state.keys();
    for (int place = 0; place < Math.max(absent.length(), replaced.length()); place++) {
      KeyState.Key key = cursor.next().orElseThrow();
      if (absent.get(place) || replaced.get(place)) {
        receiver.accept(place, key);
      }
    }
  }

  KeyState state() {
    return state;
  }

  Dependencies dependencies() {
    return dependencies;
  }

  boolean replaces(int place) {
    return replaced.get(place);
  }

  int keys() {
    return keys;
  }

  int writes() {
    return absent.cardinality() + replaced.cardinality();
  }

  /** The most that the database grows, whose pages may stay half empty. */
  long growth() {
    return 2 * (bytes + 64L * writes());
  }

  /** What a confirmation agrees to: the state, and the keys that lose their present values. */
  String basis() {
    return state.revision() + " " + Sha256.of(replaced.toByteArray());
  }

  /** What is written. */
  List<String> effects() {
    List<String> lines = new ArrayList<>();
    if (overwrite) {
      changed.tell(lines, "overwrites ", ", and keeps the replaced values in a file on this node");
    }
    returning.tell(lines, "brings back ", "");
    if (writes() == 0) {
      lines.add(
          keys == 0
              ? "writes nothing, because no such key existed in that state"
              : "writes nothing, because no key of that state is missing that could come back");
    } else if (!resources.isEmpty()) {
      lines.add(
          resources.entrySet().stream()
              .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
              .map(each -> String.format(Locale.ROOT, "%,d %s", each.getValue(), each.getKey()))
              .collect(Collectors.joining(", ", "by resource: ", "")));
    }
    return lines;
  }

  /** What is not written, or not for good. */
  List<String> limits() {
    List<String> lines = new ArrayList<>();
    if (!overwrite) {
      changed.tell(
          lines,
          comparisons > MOST_COMPARISONS ? "leaves at least " : "leaves ",
          " with newer values, which --overwrite would take back");
    }
    terminating.tell(lines, "Kubernetes is still deleting ", "; repeat the order afterwards");
    expired.tell(lines, "leaves out ", " whose lease has ended");
    leased.tell(lines, "writes ", " with a lease that still runs");
    if (resources.containsKey("persistentvolumeclaims")) {
      lines.add(
          "no data of volumes comes back: with the reclaim policy Delete it is gone, and the claim will be Lost");
    }
    lines.add("no other key is changed or deleted");
    return lines;
  }
}
