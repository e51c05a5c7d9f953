package sh.crit.e2d.snapshot.internal.store;

import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Viewpoint;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;

/**
 * A backup store, and what this node knows about it. Thread-safe.
 *
 * @param encrypted whether the store's backups must be encrypted
 */
public record KnownStore(
    String url,
    Stores stores,
    CatalogCache cache,
    Supplier<Viewpoint> viewpoint,
    UsedStores used,
    BackupStatus status,
    boolean encrypted,
    InheritedEncryption inheritance,
    InstantSource clock) {
  public static KnownStore of(
      String url, Stores stores, BackupSettings settings, InstantSource clock) {
    UsedStores used = new UsedStores(settings.slot().own(settings.files().seenBackups()), url);
    BackupStatus status = new BackupStatus(url, settings.interval(), settings.auto(), clock);
    return new KnownStore(
        url,
        stores,
        new CatalogCache(),
        () -> Viewpoint.NONE,
        used,
        status,
        settings.form().encrypted(),
        settings.inheritance(),
        clock);
  }

  public KnownStore seenFrom(Supplier<Viewpoint> other) {
    return new KnownStore(url, stores, cache, other, used, status, encrypted, inheritance, clock);
  }

  public Catalog open() throws E2dException {
    return new Catalog(stores.open(url), cache, viewpoint);
  }

  /** Opens the store, wrapped in a {@link ProgressStore} that reports progress to {@code sign}. */
  public Catalog open(Consumer<Duration> sign) throws E2dException {
    return new Catalog(new ProgressStore(stores.open(url), sign::accept), cache, viewpoint);
  }
}
