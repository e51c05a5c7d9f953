package sh.crit.e2d.cloud.azure.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.testkit.cloud.LocalApi;
import sh.crit.e2d.testkit.cloud.LocalApi.Asked;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

/** The metadata service, one container and one resource group, with small pages. */
final class FakeAzure implements AutoCloseable {
  static final String GROUP = "/subscriptions/sub/resourceGroups/own (1)";
  private static final String NICS = "/providers/Microsoft.Network/networkInterfaces";

  final LocalApi api = new LocalApi(this::answer);
  volatile String ownSet = "";
  volatile String ownId = "";
  volatile String events = "";

  /** The access tier of the blobs that are written from now on. */
  volatile String tier = "Hot";

  volatile int softDeleteDays;
  volatile boolean versioning;

  /** By their IDs, which are not case-sensitive. */
  final Map<String, Map<String, Object>> resources = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private final Map<String, Blob> blobs = new TreeMap<>();
  private final Map<String, Map<String, byte[]>> blocks = new HashMap<>();
  private final Map<String, List<Blob>> history = new TreeMap<>();
  private int tags;

  /** Azure's token bucket for reads of one resource, without the 12 that it gains each minute. */
  private static final int READS = 36;

  private final Map<String, Integer> reads = new HashMap<>();

  private static final class Blob {
    byte[] bytes;
    String tag;
    String tier;
    final String modified =
        DateTimeFormatter.RFC_1123_DATE_TIME.format(Instant.now().atOffset(ZoneOffset.UTC));

    Told describe(Told told) {
      return told.with("ETag", '"' + tag + '"').with("Last-Modified", modified);
    }
  }

  FakeAzure() throws IOException {}

  /** Everything that a provider may ask is at this address. */
  static Map<String, String> environment(String address) {
    return Stream.of(
            "POD_IDENTITY_AUTHORITY_HOST",
            "AUTHORITY_HOST",
            "RESOURCE_MANAGER_ENDPOINT",
            "STORAGE_SERVICE_ENDPOINT")
        .collect(
            Collectors.toMap(
                name -> "AZURE_" + name, name -> "http://" + address, (a, b) -> a, HashMap::new));
  }

  Map<String, String> environment() {
    return environment("127.0.0.1:" + api.port());
  }

  long count(String part) {
    return api.asked.stream().filter(line -> line.contains(part)).count();
  }

  private String put(String id, Map<String, String> withTags, Map<String, Object> properties) {
    String name = id.substring(id.lastIndexOf('/') + 1);
    resources.put(id, Map.of("id", id, "name", name, "tags", withTags, "properties", properties));
    return id;
  }

  /** Adds a scale set and returns its ID. */
  String set(String name, String mode, Map<String, String> withTags) {
    return put(
        GROUP + AzureMachines.SETS + "/" + name, withTags, Map.of("orchestrationMode", mode));
  }

  /** Sets a property of a resource. */
  void property(String id, String name, Object value) {
    Map<Object, Object> properties = new HashMap<>((Map<?, ?>) resources.get(id).get("properties"));
    properties.put(name, value);
    field(id, "properties", properties);
  }

  /** Sets what is beside the properties of a resource. */
  void field(String id, String name, Object value) {
    Map<String, Object> resource = new HashMap<>(resources.get(id));
    resource.put(name, value);
    resources.put(id, resource);
  }

  /** Adds a machine to a uniform set and returns its ID. */
  String uniform(String set, String address, String power) {
    String id = set + "/virtualMachines/" + resources.size();
    machine(id, id + "/networkInterfaces/nic", address, power, Map.of(), "");
    return id;
  }

  /** Adds an ordinary machine, with its interface in a resource group; the set may be empty. */
  String ordinary(
      String set, String group, String address, String power, Map<String, String> with) {
    String name = "/vm" + resources.size();
    machine(GROUP + AzureMachines.MACHINES + name, group + NICS + name, address, power, with, set);
    return GROUP + AzureMachines.MACHINES + name;
  }

  /** Sets a machine's power state, and whether it is in a standby pool. */
  void view(String id, String power, boolean pooled) {
    property(
        id,
        "instanceView",
        Map.of(
            "isVMInStandbyPool",
            pooled,
            "statuses",
            List.of(Map.of("code", "PowerState/" + power))));
  }

