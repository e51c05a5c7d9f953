package sh.crit.e2d.cloud.google.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import sh.crit.e2d.testkit.cloud.LocalApi;
import sh.crit.e2d.testkit.cloud.LocalApi.Asked;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

/** The metadata server, one bucket and the instances of one project, with small pages. */
final class FakeGoogleCloud implements AutoCloseable {
  static final String TOKEN = "ya29.a-token-of-the-machine";
  private static final int UNIT = 256 << 10;
  private static final String OBJECTS = "/storage/v1/b/bucket/o";
  private static final String PROJECT = "/compute/v1/projects/own/";

  final LocalApi api = new LocalApi(this::answer);
  final Map<String, String> metadata = new ConcurrentHashMap<>(Map.of("project/project-id", "own"));
  final List<Map<String, Object>> instances = new CopyOnWriteArrayList<>();
  final Map<String, List<String>> groups = new ConcurrentHashMap<>();
  final Map<String, Session> sessions = new ConcurrentHashMap<>();
  volatile String valid = TOKEN;

  /** Whether zone b fails. Lists then fail too, unless the request accepts a partial one. */
  volatile boolean zoneDown;

  volatile int keepAtMost = Integer.MAX_VALUE;
  private final Map<String, Kept> objects = new TreeMap<>();
  private long generations = 1_700_000_000_000_000L;

  private static final class Kept {
    byte[] bytes;
    Map<String, String> resource;
  }

  static final class Session {
    Asked begin;
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Told end;
  }

  FakeGoogleCloud() throws IOException {}

  /** Everything that a provider may ask is at this address. */
  static Map<String, String> environment(String address) {
    return new HashMap<>(
        Map.of(
            "GCE_METADATA_HOST",
            address,
            "CLOUDSDK_CONFIG",
            "/nonexistent",
            "CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE",
            "http://" + address + "/storage/v1/",
            "CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE",
            "http://" + address + "/compute/v1/"));
  }

  Map<String, String> environment() {
    return environment("127.0.0.1:" + api.port());
  }

  long count(String part) {
    return api.asked.stream().filter(line -> line.contains(part)).count();
  }

  /** Adds an instance and returns its name. */
  String instance(String address, String status, Map<String, String> labels) {
    String name = "vm-" + instances.size();
    instances.add(
        new HashMap<>(
            Map.of(
                "id",
                "" + (1000 + instances.size()),
                "zone",
                "https://www.googleapis.com" + PROJECT + "zones/a",
                "name",
                name,
                "status",
                status,
                "labels",
                labels,
                "networkInterfaces",
                List.of(Map.of("networkIP", address), Map.of("networkIP", "10.9.9.9")))));
    return name;
  }

  static Told error(int code, String reason) {
    return Told.of(
        code,
        Map.of(
            "error",
            Map.of(
                "code",
                code,
                "message",
                "because " + reason,
                "errors",
                List.of(Map.of("reason", reason)))));
  }

  private synchronized Told answer(Asked request) {
    // The API takes the number of a project as well as its ID.
    String path = request.path.replace("/projects/123/", "/projects/own/");
    if (path.startsWith("/computeMetadata/v1/")) {
      return metadata(request, path.substring("/computeMetadata/v1/".length()));
    } else if (path.equals("/session")) {
      return session(request);
    } else if (!request.header("Authorization").equals("Bearer " + valid)) {
      return error(401, "authError");
    } else if (path.startsWith(PROJECT)) {
      return compute(request, path.substring(PROJECT.length()));
    } else if (path.equals("/upload" + OBJECTS)) {
      return upload(request);
    } else if (path.equals(OBJECTS)) {
      List<Object> found = new ArrayList<>();
      objects.values().stream()
          .map(kept -> kept.resource)
          .filter(o -> o.get("name").startsWith(request.query.get("prefix")))
          .forEach(found::add);
      return page(request, "storage#objects", found, 2, items -> items);
    }
    return path.startsWith(OBJECTS + "/")
        ? object(request, path.substring(OBJECTS.length() + 1))
        : error(404, "notFound");
  }

  private Told metadata(Asked request, String path) {
    if (!request.header("Metadata-Flavor").equals("Google")) {
      return Told.of(403, "Missing Metadata-Flavor:Google header.");
    } else if (path.equals("instance/service-accounts/default/token")) {
      return Told.of(200, Map.of("access_token", valid, "expires_in", 3599));
    }
    return metadata.containsKey(path) ? Told.of(200, metadata.get(path)) : Told.of(404, "<html>");
  }

  private static Told page(
      Asked request, String kind, List<?> all, int size, Function<List<?>, Object> items) {
    int from = Integer.parseInt(request.query.getOrDefault("pageToken", "+0=").replace("=", ""));
    Map<String, Object> page = new HashMap<>(Map.of("kind", kind));
    if (!all.isEmpty()) {
      page.put("items", items.apply(all.subList(from, Math.min(from + size, all.size()))));
    }
    if (from + size < all.size()) {
      page.put("nextPageToken", "+" + (from + size) + "=");
    }
    return Told.of(200, page);
  }

