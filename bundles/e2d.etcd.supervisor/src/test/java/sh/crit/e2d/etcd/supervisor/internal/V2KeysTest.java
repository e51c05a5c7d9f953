package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.etcd.data.internal.V2Keys;
import sh.crit.e2d.etcd.internal.binary.BinaryLocator;

@Tag("long")
class V2KeysTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void findsWhatIsLeftInTheSnapshotOrTheLog(int snapshotCount, @TempDir Path dir) throws Exception {
    TestNode node = new TestNode("a", dir);
    try {
      BinaryLocator locator =
          new BinaryLocator(
              node.settings().binary(),
              Optional.empty(),
              SearchPath.parse(""),
              node.files.etcdLaunch());
      assumeFalse(locator.locate().version().atLeast(3, 6), "this etcd has no v2 API");
      node.flags = new ArrayList<>(node.flags);
      node.flags.addAll(List.of("--enable-v2=true", "--snapshot-count=" + snapshotCount));
      var _ = node.serving();

      assertFinds("", node, "PUT", "_hidden?value=1");
      assertFinds("/old", node, "PUT", "old/key?value=1");
      assertFinds("/old", node, "DELETE", "old/key");
      assertFinds("", node, "DELETE", "old?dir=true");
      assertFinds("/brief", node, "PUT", "brief?value=1&ttl=1000");
      assertFinds("", node, "PUT", "brief?value=1&ttl=1");
    } finally {
      node.close();
    }
  }

  private static void assertFinds(String key, TestNode node, String method, String path)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(node.clientUrl + "/v2/keys/" + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    assertEquals(
        2,
        HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode()
            / 100);
    node.etcdctl("put", "another", "entry");
    await()
        .atMost(TestNode.TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> assertEquals(key, V2Keys.any(node.files).orElse("")));
  }
}
