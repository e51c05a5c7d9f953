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

/** Opens backup stores through the available storage plugins. Thread-safe. */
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

  /** Returns a view of the same plugins, whose error messages mention this configuration key. */
  public Stores namedBy(String other) {
    return new Stores(providers, wrapper, other);
  }

  /** Returns a view of the same plugins, whose directory stores leave disk space free for etcd. */
  public Stores sparing(LocalDisks disks) {
    return new Stores(
        providers, (url, store) -> disks.guarded(url, wrapper.apply(url, store)), key);
  }

  /**
   * Returns a view of the same plugins, whose stores are read-only. Error messages mention the
   * given configuration key.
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
   * Opens the store at a URL such as {@code snapshot.file}. The caller must close it.
   *
   * @throws E2dException STORAGE_UNUSABLE if no plugin supports the URL; otherwise as {@link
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

  /**
   * Opens the store that a command-line flag specifies. An invalid URL is reported as BAD_USAGE.
   */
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

  /** Like {@link #open}, but does not prefix error messages with the configuration key. */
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
