package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.past.KeyState;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;

/**
 * Returns the keys of an undelete plan in portions that fit the heap, in the order of their
 * creation within each namespace. {@link Families} then puts owners first within a portion.
 *
 * <p>CRDs come first, and so does a namespace whose deletion must be stopped. An absent namespace
 * comes last: while it is absent, Kubernetes admits no new object in it, so no controller can take
 * the name of an object that is about to be restored. A volume never comes before its PVC.
 */
final class WriteOrder {
  /** The heap size of a portion, which is enough for about 20,000 objects. */
  static final long PORTION_BYTES = 16 << 20;

  /**
   * The order for keys that were created in the same revision. Earlier resources in this list
   * usually own later ones.
   */
  private static final List<String> DEPENDENTS =
      List.of(
          "deployments",
          "statefulsets",
          "daemonsets",
          "cronjobs",
          "services",
          "replicasets",
          "jobs",
          "controllerrevisions",
          "endpoints",
          "endpointslices",
          "pods",
          "secrets");

  private static final Comparator<Write> ORDER =
      Comparator.comparing(Write::phase)
          .thenComparing(Write::namespace)
          .thenComparing(write -> Storage.isVolume(write.object()))
          .thenComparingLong(write -> write.key().created())
          .thenComparingInt(Write::rank)
          .thenComparingInt(Write::place);

  private static final KubernetesKey NO_OBJECT = KubernetesKey.of("", "", "");

  enum Phase {
    FIRST,
    USUAL,
    LAST
  }

  /**
   * A key that is to be written.
   *
   * @param replaces whether the plan allows replacing the key's current value
   * @param namespace the namespace under which the key is sorted; for a volume, that of its PVC
   */
  record Write(
      int place,
      KeyState.Key key,
      boolean replaces,
      KubernetesKey object,
      String namespace,
      Phase phase,
      int rank) {
    long weight() {
      return 2L * key.name().size() + 700;
    }
  }

  private final Survey survey;
  private final long portionBytes;
  private final TreeSet<Write> portion = new TreeSet<>(ORDER);
  private Optional<Write> from = Optional.empty();
  private Optional<Write> firstLeftOut = Optional.empty();
  private long bytes;
  private boolean ended;

  WriteOrder(Survey survey, long portionBytes) {
    this.survey = survey;
    this.portionBytes = portionBytes;
  }

  /** Returns the next portion, which is empty after the last. */
  List<Write> next() throws E2dException {
    if (!ended) {
      survey.forEachWrite((place, key) -> offer(write(place, key)));
    }
    List<Write> next = new ArrayList<>(portion);
    ended = firstLeftOut.isEmpty();
    from = firstLeftOut;
    // Owners and dependents share a namespace, so a namespace is split only if it fills a whole
    // portion.
    int whole = next.size();
    while (!ended
        && whole > 0
        && next.get(whole - 1).namespace().equals(from.orElseThrow().namespace())) {
      whole--;
    }
    if (whole > 0 && whole < next.size()) {
      from = Optional.of(next.get(whole));
      next = next.subList(0, whole);
    }
    portion.clear();
    firstLeftOut = Optional.empty();
    bytes = 0;
    return next;
  }

  private void offer(Write write) {
    if (from.filter(first -> ORDER.compare(write, first) < 0).isPresent()
        || firstLeftOut.filter(end -> ORDER.compare(write, end) > 0).isPresent()) {
      return;
    }
    portion.add(write);
    bytes += write.weight();
    while (bytes > portionBytes && portion.size() > 1) {
      Write last = portion.pollLast();
      bytes -= last.weight();
      firstLeftOut = Optional.of(last);
    }
  }

  private Write write(int place, KeyState.Key key) throws E2dException {
    KubernetesKey object = survey.roots().object(key.name()).orElse(NO_OBJECT);
    boolean replaces = survey.replaces(place);
    if (Storage.isVolume(object)) {
      ApiObject volume =
          ApiObject.of(key.name(), object, survey.state().value(key), Origin.RETURNING);
      Optional<String> namespace = Storage.binding(volume).map(it -> it.claim().namespace());
      Phase phase = volume.isEncrypted() ? Phase.LAST : Phase.USUAL;
      return new Write(place, key, replaces, object, namespace.orElse(""), phase, 0);
    }
    Phase phase =
        switch (object.resource()) {
          case KubernetesKey.DEFINITIONS -> Phase.FIRST;
          case KubernetesKey.NAMESPACES -> replaces ? Phase.FIRST : Phase.LAST;
          default -> Phase.USUAL;
        };
    int rank = DEPENDENTS.indexOf(object.resource());
    return new Write(place, key, replaces, object, object.namespace(), phase, rank);
  }
}
