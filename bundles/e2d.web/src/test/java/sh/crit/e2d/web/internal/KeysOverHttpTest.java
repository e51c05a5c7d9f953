package sh.crit.e2d.web.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.testkit.net.FreePorts;

/** What visitors can learn about keys, and what they can make the node count. */
class KeysOverHttpTest {
  private final FakeSources sources = new FakeSources(KeyNames.quote("\"$1\\shop"));
  private final HttpClient client = HttpClient.newHttpClient();
  private WebService service;
  @TempDir Path dir;

  private void serve(boolean names) throws Exception {
    service =
        WebConfigs.start(
            Map.of("port", FreePorts.next(), "keyNames", names), dir, sources, Optional.empty());
  }

  @AfterEach
  void close() {
    sources.usage.counted.complete(null);
    if (service != null) {
      service.close();
    }
  }

  private HttpRequest request(String path) throws E2dException {
    return HttpRequest.newBuilder(URI.create(service.page().url() + path)).build();
  }

  private String get(String path) throws Exception {
    return client.send(request(path), BodyHandlers.ofString()).body();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void answersHaveNamesOnlyIfTheyAreShown(boolean names) throws Exception {
    sources.deleteNamespace("shop");
    serve(names);
    String overview;
    try (Stream<String> lines = client.send(request("events"), BodyHandlers.ofLines()).body()) {
      overview =
          lines.filter(line -> line.startsWith("data: {")).findFirst().orElseThrow().substring(6);
    }
    String history = await().until(() -> get("history"), json -> json.contains("remove"));
    String top = get("usage");
    String id =
        JsonParser.parseString(top)
            .getAsJsonObject()
            .getAsJsonArray("parts")
            .get(1)
            .getAsJsonObject()
            .get("id")
            .getAsString();
    String below = get("usage?" + id);
    assertEquals(List.of("", FakeUsage.ODD), sources.usage.asked);
    sources.usage.failure = new E2dException(ErrorCode.UNREACHABLE, "usage", "", "no shop");

    for (String json : List.of(overview, history, top, below, get("usage"), get("ready"))) {
      assertEquals(names, JsonParser.parseString(json).toString().contains("shop"), json);
    }
  }

  @Test
  void aNameThatWasCutOffTakesNothingElseWithIt() {
    String cut = "[\"a «" + "\\\\xff".repeat(100_000) + "\",\"b «c» $1\"]";

    assertEquals("[\"a «hidden»\",\"b «hidden» $1\"]", new NameFilter(false).apply(cut));
  }

  @Test
  void neitherAMadeUpPrefixNorAnUnhealthyMemberIsCounted() throws Exception {
    serve(true);
    assertEquals(404, client.send(request("usage?shops/"), BodyHandlers.discarding()).statusCode());
    sources.fallUnhealthy();
    assertTrue(get("usage").contains("This member is unhealthy"));

    assertEquals(List.of(), sources.usage.asked);
  }

  @Test
  void onlyTwoRequestsWaitForACount() throws Exception {
    sources.usage.counted = new CompletableFuture<>();
    serve(true);
    var first = client.sendAsync(request("usage"), BodyHandlers.ofString());
    var second = client.sendAsync(request("usage"), BodyHandlers.ofString());
    await().until(() -> sources.usage.asked.size() == 2);

    assertTrue(get("usage").contains("Counting"));

    sources.usage.counted.complete(null);
    for (String answer : List.of(first.get().body(), second.get().body(), get("usage"))) {
      assertTrue(answer.contains("shops"), answer);
    }
  }
}
