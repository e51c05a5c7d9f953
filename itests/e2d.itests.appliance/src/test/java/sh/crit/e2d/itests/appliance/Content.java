package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Node;

/** The content of an etcd, written and read with etcd's own tools. */
final class Content {
  private static final int KEYS = 300;

  private Content() {}

  /** Writes keys, deletes some, and puts some under a prefix that a restore clears. */
  static void fill(Node node) {
    for (int from = 0; from < KEYS; from += 100) {
      StringBuilder puts = new StringBuilder("\n");
      for (int i = from; i < from + 100; i++) {
        puts.append("put key").append(i).append(" value").append(i).append('\n');
      }
      txn(node, puts.append("\n\n").toString());
    }
    node.etcdctl("del", "key7").orFail();
    node.put("/_e2d/volatile", "cleared by a restore");
    node.put("/_e2dx", "another one's");
  }

  /** Like etcd does when its database has no space for another write. */
  static void raiseAlarm(Node node) throws IOException, InterruptedException {
    String order = "{\"action\": \"ACTIVATE\", \"alarm\": \"NOSPACE\"}";
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(node.clientUrl() + "/v3/maintenance/alarm"))
            .POST(HttpRequest.BodyPublishers.ofString(order))
            .build();
    HttpResponse<String> answer =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertTrue(answer.body().contains("NOSPACE"), answer.body());
  }

  private static void txn(Node node, String text) {
    Commands.attempt(
            List.of(Distribution.etcd("etcdctl"), "--endpoints", node.clientUrl(), "txn"),
            Map.of(),
            text)
        .orFail();
  }

  /** Returns every key except the volatile ones, with value, versions and revisions. */
  static String of(Node node) {
    JsonArray kvs = node.etcdctl("get", "--prefix", "", "-w", "json").json().getAsJsonArray("kvs");
    String ours = Base64.getEncoder().encodeToString("/_e2d/".getBytes(StandardCharsets.UTF_8));
    StringBuilder all = new StringBuilder();
    for (JsonElement kv : kvs) {
      if (!kv.getAsJsonObject().get("key").getAsString().startsWith(ours)) {
        all.append(kv).append('\n');
      }
    }
    return all.toString();
  }

  /** Returns etcd's own hash of all keys and their revisions. */
  static String hash(Node node) {
    return JsonParser.parseString(node.etcdctl("endpoint", "hashkv", "-w", "json").orFail())
        .getAsJsonArray()
        .get(0)
        .getAsJsonObject()
        .getAsJsonObject("HashKV")
        .get("hash")
        .getAsString();
  }

  static long revision(Node node) {
    return node.etcdctl("get", "kept", "-w", "json")
        .json()
        .getAsJsonObject("header")
        .get("revision")
        .getAsLong();
  }
}