  private Told compute(Asked request, String path) {
    if (zoneDown
        && !path.startsWith("zones/a/")
        && !"true".equals(request.query.get("returnPartialSuccess"))) {
      return error(503, "backendError");
    }
    if (path.equals("aggregated/instances")) {
      Object none =
          Map.of("warning", Map.of("code", zoneDown ? "UNREACHABLE" : "NO_RESULTS_ON_PAGE"));
      return page(
          request,
          "compute#instanceAggregatedList",
          instances,
          50,
          some -> Map.of("zones/a", Map.of("instances", some), "zones/b", none));
    }
    List<String> group = groups.get(path.replace("/listInstances", ""));
    if (group != null && request.method.equals("POST")) {
      String base = "https://www.googleapis.com" + PROJECT + "zones/%s/instances/%s";
      List<?> members =
          group.stream()
              .map(name ->
                  Map.of("instance", base.formatted(name.startsWith("b-") ? "b" : "a", name)))
              .toList();
      return page(request, "compute#instanceGroupsListInstances", members, 50, some -> some);
    }
    return instances.stream()
        .filter(each ->
            path.equals("zones/a/instances/" + each.get("name"))
                || path.equals("zones/a/instances/" + each.get("id")))
        .findFirst()
        .map(each -> Told.of(200, each))
        .orElse(error(404, "notFound"));
  }

  private String generation(String key) {
    return objects.containsKey(key) ? objects.get(key).resource.get("generation") : "0";
  }

  private Told put(Asked request, String key, byte[] bytes, Function<Object, Object> answer) {
    if (!request.query.getOrDefault("ifGenerationMatch", generation(key)).equals(generation(key))) {
      return error(412, "conditionNotMet");
    }
    Kept kept = new Kept();
    kept.bytes = bytes;
    kept.resource =
        Map.of(
            "name",
            key,
            "size",
            "" + bytes.length,
            "generation",
            "" + ++generations,
            "timeCreated",
            Instant.now().toString());
    objects.put(key, kept);
    return Told.of(200, answer.apply(kept.resource));
  }

  private Told upload(Asked request) {
    if (request.query.get("uploadType").equals("media")) {
      return put(request, request.query.get("name"), request.body, resource -> resource);
    }
    String id = UUID.randomUUID().toString();
    sessions.computeIfAbsent(id, any -> new Session()).begin = request;
    return Told.of(200, "").with("Location", api.url() + "/session?upload_id=" + id);
  }

  private Told session(Asked request) {
    Session session = sessions.get(request.query.get("upload_id"));
    if (session == null) {
      return error(404, "notFound");
    } else if (request.method.equals("DELETE")) {
      sessions.values().remove(session);
      return Told.of(499, "");
    } else if (session.end != null) {
      return session.end;
    }
    String[] range = request.header("Content-Range").split("[ /-]", -1);
    int known = session.bytes.size() - Integer.parseInt(range[1]);
    if (known < 0 || (range[3].equals("*") && request.body.length % UNIT != 0)) {
      return error(400, "invalid");
    }
    session.bytes.write(request.body, known, Math.min(request.body.length - known, keepAtMost));
    if (range[3].equals("" + session.bytes.size())) {
      session.end =
          put(
              session.begin,
              session.begin.query.get("name"),
              session.bytes.toByteArray(),
              resource -> resource);
      return session.end;
    }
    return Told.of(308, "").with("Range", "bytes=0-" + (session.bytes.size() - 1));
  }

  private Told object(Asked request, String path) {
    String[] keys = path.split("/rewriteTo/b/bucket/o/", -1);
    Kept kept = objects.get(keys[0]);
    String wanted = request.query.get(keys.length == 2 ? "sourceGeneration" : "generation");
    if (kept == null || (wanted != null && !wanted.equals(generation(keys[0])))) {
      return error(404, "notFound");
    } else if (keys.length == 2) {
      return "a/b+=".equals(request.query.get("rewriteToken"))
          ? put(request, keys[1], kept.bytes, made -> Map.of("done", true, "resource", made))
          : Told.of(200, Map.of("done", false, "rewriteToken", "a/b+="));
    } else if (request.method.equals("DELETE")) {
      objects.remove(path);
      return Told.of(204, "");
    } else if (request.query.containsKey("alt")) {
      int from = Integer.parseInt(request.header("Range").replaceAll("\\D", ""));
      return new Told(206, Arrays.copyOfRange(kept.bytes, from, kept.bytes.length));
    }
    return Told.of(200, kept.resource);
  }

  @Override
  public void close() {
    api.close();
  }
}
