package sh.crit.e2d.testkit.cloud;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import sh.crit.e2d.testkit.cloud.LocalApi.Asked;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

/** The pods and services of one namespace, as an API server shows them to a service account. */
public final class FakeKubernetes implements AutoCloseable {
  /** The server. */
  public final LocalApi api;

  /** The only token that is accepted. */
  public volatile String token = "eyJhbGciOiJSUzI1NiJ9.first";

  /** The selectors of services by their names. */
  public final Map<String, Map<String, String>> services = new ConcurrentHashMap<>();

  private final Map<String, Pod> pods = new ConcurrentSkipListMap<>();
  private final String namespace;

  /** A pod; its parts may be changed. */
  public record Pod(
      Map<String, Object> metadata, Map<String, Object> spec, Map<String, Object> status) {}

  /** Starts the server with this certificate. */
  public FakeKubernetes(InetAddress address, Path cert, Path key, String namespace)
      throws IOException, GeneralSecurityException {
    this.namespace = namespace;
    this.api = new LocalApi(address, cert, key, this::answer);
  }

  /** Adds or replaces a pod that runs and is not ready. */
  public Pod put(String name, Map<String, String> labels, String address) {
    Object conditions = List.of(Map.of("type", "Ready", "status", "False"));
    Pod pod =
        new Pod(
            new ConcurrentHashMap<>(Map.of("name", name, "labels", labels)),
            new ConcurrentHashMap<>(),
            new ConcurrentHashMap<>(
                Map.of("phase", "Running", "podIP", address, "conditions", conditions)));
    pods.put(name, pod);
    return pod;
  }

  /** Deletes a pod. */
  public void remove(String name) {
    pods.remove(name);
  }

  /** Writes the files of a service account, as the kubelet does. */
  public void mount(Path directory, Path caCert) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("token"), token);
    Files.writeString(directory.resolve("namespace"), namespace);
    Files.write(directory.resolve("ca.crt"), Files.readAllBytes(caCert));
  }

  /** An error in the form of Kubernetes. */
  public static Told status(int code, String message) {
    return Told.of(code, Map.of("kind", "Status", "message", message, "code", code));
  }

  private Told answer(Asked request) {
    String base = "/api/v1/namespaces/" + namespace + "/";
    if (!request.header("Authorization").equals("Bearer " + token)) {
      return status(401, "Unauthorized");
    }
    if (!request.path.startsWith(base)) {
      return status(403, "pods is forbidden: User cannot list resource \"pods\"");
    }
    if (request.path.equals(base + "pods")) {
      return list(request.query);
    }
    String name = request.path.substring(request.path.lastIndexOf('/') + 1);
    return services.containsKey(name)
        ? Told.of(200, Map.of("spec", Map.of("selector", services.get(name))))
        : status(404, "services \"" + name + "\" not found");
  }

  private Told list(Map<String, String> query) {
    List<Map.Entry<String, String>> wanted =
        Stream.of(query.get("labelSelector").split(",", -1))
            .map(pair -> pair.split("=", 2))
            .map(pair -> Map.entry(pair[0], pair[1]))
            .toList();
    List<Pod> rest =
        pods.entrySet().stream()
            .filter(pod -> pod.getKey().compareTo(query.getOrDefault("continue", "")) > 0)
            .map(Map.Entry::getValue)
            .filter(
                pod -> ((Map<?, ?>) pod.metadata().get("labels")).entrySet().containsAll(wanted))
            .toList();
    List<Pod> page = rest.subList(0, Math.min(rest.size(), Integer.parseInt(query.get("limit"))));
    Object metadata =
        page.size() < rest.size()
            ? Map.of("continue", page.get(page.size() - 1).metadata().get("name"))
            : Map.of();
    return Told.of(200, Map.of("kind", "PodList", "metadata", metadata, "items", page));
  }

  @Override
  public void close() {
    api.close();
  }
}
