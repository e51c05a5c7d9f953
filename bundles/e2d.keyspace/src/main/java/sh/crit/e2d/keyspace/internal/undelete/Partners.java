package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.keys.KubernetesKey;
import sh.crit.e2d.keyspace.internal.past.KeyState;
import sh.crit.e2d.keyspace.internal.past.Past;
import sh.crit.e2d.keyspace.internal.undelete.ApiObject.Origin;

/**
 * Adds partners to the state that an undelete restores: the absent volumes of selected PVCs, and
 * the absent PVCs of selected volumes. Kubernetes erases a volume that is restored alone, and a PVC
 * is useless without its volume.
 *
 * <p>If volumes or PVCs were deleted directly in etcd, and the PVC's owner has an owner itself, the
 * volume needs a second undelete, and the plan says so. The operator runs it with --at, once the
 * garbage collector has left the PVC alone for a minute. An encrypted volume is restored only with
 * a readable PVC that refers to it, or with all keys of its API server.
 */
final class Partners {
  /** The search for a partner's deletion goes back at most this many revisions before the state. */
  private static final long MAX_EARLIER_REVISIONS = 10_000;

  private final Undeletion order;
  private final Past.Reading past;
  private final LiveKeys live;

  /**
   * The partners that have not been found yet, each with the UID of the PVC that it is or is bound
   * to.
   */
  private final Map<Bytes, String> wanted = new HashMap<>();

  private final KeyTally added = new KeyTally();
  private final KeyTally erased = new KeyTally();

  Partners(Undeletion order, Past.Reading past, LiveKeys live) {
    this.order = order;
    this.past = past;
    this.live = live;
  }

  /** Returns the state extended by the partners of its objects. Closes the state on a failure. */
  KeyState addTo(KeyState state) throws E2dException {
    KeyState joined =
        StateChoice.closingOnFailure(
            state,
            () -> {
              ObjectState selected = ObjectState.returning(state, order.roots());
              state.forEach((place, key) -> want(key, selected));
              return join(state, state.revision());
            });
    return StateChoice.closingOnFailure(
        joined, () -> join(joined, beforeDeletion(state.revision())));
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    added.addLine(
        lines,
        "volumes and PVCs are restored together, so the plan includes ",
        " that you did not select");
    erased.addLine(lines, "Kubernetes has erased the data of ", ", whose PVCs will be Lost");
    return lines;
  }

  private void want(KeyState.Key key, ObjectState selected) throws E2dException {
    if (order.roots().object(key.name()).filter(Storage::isEither).isEmpty()) {
      return;
    }
    ApiObject object = selected.read(key).orElseThrow();
    Optional<Storage.Binding> binding =
        Storage.binding(object).filter(any -> !Storage.phase(object).matches("Released|Failed"));
    Optional<Bytes> partner =
        binding.map(it -> it.claim().key()).or(() -> Storage.volumeOf(object));
    if (partner.isEmpty() || order.selects(partner.get()) || live.get(partner.get()).isPresent()) {
      return;
    }
    Optional<ObjectMeta> now = live.get(key.name()).flatMap(entry -> ObjectMeta.of(entry.value()));
    // Skip the partner if the selected object was recreated, because the new object has no use for
    // it.
    if (now.filter(meta -> !meta.uid().equals(object.uid())).isEmpty()) {
      wanted.put(partner.get(), binding.map(Storage.Binding::uid).orElse(object.uid()));
    }
  }

  /**
   * Returns the revision before the missing partners were deleted; 0 if unknown. They may have been
   * deleted before the selected keys, if one command deleted the volumes and the next the PVCs.
   */
  private long beforeDeletion(long revision) throws E2dException {
    Set<Bytes> open = new HashSet<>(wanted.keySet());
    BackwardChanges changes = new BackwardChanges(past, order.roots(), open::contains, revision);
    BackwardChanges.Horizon near = at -> !open.isEmpty() && at > revision - MAX_EARLIER_REVISIONS;
    long before = 0;
    for (var step = changes.next(near); step.isPresent(); step = changes.next(near)) {
      if (open.remove(step.get().key())) {
        before = step.get().revision() - 1;
      }
    }
    return before;
  }

  private KeyState join(KeyState state, long revision) throws E2dException {
    if (wanted.isEmpty() || revision == 0) {
      return state;
    }
    KeyState others = past.stateAtOrBefore(wanted::containsKey, revision);
    Set<Bytes> names = StateChoice.closingOnFailure(others, () -> choose(others));
    return new JoinedState(state, others, names);
  }

  private Set<Bytes> choose(KeyState others) throws E2dException {
    Set<Bytes> names = new LinkedHashSet<>();
    Set<Bytes> reclaimed = new HashSet<>();
    ObjectState.returning(others, order.roots())
        .forEach((key, partner) -> {
          String uid = Storage.binding(partner).map(Storage.Binding::uid).orElse(partner.uid());
          // An encrypted PVC is not added, because nothing shows whether its owners exist.
          if (wanted.remove(key.name()).equals(uid)
              || (partner.isEncrypted() && Storage.isVolume(partner.id()))) {
            names.add(key.name());
            if (isReclaimed(partner)) {
              reclaimed.add(key.name());
            }
          }
        });
    followVolumes(names, others.revision(), reclaimed);
    names.forEach(name -> (reclaimed.contains(name) ? erased : added).add(name));
    names.removeAll(reclaimed);
    return names;
  }

  /**
   * Updates {@code reclaimed}, the volumes that Kubernetes has deleted together with their data,
   * from the last version of each volume in the history.
   */
  private void followVolumes(Set<Bytes> names, long after, Set<Bytes> reclaimed)
      throws E2dException {
    if (names.isEmpty()) {
      return;
    }
    past.changes(
        names::contains,
        after,
        past.latest(),
        (revision, change) -> {
          if (change instanceof EtcdChanges.Put put) {
            KubernetesKey id = order.roots().object(put.key()).orElseThrow();
            if (isReclaimed(ApiObject.of(put.key(), id, put.value(), Origin.CHANGED))) {
              reclaimed.add(put.key());
            } else {
              reclaimed.remove(put.key());
            }
          }
        });
  }

  private static boolean isReclaimed(ApiObject volume) {
    return Storage.erases(volume)
        && (volume.isTerminating() || Storage.phase(volume).equals("Released"));
  }
}