  private void machine(
      String id, String nic, String address, String power, Map<String, String> with, String set) {
    put(
        nic,
        Map.of(),
        Map.of(
            "ipConfigurations",
            List.of(
                Map.of("properties", Map.of("primary", false, "privateIPAddress", "10.9.9.9")),
                Map.of("properties", Map.of("primary", true, "privateIPAddress", address)))));
    put(
        id,
        with,
        Map.of(
            "vmId",
            "0F47-" + resources.size(),
            "virtualMachineScaleSet",
            Map.of("id", set),
            "networkProfile",
            Map.of("networkInterfaces", List.of(Map.of("id", nic.replace("own", "OWN")))),
            "instanceView",
            Map.of(
                "statuses",
                List.of(
                    Map.of("code", "ProvisioningState/succeeded"),
                    Map.of("code", "PowerState/" + power)))));
  }

  static Told error(int status, String code) {
    return Told.of(status, Map.of("error", Map.of("code", code, "message", "because " + code)))
        .with("x-ms-error-code", code);
  }

  private synchronized Told answer(Asked request) {
    boolean manager = request.path.startsWith("/subscriptions/");
    String audience = manager ? api.url() + "/" : "https://storage.azure.com/";
    if (request.path.startsWith("/metadata/")) {
      if (!request.header("Metadata").equals("true")) {
        return error(400, "invalid_request");
      } else if (request.path.endsWith("/scheduledevents")) {
        return Told.of(200, "{Events: [" + events + "]}");
      }
      return Told.of(
          200,
          request.path.endsWith("/token")
              ? Map.of(
                  "access_token",
                  "token-for-" + request.query.get("resource"),
                  "expires_in",
                  "3599")
              : Map.of(
                  "name",
                  "etcd_1",
                  "resourceId",
                  ownId,
                  "subscriptionId",
                  "sub",
                  "resourceGroupName",
                  "own (1)",
                  "vmScaleSetName",
                  ownSet));
    } else if (!request.header("Authorization").equals("Bearer token-for-" + audience)) {
      return error(401, "InvalidAuthenticationInfo");
    } else if (manager) {
      return version(request.path).equals(request.query.get("api-version"))
          ? manager(request)
          : error(400, "NoRegisteredProviderFound");
    } else if (request.path.equals("/backups")) {
      return list(request);
    }
    return request.path.startsWith("/backups/")
        ? blob(request, request.path.substring("/backups/".length()))
        : error(404, "ContainerNotFound");
  }

  /** The version of the specification that this fake follows for a path. */
  private static String version(String path) {
    if (path.contains(NICS)) {
      return "2024-05-01";
    }
    return path.contains("/networkInterfaces") ? "2018-10-01" : "2024-07-01";
  }

  private Told read(String id, boolean state) {
    return reads.merge(id, 1, Integer::sum) > READS
        ? error(429, "OperationNotAllowed").with("Retry-After", "60")
        : Told.of(200, shown(resources.get(id), state));
  }

  private Told manager(Asked request) {
    String path = request.path;
    String filter = request.query.getOrDefault("$filter", "");
    boolean state = request.query.containsKey("$expand");
    if (resources.containsKey(path)) {
      return read(path, state);
    } else if (!path.startsWith(GROUP)
        || !path.matches(".*/(virtualMachines|virtualMachineScaleSets|networkInterfaces)")) {
      return error(404, "ResourceNotFound");
    } else if (state && filter.isEmpty() && path.endsWith(AzureMachines.MACHINES)) {
      return error(400, "BadRequest");
    }
    String members =
        Pattern.quote(path)
                .replace(
                    "/networkInterfaces",
                    path.endsWith(NICS)
                        ? "/networkInterfaces"
                        : "/virtualMachines/\\E\\d+\\Q/networkInterfaces")
            + "/[^/]+";
    List<Map<String, Object>> all =
        resources.values().stream()
            .filter(each -> each.get("id").toString().matches(members))
            .filter(each ->
                filter.isEmpty()
                    || each.toString().contains("{id=" + filter.split("'", -1)[3] + "}"))
            .map(each -> shown(each, state))
            .toList();
    boolean interfacesOfSet = path.endsWith("/networkInterfaces") && !path.endsWith(NICS);
    return interfacesOfSet && all.isEmpty() ? error(404, "NotFound") : page(request, all);
  }

  private Told page(Asked request, List<Map<String, Object>> all) {
    int from = Integer.parseInt(request.query.getOrDefault("$skiptoken", "0"));
    Map<String, Object> page =
        new HashMap<>(Map.of("value", all.subList(from, Math.min(from + 50, all.size()))));
    if (from + 50 < all.size()) {
      request.query.put("$skiptoken", "" + (from + 50));
      String query =
          request.query.entrySet().stream().map(Object::toString).collect(Collectors.joining("&"));
      page.put("nextLink", api.url() + request.path + "?" + query);
    }
    return Told.of(200, page);
  }

