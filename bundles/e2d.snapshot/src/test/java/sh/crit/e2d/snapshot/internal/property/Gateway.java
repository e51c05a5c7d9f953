package sh.crit.e2d.snapshot.internal.property;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A client of etcd without e2d's code. It logs in as root where it must. */
final class Gateway {
  static final String PASSWORD = "secret";
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final String url;

  record Value(String text, long lease) {}

  record Keys(long revision, Map<String, Value> values) {}

  record Users(boolean enabled, Set<String> names) {}

  Gateway(String url) {
    this.url = url;
  }

  /** Makes a call, whose JSON is written with single quotes. */
  @SuppressWarnings("AnnotateFormatMethod") // The tests do not depend on those annotations.
  JsonObject call(String method, String json, Object... values) {
    HttpResponse<String> answer = send(method, json.formatted(values), token());
    if (answer.statusCode() != 200) {
      throw new AssertionError(method + ": " + answer.body());
    }
    return JsonParser.parseString(answer.body()).getAsJsonObject();
  }

  /** Returns an empty one while authentication is off. */
  private String token() {
    String answer =
        send("auth/authenticate", "{'name':'root','password':'" + PASSWORD + "'}", "").body();
    JsonElement token = JsonParser.parseString(answer).getAsJsonObject().get("token");
    return token == null ? "" : token.getAsString();
  }

  private HttpResponse<String> send(String method, String json, String token) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + "/v3/" + method))
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    if (!token.isEmpty()) {
      request.header("Authorization", token);
    }
    try {
      return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  void put(String key, String value, long lease) {
    call(
        "kv/put",
        "{'key':'%s','value':'%s','lease':'%d'}",
        RealEtcd.base64(key),
        RealEtcd.base64(value),
        lease);
  }

  /** Returns the keys that begin with k. */
  Keys keys() {
    JsonObject answer =
        call(
            "kv/range",
            "{'key':'%s','range_end':'%s'}",
            RealEtcd.base64("k"),
            RealEtcd.base64("l"));
    Map<String, Value> values = new TreeMap<>();
    for (JsonElement each : list(answer, "kvs")) {
      JsonObject key = each.getAsJsonObject();
      values.put(
          text(key, "key"),
          new Value(text(key, "value"), key.has("lease") ? key.get("lease").getAsLong() : 0));
    }
    return new Keys(answer.getAsJsonObject("header").get("revision").getAsLong(), values);
  }

  /** Returns the granted seconds by ID. */
  Map<Long, Long> leases() {
    Map<Long, Long> leases = new TreeMap<>();
    for (JsonElement each : list(call("lease/leases", "{}"), "leases")) {
      long id = each.getAsJsonObject().get("ID").getAsLong();
      leases.put(id, call("lease/timetolive", "{'ID':'%d'}", id).get("grantedTTL").getAsLong());
    }
    return leases;
  }

  Users users() {
    Set<String> names = new TreeSet<>();
    list(call("auth/user/list", "{}"), "users").forEach(name -> names.add(name.getAsString()));
    return new Users(!token().isEmpty(), names);
  }

  private static List<JsonElement> list(JsonObject answer, String field) {
    return answer.has(field) ? answer.getAsJsonArray(field).asList() : List.of();
  }

  private static String text(JsonObject key, String field) {
    return new String(
        Base64.getDecoder().decode(key.get(field).getAsString()), StandardCharsets.UTF_8);
  }
}
