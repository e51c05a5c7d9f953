package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.config.ValueTypes.AlertFormat;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;

class MonitoringKeysTest {
  private static final String VERSION = "apiVersion: e2d.crit.sh/v1beta1\n";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                          | :0             | 127.0.0.1:7979
          {gossip: "127.0.0.2:7980"}  | :0             | 127.0.0.2:7979
          {gossip: ":7979"}           | :0             | 127.0.0.1:7978
          {web: "10.9.8.7"}           | 10.9.8.7:7981  | 127.0.0.1:7979
          {web: 9000}                 | 0.0.0.0:9000   | ''
          {web: "127.0.0.1"}          | 127.0.0.1:7981 | ''
          {web: Off}                  | :0             | ''
          {web: false}                | :0             | ''
          """)
  void thePageIsOnLoopbackUnlessItIsOff(String listen, String configured, String loopback) {
    Map<String, Object> web =
        ConfigAdminProperties.of(Loading.valid(VERSION + "listen: " + listen))
            .get("sh.crit.e2d.web");

    assertEquals(configured, web.get("host") + ":" + web.get("port"));
    assertEquals(loopback, web.get("loopbackAddress"));
  }

  @ParameterizedTest
  @CsvSource({
    "https://hooks.slack.com/services/T/B/X, SLACK",
    "HTTP://am:9093/api/v2/alerts, ALERTMANAGER",
    "https://u:p@example.com, JSON"
  })
  void theUrlTellsTheFormatUnlessOneIsWritten(String url, AlertFormat format) {
    String alerts = VERSION + "alerts:\n  webhook: " + url;

    assertEquals(format, Loading.valid(alerts).get(Keys.ALERTS_FORMAT));
    assertEquals(
        AlertFormat.SLACK, Loading.valid(alerts + "\n  format: Slack").get(Keys.ALERTS_FORMAT));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          alerts: {webhook: hooks.slack.com/hush}    | is not a URL
          alerts: {webhook: "https://a b/hush"}      | is not a URL
          alerts: {webhook: "ftp://a/hush"}          | is not a URL
          alerts: {webhook: ["https://a/hush"]}      | alerts.webhook
          alerts: {webhok: "https://a/hush"}         | webhook
          alerts: {format: teams}                    | write json, slack or alertmanager
          listen: {page: ":7982"}                    | is served with TLS only; set tls.caCert
          """)
  void mistakesAreToldWithoutTheSecret(String yaml, String words) {
    String problems = Loading.problems(VERSION + yaml, Map.of()).toString();

    assertTrue(problems.contains(words), problems);
    assertFalse(problems.contains("hush"), problems);
  }

  @Test
  void receiversAreNeverShownAndTheCommandKeepsItsQuotes() {
    String command = "\"/opt/my hush\" \"$ALERT_SUMMARY\"";
    LoadResult.Loaded loaded =
        Loading.loaded(
            VERSION + "alerts: {webhook: 'https://a/hush', command: '" + command + "'}", Map.of());

    assertEquals(command, loaded.configuration().get(Keys.ALERTS_COMMAND));
    assertFalse((Setting.of(loaded).toString() + loaded.configuration()).contains("hush"));
  }
}
