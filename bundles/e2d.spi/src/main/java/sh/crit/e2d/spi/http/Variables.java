package sh.crit.e2d.spi.http;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;

/** Reads environment variables as the cloud providers' own tools do. */
public final class Variables {
  private Variables() {}

  /** The variables that are not blank, without surrounding white space. */
  public static Map<String, String> set(Map<String, String> environment) {
    return environment.entrySet().stream()
        .filter(each -> !each.getValue().isBlank())
        .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, each -> each.getValue().strip()));
  }

  /** See {@link HttpApi#endpoint}. */
  static String endpoint(String key, String value) throws E2dException {
    String text = value.strip().replaceAll("/+$", "");
    try {
      URI uri = new URI(text);
      boolean http = "https".equals(uri.getScheme()) || "http".equals(uri.getScheme());
      boolean plain = uri.getRawUserInfo() == null && uri.getRawQuery() == null;
      if (http && uri.getHost() != null && plain && uri.getRawFragment() == null) {
        return text;
      }
      throw new URISyntaxException("", "no endpoint");
    } catch (URISyntaxException e) {
      throw HttpApi.refused(
          key,
          "must be https://HOST or https://HOST:PORT, without credentials"
              + (text.indexOf('_') < 0 ? "" : ", and a host without underscores"));
    }
  }
}
