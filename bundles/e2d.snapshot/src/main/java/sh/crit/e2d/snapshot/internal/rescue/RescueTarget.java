package sh.crit.e2d.snapshot.internal.rescue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.SmallObjects;
import sh.crit.e2d.snapshot.internal.pipeline.CountedOutput;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * The destination of a rescue, which copies a store as it was at a given time. A marker object is
 * written before the copy and deleted after it. The marker keeps nodes from treating the store as
 * empty or complete, and lets the same rescue resume.
 *
 * <p>Each object that could not be read is replaced by a placeholder, which readers report as
 * damage. If the object were simply left out, its loss could go unnoticed, as with the last
 * incremental backup.
 */
final class RescueTarget {
  /**
   * A placeholder has one byte, because an empty object can be valid. For example, an empty
   * failover record means that there was no failover.
   */
  static final int PLACEHOLDER_BYTES = 1;

  private final Catalog catalog;
  private final Store store;
  private final Store source;
  private final String marker;
  private final String arguments;
  private final Map<String, StoredObject> existing = new HashMap<>();

  private RescueTarget(Catalog catalog, Store source, Instant time) {
    this.catalog = catalog;
    this.store = catalog.store();
    this.source = source;
    this.marker = catalog.names().rescueMarker();
    this.arguments = "--url " + place(source) + " --at " + HumanText.time(time);
  }

  /** Opens the target, which must be empty or hold an incomplete rescue of this source and time. */
  static RescueTarget open(Catalog catalog, Store source, Instant time) throws E2dException {
    RescueTarget target = new RescueTarget(catalog, source, time);
    target.inspect();
    return target;
  }

  private void inspect() throws E2dException {
    Optional<StoredObject> marked = store.find(marker);
    boolean sharesMarker =
        marked.isPresent() && mayBeSource() && source.find(marker).equals(marked);
    if (sharesMarker || catalog.url().equals(source.url(source.newest()))) {
      throw Rescuer.refused(store, "is the source store; specify a new store with --to");
    }
    store.list(store.newest()).stream()
        .filter(o -> belongsToBackups(o.name()))
        .forEach(o -> existing.put(o.name(), o));
    if (marked.isPresent()) {
      existing.put(marker, marked.get());
      String begun = SmallObjects.read(store, marker).lines().findFirst().orElse("");
      if (!begun.equals(arguments)) {
        throw Rescuer.refused(
            store,
            "has another incomplete rescue; resume it with "
                + begun
                + ", or set --to to a new store");
      }
    } else if (!existing.isEmpty() || (mayBeSource() && hasOldVersions())) {
      throw Rescuer.refused(store, "is not empty; specify a new store with --to");
    }
  }

  /** Whether an object has the name in the store's URL, or is in a folder such as NAME.history. */
  private boolean belongsToBackups(String name) {
    String newest = store.newest();
    return name.equals(newest)
        || (name.startsWith(newest + ".") && name.indexOf('/', newest.length()) > 0);
  }

  /**
   * Whether the target may be the source. Two URLs with different settings can refer to the same
   * store.
   */
  private boolean mayBeSource() {
    return place(store).equals(place(source));
  }

  private static String place(Store store) {
    return store.url(store.newest()).split("\\?", 2)[0];
  }

  /**
   * Whether the target has old object versions. This detects a target that is really the source,
   * and looks empty only because everything in it was deleted.
   */
  private boolean hasOldVersions() throws E2dException {
    AtomicBoolean found = new AtomicBoolean();
    if (store.oldVersions().isPresent()) {
      store.oldVersions().get().list(catalog.names().folder(), version -> found.set(true));
    }
    return found.get();
  }

  Catalog catalog() {
    return catalog;
  }

  /** Returns the name in the target for an object of the source. */
  String renamed(String name) {
    return store.newest() + name.substring(source.newest().length());
  }

  /**
   * Writes the marker. Refuses to resume a rescue if a cluster has written to the target meanwhile,
   * because that cluster's backups would be mixed with the copy.
   */
  void begin(List<StoredObject> originals) throws E2dException {
    Map<String, Long> sizes =
        originals.stream().collect(Collectors.toMap(o -> renamed(o.name()), StoredObject::size));
    for (StoredObject object : existing.values()) {
      if (!isFromRescue(object, sizes)) {
        throw Rescuer.refused(
            store,
            "the rescue cannot be resumed, because "
                + object.name()
                + " does not match the source; set --to to a new store");
      }
    }
    if (!existing.containsKey(marker)) {
      SmallObjects.write(
          Rescuer.OPERATION,
          store,
          marker,
          (arguments + "\n").getBytes(StandardCharsets.UTF_8),
          Condition.ABSENT);
    }
  }

  private boolean isFromRescue(StoredObject object, Map<String, Long> sizes) {
    String name = object.name();
    if (List.of(marker, store.newest()).contains(name) || catalog.names().isTransient(name)) {
      return true;
    }
    boolean anySize =
        object.size() == PLACEHOLDER_BYTES || catalog.names().idOfSidecar(name).isPresent();
    return sizes.containsKey(name) && (anySize || sizes.get(name) == object.size());
  }

  /** Whether an earlier run has copied the object. */
  boolean has(StoredObject original) {
    StoredObject copy = existing.get(renamed(original.name()));
    return copy != null && copy.size() != PLACEHOLDER_BYTES;
  }

  void write(StoredObject original, InputStream content) throws E2dException, IOException {
    String name = renamed(original.name());
    try (Upload upload = store.write(name, original.size())) {
      content.transferTo(new CountedOutput(upload.stream(), store.url(name)));
      upload.complete(unchanged(name));
    }
  }

  void writePlaceholder(StoredObject original) throws E2dException {
    String name = renamed(original.name());
    if (!existing.containsKey(name)) {
      SmallObjects.write(
          Rescuer.OPERATION, store, name, new byte[PLACEHOLDER_BYTES], Condition.ABSENT);
    }
  }

  void writeSidecar(Entry backup) throws E2dException {
    catalog.add(backup, unchanged(catalog.names().sidecar(backup.id())));
  }

  private Condition unchanged(String name) {
    return existing.containsKey(name) ? Condition.unchanged(existing.get(name)) : Condition.ABSENT;
  }

  void markComplete() throws E2dException {
    store.delete(marker);
  }
}
