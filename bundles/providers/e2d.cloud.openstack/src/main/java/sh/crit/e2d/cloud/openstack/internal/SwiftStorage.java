package sh.crit.e2d.cloud.openstack.internal;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.storage.ObjectUrl;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/** Opens backup stores at {@code swift://container/name}. They share a token and connections. */
@Component(property = StorageProvider.SCHEMES_PROPERTY + "=swift")
public final class SwiftStorage implements StorageProvider {
  private static final Pattern CONTAINERS = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._~-]{0,255}");

  private final Keystone keystone;
  private final Limits limits;
  private final HttpApi http;
  private final Map<ObjectUrl, Long> swept = new ConcurrentHashMap<>();

  /**
   * The size and time limits of requests.
   *
   * @param segment the size of a segment in bytes
   * @param manifest the maximum number of segments in one manifest
   * @param timeout how long a request may make no progress
   */
  record Limits(int segment, int manifest, Duration timeout) {
    /**
     * The defaults. Ceph limits an object to one manifest of 1,000 segments, so the segment size is
     * chosen to fit a database of over 8 GiB into that many segments.
     */
    static final Limits USUAL = new Limits(12 << 20, 1000, Duration.ofSeconds(45));
  }

  /** Uses the environment of this process. */
  @Activate
  public SwiftStorage() {
    this(System.getenv(), Limits.USUAL);
  }

  SwiftStorage(Map<String, String> environment, Limits limits) {
    this.keystone = new Keystone(environment);
    this.limits = limits;
    this.http = new HttpApi(SwiftStore.OPERATION, limits.timeout());
  }

  @Deactivate
  void stop() {
    http.close();
  }

  @Override
  public boolean accepts(String url) {
    return url.startsWith("swift://");
  }

  @Override
  public Store open(String url) throws E2dException {
    ObjectUrl at = ObjectUrl.parse(url, CONTAINERS);
    return new SwiftStore(at, http, keystone, limits, () -> sweepIsDue(at));
  }

  /** Whether to delete a store's abandoned segments. Returns true once a day for each store. */
  private boolean sweepIsDue(ObjectUrl at) {
    Long day = Duration.ofNanos(System.nanoTime()).toDays();
    return !day.equals(swept.put(at, day));
  }
}
