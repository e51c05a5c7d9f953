package sh.crit.e2d.config.internal.values;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueTypes.AlertFormat;

/** Reads the alert settings. Messages never contain the webhook's URL, because it is a secret. */
public final class AlertValues {
  private AlertValues() {}

  public static String webhook(ValueParser values, Key<?> key) {
    String webhook = values.parsed(key, text -> values.isOff(key) ? "" : text);
    if (url(webhook).isEmpty() && !webhook.isEmpty()) {
      values.refuse(
          key,
          "is not a URL; write https://HOST/PATH, without spaces, with %40 for @ in a password,"
              + " and a host without underscores");
    }
    return webhook;
  }

  public static AlertFormat format(ValueParser values, Key<?> key) {
    AlertFormat usual =
        url(values.get(Keys.ALERTS_WEBHOOK)).map(AlertValues::usualFormat).orElse(AlertFormat.JSON);
    return values.parsed(key, usual, AlertValues::named);
  }

  private static Optional<URI> url(String text) {
    try {
      return Optional.of(new URI(text))
          .filter(url -> url.getHost() != null && url.getPort() <= 65535)
          .filter(url ->
              "https".equalsIgnoreCase(url.getScheme())
                  || "http".equalsIgnoreCase(url.getScheme()));
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  private static AlertFormat usualFormat(URI url) {
    if (url.getHost().equalsIgnoreCase("hooks.slack.com")) {
      return AlertFormat.SLACK;
    }
    return url.getPath().matches(".*/api/v2/alerts/?")
        ? AlertFormat.ALERTMANAGER
        : AlertFormat.JSON;
  }

  private static AlertFormat named(String text) {
    return Stream.of(AlertFormat.values())
        .filter(format -> format.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "is not an alert format; write json, slack or alertmanager"));
  }
}
