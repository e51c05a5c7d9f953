package sh.crit.e2d.snapshot.internal.store;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * The backup store in {@code snapshot.restoreFrom} (the source), and the rule for when it is read
 * instead of the cluster's own store. If the cluster's own store cannot be read, it never counts as
 * empty. Thread-safe.
 */
public record RestoreSource(KnownStore own, KnownStore source) {
  public static final String KEY = "snapshot.restoreFrom";

  /** Returns the restore source; empty unless {@code snapshot.restoreFrom} is set. */
  public static Optional<RestoreSource> of(BackupSettings settings, KnownStore own) {
    return settings
        .restoreFrom()
        .map(url -> KnownStore.of(url, own.stores().readOnly(KEY), settings, own.clock()))
        .map(source -> new RestoreSource(own, source));
  }

  /** Whether the cluster's own store has neither a backup nor a part of one. */
  public boolean isOwnEmpty() throws E2dException {
    try (Catalog catalog = own.open()) {
      return catalog.confirmedListing().nothing();
    }
  }

  /**
   * Whether the given backup is to be read from the source. This can be true even after the cluster
   * has made its first backup, because a slow initial member may still have to restore from the
   * source.
   *
   * @param id ID or ID@REVISION; empty for the newest backup
   */
  public boolean provides(String id) throws E2dException {
    return isOwnEmpty() || (!has(own, id) && has(source, id));
  }

  public boolean sourceHas(String id) throws E2dException {
    return has(source, id);
  }

  private static boolean has(KnownStore store, String id) throws E2dException {
    try (Catalog catalog = store.open()) {
      catalog.find(catalog.confirmedListing(), PointId.parse(id).id());
      return true;
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.NOT_FOUND);
      return false;
    }
  }
}
