package sh.crit.e2d.config.internal.values;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.config.Configuration.AlertFormat;
import sh.crit.e2d.config.Configuration.Alerts;
import sh.crit.e2d.config.internal.schema.Key;

/** Reads the keys of alerts. Messages never repeat the webhook, whose URL is its password. */
final class AlertValues {
  private final ValueParser values;

  AlertValues(ValueParser values) {
    this.values = values;
  }

  Alerts alerts() {
    String webhook =
        values.parsed(Key.ALERTS_WEBHOOK, text -> values.isOff(Key.ALERTS_WEBHOOK) ? "" : text);
    Optional<URI> url = url(webhook);
    if (url.isEmpty() && !webhook.isEmpty()) {
      values.refuseSilently(
          Key.ALERTS_WEBHOOK,
          "is not a URL; write https://HOST/PATH, without spaces, with %40 for @ in a password,"
              + " and a host without underscores");
    }
    AlertFormat usual = url.map(AlertValues::usualFormat).orElse(AlertFormat.JSON);
    return new Alerts(
        webhook,
        values.parsed(Key.ALERTS_FORMAT, usual, AlertValues::format),
        values.parsed(Key.ALERTS_COMMAND, String::strip),
        values.duration(Key.ALERTS_AFTER, true));
  }

  private static Optional<URI> url(String text) {
    try {
      return Optional.of(new URI(text))
          .filter(url -> url.getHost() != null && url.getPort() <= 65535)
          .filter(
              url ->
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

  private static AlertFormat format(String text) {
    return Stream.of(AlertFormat.values())
        .filter(format -> format.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "is not a format of alerts; write json, slack or alertmanager"));
  }
}
