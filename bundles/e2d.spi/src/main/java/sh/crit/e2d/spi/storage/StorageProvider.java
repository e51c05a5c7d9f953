package sh.crit.e2d.spi.storage;

import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * Opens stores for some URL schemes. A provider is an OSGi service with the property {@link
 * #SCHEMES_PROPERTY}; its bundle lists the same schemes in the manifest header {@code
 * E2D-Storage-Schemes}, which is used to check the configuration before the framework starts.
 *
 * <p><b>Lifecycle.</b> May be registered and unregistered at any time; a store that it has opened
 * can be used until it is closed, or until the provider is unregistered. <b>Threading.</b> Called
 * on any thread. <b>Errors.</b> {@link E2dException} with BAD_CONFIGURATION for an invalid URL,
 * with a correct example. The message mentions no configuration key, because e2d prepends it.
 * <b>Cancellation.</b> {@link #open} sends no request and returns immediately.
 */
@ConsumerType
public interface StorageProvider {
  /** The service property that lists the URL schemes, as an array of strings. */
  String SCHEMES_PROPERTY = "e2d.storage.schemes";

  /**
   * Whether this provider supports the URL; if several support the same scheme, for example https,
   * the first one that accepts the URL is used.
   */
  boolean accepts(String url);

  /**
   * Opens the store of a URL.
   *
   * @param url the configuration's {@code snapshot.file}: the URL of the object, not of its folder
   * @throws E2dException BAD_CONFIGURATION; the message mentions no key, because the caller adds
   *     the key or flag that the URL came from
   */
  Store open(String url) throws E2dException;
}
