package sh.crit.e2d.storage.s3.internal;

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
public final class S3HttpService implements SdkHttpService {
  /** Used by the SDK. */
  public S3HttpService() {}

  static SdkHttpClient client(
      Proxies proxies, PrivateCa authority, Duration connect, Duration read) {
    return UrlConnectionHttpClient.create(uri -> {
      try {
        return authority.applyTo(proxies.open(uri, connect, read));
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
          Proxies.ofEnvironment(),
          new PrivateCa(),
          all.get(SdkHttpConfigurationOption.CONNECTION_TIMEOUT),
          all.get(SdkHttpConfigurationOption.READ_TIMEOUT));
    }
  }
}
