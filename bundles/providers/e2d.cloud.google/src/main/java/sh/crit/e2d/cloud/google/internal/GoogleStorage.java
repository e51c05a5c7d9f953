package sh.crit.e2d.cloud.google.internal;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.TokenRequests;
import sh.crit.e2d.spi.http.Tokens;
import sh.crit.e2d.spi.http.Variables;
import sh.crit.e2d.spi.storage.ObjectUrl;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/** Opens backup stores at {@code gs://bucket/name}. They share connections and a token. */
@Component(property = StorageProvider.SCHEMES_PROPERTY + "=gs")
public final class GoogleStorage implements StorageProvider {
  private static final Pattern BUCKETS = Pattern.compile("[a-z0-9][a-z0-9._-]{1,220}[a-z0-9]");
  private static final String EMULATOR = "STORAGE_EMULATOR_HOST";
  private static final String ENDPOINT = "CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE";

  private final Map<String, String> environment;
  private final HttpApi http;
  private final Tokens tokens;

  /** Uses the environment of this process. */
  @Activate
  public GoogleStorage() {
    this(System.getenv(), Duration.ofSeconds(45));
  }

  GoogleStorage(Map<String, String> variables, Duration timeout) {
    environment = Variables.set(variables);
    http = new HttpApi(GoogleBucket.OPERATION, timeout);
    GoogleCredentials credentials = new GoogleCredentials(environment);
    // Send no real credentials to an emulator. Google's own clients do the same.
    tokens =
        environment.containsKey(EMULATOR)
            ? new Tokens(() -> new Tokens.Token("anonymous", Duration.ofDays(1)))
            : new Tokens(() -> credentials.issue(TokenRequests.repeated(http)));
  }

  @Deactivate
  void close() {
    http.close();
  }

  @Override
  public boolean accepts(String url) {
    return url.startsWith("gs://");
  }

  @Override
  public Store open(String url) throws E2dException {
    String emulator = environment.get(EMULATOR);
    String api =
        emulator == null
            ? HttpApi.endpoint(environment, ENDPOINT, "https://storage.googleapis.com")
            : HttpApi.endpoint(
                Map.of(), EMULATOR, emulator.contains("://") ? emulator : "http://" + emulator);
    return new GoogleBucket(
        ObjectUrl.parse(url, BUCKETS), api.replaceFirst("/storage/v1$", ""), http, tokens);
  }
}
