package sh.crit.e2d.spi.storage;

import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * Opens backup stores for some URL schemes. A provider is an OSGi service with the property {@link
 * #SCHEMES_PROPERTY}. Its bundle lists the same schemes in the manifest header {@code
 * E2D-Storage-Schemes}, which is used to check the configuration before the OSGi framework starts.
 *
 * <p><b>Lifecycle.</b> May be registered and unregistered at any time; a store that it has opened
 * can be used until the store is closed or the provider is unregistered. <b>Threading.</b> Called
 * on any thread. <b>Errors.</b> {@link E2dException} with BAD_CONFIGURATION for an invalid URL. The
 * message gives an example of a valid URL, and mentions no configuration key, because e2d prepends
 * the key. <b>Cancellation.</b> {@link #open} sends no request and returns immediately.
 */
@ConsumerType
public interface StorageProvider {
  /** The service property that lists the URL schemes, as an array of strings. */
  String SCHEMES_PROPERTY = "e2d.storage.schemes";

  /**
   * Whether this provider supports the URL. If several providers support the same scheme, for
   * example https, the first one that accepts the URL is used.
   */
  boolean accepts(String url);

  /**
   * Opens the store of a URL.
   *
   * @param url the configuration's {@code snapshot.file}: the URL of the object that holds the
   *     newest backup, not of its folder
   * @throws E2dException BAD_CONFIGURATION; the message mentions no configuration key, because the
   *     caller adds the key or flag that the URL came from
   */
  Store open(String url) throws E2dException;
}
