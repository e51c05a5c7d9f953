package sh.crit.e2d.cloud.azure.internal;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.TokenRequests;
import sh.crit.e2d.spi.http.Tokens;
import sh.crit.e2d.spi.http.Variables;
import sh.crit.e2d.spi.storage.ObjectUrl;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/**
 * Opens backup stores at {@code https://ACCOUNT.blob.core.windows.net/CONTAINER/name}, and at the
 * equivalent URLs of Azure's other clouds. The stores share connections and tokens.
 */
@Component(property = StorageProvider.SCHEMES_PROPERTY + "=https")
public final class AzureStorage implements StorageProvider {
  /** Matches the beginning of a Blob Storage URL, and captures its host. */
  static final Pattern URL =
      Pattern.compile(
          "https://((?i)[^/]+\\.blob\\.(?:core\\.(?:windows\\.net|usgovcloudapi\\.net|chinacloudapi\\.cn)|storage\\.azure\\.net))(?=/|$)");

  private static final Pattern HOSTS = Pattern.compile("[a-z0-9]{3,24}\\.[a-z0-9.]+");
  private static final Pattern CONTAINERS = Pattern.compile("[a-z0-9][a-z0-9-]{1,61}[a-z0-9]");

  private final Map<String, String> environment;
  private final HttpApi http;
  private final Map<String, Tokens> tokens = new ConcurrentHashMap<>();

  /** Uses the environment of this process. */
  @Activate
  public AzureStorage() {
    this(System.getenv(), Duration.ofSeconds(45));
  }

  AzureStorage(Map<String, String> variables, Duration timeout) {
    environment = Variables.set(variables);
    http = new HttpApi(BlobContainer.OPERATION, timeout);
  }

  @Deactivate
  void close() {
    http.close();
  }

  @Override
  public boolean accepts(String url) {
    return URL.matcher(url).lookingAt();
  }

  @Override
  public Store open(String url) throws E2dException {
    if (url.contains("?")) {
      throw wrong("the URL must have no query; put a signature into AZURE_STORAGE_SAS_TOKEN");
    }
    boolean onlyContainer = url.matches("https://[^/]*/[^/]+");
    ObjectUrl whole = ObjectUrl.parse(onlyContainer ? url + "/" : url, Pattern.compile(".+"));
    String host = whole.bucket().toLowerCase(Locale.ROOT);
    String[] path = whole.folder().split("/", 2);
    if (!HOSTS.matcher(host).matches() || !CONTAINERS.matcher(path[0]).matches()) {
      throw wrong(
          "'"
              + url
              + "' has no valid account or container; write https://ACCOUNT.blob.core.windows.net/CONTAINER/name");
    }
    return new BlobContainer(
        new ObjectUrl(whole.base() + path[0] + "/", path[0], path[1], whole.newest()),
        BlobAccount.of(host, environment),
        http,
        tokens.computeIfAbsent(AzureIdentity.authorityOf(host), this::tokensOf));
  }

  private Tokens tokensOf(String authority) {
    AzureIdentity identity = new AzureIdentity(environment);
    return new Tokens(
        () -> identity.issue(TokenRequests.repeated(http), "https://storage.azure.com", authority));
  }

  private static E2dException wrong(String why) {
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION, BlobContainer.OPERATION, "snapshot.file", why);
  }
}
