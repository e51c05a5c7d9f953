package sh.crit.e2d.discovery.aws.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import sh.crit.e2d.spi.http.Proxies;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpConfigurationOption;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Provides the JDK's HTTP client to the AWS SDK, with the proxies that are set in the environment.
 * The SDK's own client would use those proxies only for {@code http://} URLs. This class is also
 * registered as a service, for the parts of the SDK that create their own client.
 */
public final class DiscoveryHttpService implements SdkHttpService {
  /** Used by the SDK. */
  public DiscoveryHttpService() {}

  static SdkHttpClient client(Duration connect, Duration read) {
    return UrlConnectionHttpClient.create(uri -> {
      try {
        return Proxies.ofEnvironment().open(uri, connect, read);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  @Override
  public Builder createHttpClientBuilder() {
    return new Builder();
  }

  /** Builds a client with the timeouts that the SDK passes as defaults. */
  public static final class Builder implements SdkHttpClient.Builder<Builder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      AttributeMap all = defaults.merge(SdkHttpConfigurationOption.GLOBAL_HTTP_DEFAULTS);
      return client(
          all.get(SdkHttpConfigurationOption.CONNECTION_TIMEOUT),
          all.get(SdkHttpConfigurationOption.READ_TIMEOUT));
    }
  }
}
