package sh.crit.e2d.cloud.kubernetes.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Reply;

/**
 * A client for the API server, used from inside a pod. The files of the service account are read
 * for each request, because the kubelet replaces them.
 */
final class KubernetesApi implements AutoCloseable {
  static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  static final String CORE = "/api/v1";

  private static final String OPERATION = "discovery.kubernetes";
  private static final String HOST = "KUBERNETES_SERVICE_HOST";
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
  private static final Gson GSON = new Gson();

  private final HttpApi http = new HttpApi(OPERATION);
  private final Map<String, String> environment;
  private final Path account;
  private final String remedy;

  private record Refused(String message) {}

  record Page(Continued metadata, List<Pod> items) {
    Page {
      Objects.requireNonNull(metadata);
      items = List.copyOf(items);
    }
  }

  record Continued(@SerializedName("continue") String next) {}

  record Pod(Metadata metadata, PodSpec spec, PodStatus status) {
    Pod {
      Objects.requireNonNull(metadata);
      Objects.requireNonNull(spec);
      Objects.requireNonNull(status);
    }
  }

  record Metadata(
      String name,
      String namespace,
      String uid,
      long generation,
      Map<String, String> labels,
      String deletionTimestamp) {
    Metadata {
      labels = Objects.requireNonNullElse(labels, Map.of());
    }
  }

  record PodSpec(String hostname, String subdomain, String nodeName, List<PodVolume> volumes) {
    PodSpec {
      volumes = Objects.requireNonNullElse(volumes, List.of());
    }
  }

  record PodVolume(String name, Map<String, String> persistentVolumeClaim) {
    /** The name of the PVC; empty for a volume of another kind. */
    String claimName() {
      return persistentVolumeClaim == null
          ? ""
          : persistentVolumeClaim.getOrDefault("claimName", "");
    }
  }

  record PodStatus(
      String phase,
      @SerializedName("podIP") String address,
      List<PodCondition> conditions,
      List<ContainerStatus> containerStatuses) {
    PodStatus {
      conditions = Objects.requireNonNullElse(conditions, List.of());
      containerStatuses = Objects.requireNonNullElse(containerStatuses, List.of());
    }

    boolean isReady() {
      return condition("Ready", "True").isPresent();
    }

    Optional<PodCondition> condition(String type, String status) {
      return conditions.stream()
          .filter(c -> type.equals(c.type()) && status.equals(c.status()))
          .findFirst();
    }

    boolean isRunning() {
      return "Running".equals(phase)
          && containerStatuses.stream()
              .allMatch(c -> c.state() != null && c.state().containsKey("running"));
    }
  }

  record ContainerStatus(Map<String, Object> state) {}

  record PodCondition(String type, String status, String message, String lastTransitionTime) {}

  /**
   * Creates the client. {@code rights} describes the permissions that the caller needs, and is
   * quoted in the message if access is denied.
   */
  KubernetesApi(Map<String, String> environment, Path account, String rights) {
    this.environment = Map.copyOf(environment);
    this.account = account;
    this.remedy = "bind the pod's service account to a role that may " + rights;
  }

  static PeerSearch search(Query query) {
    return new PeerSearch(query, OPERATION, "Kubernetes");
  }

  /** Returns a value from discovery.matches, and fails if it is not a valid Kubernetes name. */
  static Optional<String> name(PeerSearch search, String key) throws E2dException {
    Optional<String> name = search.match(key);
    if (name.isPresent() && !NAME.matcher(name.get()).matches()) {
      throw search.wrong(key, "must be a plain name of lowercase letters, digits and hyphens");
    }
    return name;
  }

  static String selector(Map<String, String> labels) {
    return labels.entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
  }

  /** The configured namespace, or else that of this pod. */
  String namespace(PeerSearch search) throws E2dException {
    Optional<String> given = name(search, "namespace");
    return given.isPresent() ? given.get() : read("namespace", search);
  }

  List<Pod> pods(String selector, PeerSearch search) throws E2dException {
    String first = "/pods?limit=100&labelSelector=" + HttpApi.encoded(selector);
    List<Pod> pods = new ArrayList<>();
    // All pages come from one snapshot; the server returns 410 if that snapshot has expired.
    String next = "";
    do {
      String path = first + (next.isEmpty() ? "" : "&continue=" + HttpApi.encoded(next));
      Page page = get(CORE, path, Page.class, search);
      pods.addAll(page.items());
      next = Objects.requireNonNullElse(page.metadata().next(), "");
    } while (!next.isEmpty());
    return pods;
  }

  /** Reads a resource in the namespace; {@code group} and {@code path} begin with a slash. */
  <T> T get(String group, String path, Class<T> type, PeerSearch search) throws E2dException {
    Reply reply = http.ask(request(group, path, search).build(), search.left());
    return search.read(reply, body -> GSON.fromJson(body, type), KubernetesApi::reason, remedy);
  }

  /**
   * Creates an object in the core API group. {@code purpose} completes the error message
   * "Kubernetes refuses ...", for example with "to evict POD".
   */
  void create(String path, Map<String, ?> object, String purpose, PeerSearch search)
      throws E2dException {
    HttpRequest request =
        request(CORE, path, search)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(GSON.toJson(object)))
            .build();
    Reply reply = http.ask(request, search.left());
    // Treat a 500 as a refusal, not as an outage: Kubernetes returns it for the eviction of a pod
    // that has two disruption budgets.
    if (!reply.ok()) {
      String why = reply.read(KubernetesApi::reason).map(Reply::line).orElse("no reason");
      String said = "refuses " + purpose + " (" + reply.status() + ", " + why + ")";
      throw switch (reply.status()) {
        case 401, 403 -> search.failure(ErrorCode.BAD_CONFIGURATION, said + "; " + remedy);
        case 502, 503, 504 -> search.failure(ErrorCode.UNREACHABLE, said);
        default -> search.failure(ErrorCode.REFUSED_FOR_NOW, said);
      };
    }
  }

  private static String reason(String body) {
    return GSON.fromJson(body, Refused.class).message();
  }

  private HttpRequest.Builder request(String group, String path, PeerSearch search)
      throws E2dException {
    String namespace = HttpApi.encoded(namespace(search));
    String url = server(search) + group + "/namespaces/" + namespace + path;
    String token = read("token", search);
    http.trust(account.resolve("ca.crt"));
    return HttpApi.authorized(url, account.resolve("token").toString(), token)
        .header("Accept", "application/json");
  }

  private String server(PeerSearch search) throws E2dException {
    String host = environment.getOrDefault(HOST, "");
    if (host.isBlank()) {
      throw search.failure(
          ErrorCode.BAD_CONFIGURATION, "has not set " + HOST + "; this type works only in a pod");
    }
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    String url = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    return HttpApi.endpoint(Map.of(), HOST, url);
  }

  private String read(String name, PeerSearch search) throws E2dException {
    // Use a FileInputStream, because unlike a channel it does not fail on an interrupted thread.
    try (InputStream in = new FileInputStream(account.resolve(name).toFile())) {
      return new String(in.readAllBytes(), UTF_8).strip();
    } catch (IOException e) {
      throw search.failure(
          ErrorCode.BAD_CONFIGURATION,
          "has given this pod no readable "
              + account.resolve(name)
              + "; set automountServiceAccountToken: true");
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
