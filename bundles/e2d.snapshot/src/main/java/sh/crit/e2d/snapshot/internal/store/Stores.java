package sh.crit.e2d.snapshot.internal.store;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/** The available storage plugins. Safe for several threads. */
public final class Stores {
  private final List<StorageProvider> providers;
  private final BiFunction<String, Store, Store> wrapper;

  /** The configuration key that error messages mention. */
  private final String key;

  public Stores() {
    this(new CopyOnWriteArrayList<>(), (url, store) -> store, "snapshot.file");
  }

  private Stores(
      List<StorageProvider> providers, BiFunction<String, Store, Store> wrapper, String key) {
    this.key = key;
    this.providers = providers;
    this.wrapper = wrapper;
  }

  /** Returns a live view of the same plugins, whose stores count their traffic. */
  public Stores countedBy(StoreTraffic traffic) {
    return new Stores(providers, traffic::counted, key);
  }

  /** Returns the same plugins, with directory stores that leave space for etcd. */
  public Stores sparing(LocalDisks disks) {
    return new Stores(
        providers, (url, store) -> disks.guarded(url, wrapper.apply(url, store)), key);
  }

  /**
   * Returns the same plugins in read-only form, for the store that the given configuration key
   * specifies.
   */
  public Stores readOnly(String namedBy) {
    return new Stores(providers, (url, store) -> new ReadOnlyStore(store), namedBy);
  }

  public void add(StorageProvider provider) {
    providers.add(provider);
  }

  public void remove(StorageProvider provider) {
    providers.remove(provider);
  }

  public boolean serves(String url) {
    return providers.stream().anyMatch(provider -> provider.accepts(url));
  }

  /**
   * Opens the store of a {@code snapshot.file}; the caller closes it.
   *
   * @throws E2dException STORAGE_UNUSABLE without a plugin for it, else as {@link
   *     StorageProvider#open}
   */
  public Store open(String url) throws E2dException {
    try {
      return openUrl(url);
    } catch (E2dException e) {
      throw new E2dException(
          e.code(), "snapshot.store", e.subject(), key + ": " + e.getMessage(), e);
    }
  }

  /** Opens a store that a flag specifies. A wrong URL is reported as a wrong argument. */
  public Store openArgument(String flag, String url) throws E2dException {
    if (!serves(url)) {
      String message =
          "%s: no storage bundle supports '%s'; use file:///path, s3://bucket/path or the URL of a Space, or add a plugin";
      throw new E2dException(
          ErrorCode.BAD_USAGE, "snapshot.store", url, message.formatted(flag, url));
    }
    try {
      return openUrl(url);
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.BAD_CONFIGURATION);
      throw new E2dException(
          ErrorCode.BAD_USAGE, "snapshot.store", url, flag + ": " + e.getMessage(), e);
    }
  }

  /** Like {@link #open}, for a caller that adds the origin of the URL to errors itself. */
  public Store openUrl(String url) throws E2dException {
    for (StorageProvider provider : providers) {
      if (provider.accepts(url)) {
        return wrapper.apply(url, provider.open(url));
      }
    }
    throw new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        "snapshot.store",
        url,
        WaitingState.PLUGIN.of("no storage bundle supports '" + url + "'").line());
  }
}
