package sh.crit.e2d.keyspace.internal.deletions;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords.Value;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;

/**
 * Finds mass deletions in the stream of changes to keys without leases. It has no clock and does no
 * I/O, and its memory is bounded. Used by one thread.
 *
 * <p>Its fields and all nested objects are saved as JSON, so that detection continues after a
 * restart.
 */
final class DeletionDetector {
  /** How many mass deletions are remembered. */
  static final int KEPT = 100;

  /**
   * Kubernetes resources whose objects controllers routinely delete by the hundred: in a rollout,
   * in a drain, or after jobs have finished.
   */
  private static final Set<String> SHORT_LIVED =
      Set.of(
          "certificatesigningrequests",
          "controllerrevisions",
          "csistoragecapacities",
          "endpoints",
          "endpointslices",
          "ipaddresses",
          "jobs",
          "leases",
          "pods",
          "replicasets",
          "resourceclaims",
          "volumeattachments",
          "ciliumendpoints.cilium.io",
          "ciliumidentities.cilium.io",
          "ephemeralreports.reports.kyverno.io",
          "ipamhandles.crd.projectcalico.org",
          "pipelineruns.tekton.dev",
          "policyreports.wgpolicyk8s.io",
          "taskruns.tekton.dev",
          "workflows.argoproj.io",
          "workflowtaskresults.argoproj.io");

  private final RecentCreations recent = new RecentCreations();
  private final RangeDeletions ranges = new RangeDeletions();
  private final Teardowns teardowns = new Teardowns();
  private final GradualDeletions gradual = new GradualDeletions();
  private final List<MassDeletion> ended = new ArrayList<>();

  /**
   * The deletions of the current revision, up to {@code DeletedKeys.MANY} of them. They can be
   * classified only when the revision is complete.
   */
  private final List<DeletedKeys> pending = new ArrayList<>();

  /** The summary of all deletions of the current revision. */
  private DeletedKeys sum;

  private long from;
  private long to;

  /** Sets the times between which the next records were written, in milliseconds since 1970. */
  void between(long fromMillis, long toMillis) {
    from = Math.min(fromMillis, toMillis);
    to = toMillis;
  }

  /** Processes the next record. Only the values of namespaces and CRDs are read. */
  void take(KeyRecord record, Value value) throws E2dException {
    long revision = record.revision();
    if (!pending.isEmpty() && revision != sum.last()) {
      finishRevision();
    }
    String path = KeyPaths.of(record.key().toArray());
    DeletedKeys key =
        new DeletedKeys(path, record.deletion() ? 1 : 0, revision, revision, from, to);
    if (record.deletion()) {
      sum = pending.isEmpty() ? key : sum.plus(key);
      if (pending.size() < DeletedKeys.MANY) {
        pending.add(key);
      }
      return;
    }
    Optional<KubernetesKey> object = KubernetesKey.of(KeyPaths.bytes(path));
    Optional<DeletionScope> defined = object.flatMap(DeletionScope::definedBy);
    if (defined.isPresent()) {
      teardowns.written(defined.get(), Teardowns.Mark.in(value.read()), key, this::keep);
    }
    if (record.version() == 1) {
      recent.add(path);
      ranges.created(path);
      object.ifPresent(created -> teardowns.created(created, this::keep));
      gradual.created(scopes(path, object), this::keep);
    }
  }

  /**
   * Classifies the pending revision, and ends the mass deletions that have been idle long enough.
   */
  void settle() {
    if (!pending.isEmpty()) {
      finishRevision();
    }
    ranges.settle(to, this::keep);
    teardowns.settle(to, this::keep);
    gradual.settle(to, this::keep);
    recent.age(to);
  }

  List<MassDeletion> ended() {
    return List.copyOf(ended);
  }

  /** Returns the mass deletions in progress. Their key count and their scope may still grow. */
  List<MassDeletion> underWay() {
    return Stream.of(ranges.underWay(), teardowns.underWay(), gradual.underWay())
        .flatMap(some -> some)
        .toList();
  }

  private void finishRevision() {
    Optional<KubernetesKey> objects =
        sum.count() == 1
            ? Optional.empty()
            : KubernetesKey.ofPrefix(KeyPaths.bytes(KeyPaths.directory(sum.prefix())));
    if (objects.filter(range -> !range.namespace().isEmpty()).isPresent()) {
      // Count this range as one step of a larger deletion, because deleting a namespace directly in
      // etcd takes one range deletion per resource.
      deletedStep(sum, objects, DeletionScope.of(objects.get()));
    } else if (sum.count() >= DeletedKeys.MANY) {
      ranges.deleted(sum, pending.get(0), recent, this::keep);
      recent.subtract(sum);
    } else if (sum.count() > 1 && ranges.takeRest(sum)) {
      recent.subtract(sum);
    } else {
      pending.forEach(this::deletedAlone);
    }
    pending.clear();
  }

  private void deletedAlone(DeletedKeys key) {
    Optional<KubernetesKey> object = KubernetesKey.of(KeyPaths.bytes(key.prefix()));
    deletedStep(key, object, scopes(key.prefix(), object));
  }

  private void deletedStep(
      DeletedKeys key, Optional<KubernetesKey> object, List<DeletionScope> scopes) {
    if (object.isEmpty() || !teardowns.take(object.get(), key, !scopes.isEmpty(), this::keep)) {
      gradual.deleted(key, scopes, recent, this::keep);
    }
    recent.subtract(key);
  }

  /**
   * Returns the scopes that a key counts toward: its directories, or the scopes of its Kubernetes
   * object. A short-lived object has none.
   */
  private static List<DeletionScope> scopes(String path, Optional<KubernetesKey> object) {
    if (object.isEmpty()) {
      return KeyPaths.directories(path).stream().map(DeletionScope::prefix).toList();
    }
    return SHORT_LIVED.contains(object.get().resource())
        ? List.of()
        : DeletionScope.of(object.get());
  }

  private void keep(MassDeletion deletion) {
    ended.add(deletion);
    if (ended.size() > KEPT) {
      ended.remove(0);
    }
  }
}
