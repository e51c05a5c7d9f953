package sh.crit.e2d.snapshot.internal.osgi;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/**
 * A storage provider that is created when a URL with one of its schemes is first used, on the
 * calling thread. A plugin's constructor may be slow or hang, and users of other plugins must not
 * wait for it. Safe for several threads.
 */
final class LazyStorage implements StorageProvider {
  private final BundleContext context;
  private final ServiceReference<StorageProvider> reference;
  private final AtomicReference<StorageProvider> made = new AtomicReference<>();

  LazyStorage(BundleContext context, ServiceReference<StorageProvider> reference) {
    this.context = context;
    this.reference = reference;
  }

  @Override
  public boolean accepts(String url) {
    String scheme = url.split(":", 2)[0].toLowerCase(Locale.ROOT);
    return schemes().contains(scheme) && isMade() && made.get().accepts(url);
  }

  private List<String> schemes() {
    Object all = reference.getProperty(SCHEMES_PROPERTY);
    return all instanceof String[] several ? List.of(several) : List.of(String.valueOf(all));
  }

  @Override
  public Store open(String url) throws E2dException {
    if (!isMade()) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "snapshot.store",
          url,
          "the storage bundle for '" + url + "' was just removed");
    }
    return made.get().open(url);
  }

  /**
   * Gets the provider on first use, and returns whether it is available. The service is kept,
   * because OSGi deactivates a component without users, and its state would be lost.
   */
  private boolean isMade() {
    if (made.get() == null) {
      made.set(context.getService(reference));
    }
    return made.get() != null;
  }
}
