package sh.crit.e2d.snapshot.internal.catalog;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/** Finds the objects in the store's backup folder, and returns them by name. */
record HistoryFolder(Store store, BackupObjectNames names) {

  /** Returns the objects that the store lists. */
  Map<String, StoredObject> listed() throws E2dException {
    Map<String, StoredObject> history = new TreeMap<>();
    store.list(names.folder()).forEach(object -> history.put(object.name(), object));
    return history;
  }

  /**
   * Returns the listed objects, and looks up by name those that an eventually consistent listing
   * may lack. Each backup has a data object and a sidecar (its JSON description). Both are looked
   * up if only one is listed, and also for the backup that was published last.
   */
  Map<String, StoredObject> confirmed(Published published) throws E2dException {
    Map<String, StoredObject> history = listed();
    Set<String> ids = new HashSet<>(published.id().stream().toList());
    for (String name : history.keySet()) {
      names.idOfSidecar(name).or(() -> names.idOfObject(name)).ifPresent(ids::add);
    }
    for (String id : ids) {
      addOneOf(List.of(names.sidecar(id)), history);
      addOneOf(names.objects(id), history);
    }
    return history;
  }

  private void addOneOf(List<String> wanted, Map<String, StoredObject> history)
      throws E2dException {
    for (String name : wanted) {
      if (wanted.stream().noneMatch(history::containsKey)) {
        store.find(name).ifPresent(object -> history.put(name, object));
      }
    }
  }
}