  private static Map<String, Object> shown(Map<String, Object> resource, boolean state) {
    Map<Object, Object> properties = new HashMap<>((Map<?, ?>) resource.get("properties"));
    properties.keySet().removeIf(name -> !state && name.equals("instanceView"));
    Map<String, Object> copy = new HashMap<>(resource);
    copy.put("properties", properties);
    return copy;
  }

  /** With a byte order mark, and a directory as accounts with a hierarchical namespace have. */
  private Told list(Asked request) {
    boolean versions = versioning && "versions".equals(request.query.get("include"));
    boolean deleted = softDeleteDays > 0 && "deleted".equals(request.query.get("include"));
    List<String> keys =
        history.keySet().stream()
            .filter(key -> versions || deleted || blobs.containsKey(key))
            .filter(key -> key.startsWith(request.query.getOrDefault("prefix", "")))
            .filter(key -> key.compareTo(request.query.getOrDefault("marker", "")) >= 0)
            .toList();
    StringBuilder xml =
        new StringBuilder(
            "\uFEFF<?xml version=\"1.0\" encoding=\"utf-8\"?><EnumerationResults><Blobs>");
    for (String key : keys.subList(0, Math.min(2, keys.size()))) {
      List<Blob> all = history.get(key);
      for (Blob blob : all.subList(versions ? 0 : all.size() - 1, all.size())) {
        xml.append(entry(key, blob, "file", deleted && !blobs.containsKey(key)));
      }
      xml.append(entry(key + "-folder", all.get(0), "directory", false));
    }
    xml.append("</Blobs>")
        .append(
            keys.size() > 2 ? "<NextMarker>" + keys.get(2) + "</NextMarker>" : "<NextMarker />");
    return Told.of(200, xml.append("</EnumerationResults>").toString().replace("&", "&amp;"));
  }

  private String entry(String key, Blob blob, String type, boolean deleted) {
    String days = "<RemainingRetentionDays>" + (softDeleteDays - 1) + "</RemainingRetentionDays>";
    return """
    <Blob><Name>%s</Name><Properties><Last-Modified>%s</Last-Modified><Etag>%s</Etag>
    <ResourceType>%s</ResourceType><Content-Length>%d</Content-Length><AccessTier>%s</AccessTier>
    <AccessTierInferred>%b</AccessTierInferred>%s</Properties></Blob>
    """
        .formatted(
            key,
            blob.modified,
            blob.tag,
            type,
            blob.bytes.length,
            blob.tier,
            !blob.tier.equals("Archive"),
            deleted ? days : "");
  }

  private Told blob(Asked request, String key) {
    Blob blob = blobs.get(key);
    String match = request.header("If-Match");
    if (!match.isEmpty() && (blob == null || !match.equals('"' + blob.tag + '"'))) {
      return error(412, "ConditionNotMet");
    } else if (blob != null && request.header("If-None-Match").equals("*")) {
      return error(409, "BlobAlreadyExists");
    } else if (request.method.equals("PUT")) {
      return write(request, key);
    } else if (blob == null) {
      return error(404, "BlobNotFound");
    } else if (request.method.equals("DELETE")) {
      blobs.remove(key);
      return Told.of(202, "");
    } else if (request.method.equals("GET") && blob.tier.equals("Archive")) {
      return error(409, "BlobArchived");
    }
    int from = Integer.parseInt("0" + request.header("Range").replaceAll("\\D", ""));
    return blob.describe(
        new Told(
            request.method.equals("GET") ? 206 : 200,
            Arrays.copyOfRange(blob.bytes, from, blob.bytes.length)));
  }

  private Told write(Asked request, String key) {
    Map<String, byte[]> staged = blocks.computeIfAbsent(key, any -> new HashMap<>());
    if (request.query.containsKey("blockid")) {
      staged.put(request.query.get("blockid"), request.body);
      return Told.of(201, "");
    }
    Blob blob = new Blob();
    blob.bytes = request.body;
    if (request.query.containsKey("comp")) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      Matcher ids = Pattern.compile("<Latest>([^<]*)").matcher(new String(request.body, UTF_8));
      while (ids.find()) {
        if (!staged.containsKey(ids.group(1))) {
          return error(400, "InvalidBlockList");
        }
        all.writeBytes(staged.get(ids.group(1)));
      }
      blob.bytes = all.toByteArray();
    }
    blob.tier = tier;
    blob.tag = "0x8D" + ++tags;
    blobs.put(key, blob);
    history.computeIfAbsent(key, any -> new ArrayList<>()).add(blob);
    staged.clear();
    return blob.describe(Told.of(201, ""));
  }

  @Override
  public void close() {
    api.close();
  }
}
