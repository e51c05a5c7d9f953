package sh.crit.e2d.storage.s3.internal;

import java.time.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.metatype.annotations.Designate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/** Serves {@code s3://bucket/key} and {@code https://region.digitaloceanspaces.com/bucket/key}. */
@Component(
    property = {
      StorageProvider.SCHEMES_PROPERTY + "=s3",
      StorageProvider.SCHEMES_PROPERTY + "=https"
    },
    configurationPid = "sh.crit.e2d.storage.s3",
    // Require the configuration, because without it the component could start with the default
    // endpoint and contact the wrong server.
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = S3Settings.Config.class)
public final class S3Storage implements StorageProvider {
  private final S3Settings settings;

  /** The state that stores share, keyed by the URL's query, which holds a store's own settings. */
  private final Map<String, S3Connection> connections = new ConcurrentHashMap<>();

  /** Called by the OSGi framework at activation, and again whenever the configuration changes. */
  @Activate
  public S3Storage(S3Settings.Config config) throws E2dException {
    this(S3Settings.of(config));
  }

  S3Storage(S3Settings settings) {
    this.settings = settings;
  }

  @Override
  public boolean accepts(String url) {
    return Location.known(url);
  }

  @Override
  public Store open(String url) throws E2dException {
    Location location = Location.parse(url);
    S3Settings own = location.query().isEmpty() ? settings : UrlSettings.parse(location.query());
    S3Connection shared =
        connections.computeIfAbsent(
            location.query(), any -> new S3Connection(Proxies.ofEnvironment()));
    return S3Store.open(location, own, System.getenv(), shared, Clock.systemUTC());
  }
}
