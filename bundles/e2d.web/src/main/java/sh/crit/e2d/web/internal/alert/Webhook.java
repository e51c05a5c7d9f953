package sh.crit.e2d.web.internal.alert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Reply;

/** Posts alerts to a URL. The URL is a secret, so messages contain only its host. */
public final class Webhook implements Receiver {
  private static final Duration DEADLINE = Duration.ofSeconds(15);

  private final URI url;
  private final String format;
  private final InstantSource clock;

  /**
   * @param url may contain {@code USER:PASSWORD@}, for basic authentication
   * @param format {@code json}, {@code slack} or {@code alertmanager}
   */
  public Webhook(URI url, String format, InstantSource clock) {
    this.url = url;
    this.format = format;
    this.clock = clock;
  }

  @Override
  public String key() {
    return "alerts.webhook";
  }

  @Override
  public boolean needsRepetition() {
    return format.equals("alertmanager") && url.getPath().matches(".*/api/v2/alerts/?");
  }

  @Override
  public String deliver(Alert alert, Optional<Alert> ended) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url)
            .version(HttpClient.Version.HTTP_1_1)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body(alert, ended), UTF_8));
    if (url.getUserInfo() != null) {
      request.header(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString(url.getUserInfo().getBytes(UTF_8)));
    }
    try (HttpApi http = new HttpApi("alert", DEADLINE)) {
      Reply reply = http.ask(request.build(), DEADLINE);
      return reply.ok() ? "" : url.getHost() + " returned HTTP status " + reply.status();
    } catch (E2dException e) {
      // Strip the URL, which is a secret, from the beginning of the message.
      int reason = e.getMessage().indexOf(url.getPath() + ": ");
      return url.getHost()
          + (reason < 0
              ? ": request failed"
              : e.getMessage().substring(reason + url.getPath().length()));
    }
  }

  private String body(Alert alert, Optional<Alert> ended) {
    return switch (format) {
      case "slack" -> AlertBodies.slack(alert);
      case "alertmanager" ->
          needsRepetition()
              ? AlertBodies.toAlertmanager(alert, ended, clock.instant())
              : AlertBodies.asAlertmanager(alert, ended, clock.instant());
      default -> AlertBodies.json(alert);
    };
  }
}
