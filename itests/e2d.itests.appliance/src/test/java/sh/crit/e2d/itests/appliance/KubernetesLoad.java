package sh.crit.e2d.itests.appliance;

import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Writes and watches keys that are named like those of Kubernetes, for pictures. */
final class KubernetesLoad {
  private static final List<String> NAMESPACES =
      List.of(
          "ci", "shop", "monitoring", "payments", "kube-system", "search", "ingress", "default");
  private static final List<Resource> RESOURCES =
      List.of(
          new Resource("wgpolicyk8s.io/policyreports", 2400, 9000, 6),
          new Resource("pods", 1300, 8000, 4),
          new Resource("secrets", 600, 18000, 0),
          new Resource("configmaps", 700, 9000, 1),
          new Resource("replicasets", 1100, 4500, 0),
          new Resource("events", 4000, 800, 5),
          new Resource("deployments", 350, 6000, 1),
          new Resource("jobs", 450, 4500, 0),
          new Resource("endpointslices", 400, 2500, 2),
          new Resource("services/specs", 400, 3000, 0),
          new Resource("leases", 60, 500, 9),
          new Resource("roles", 300, 2000, 0));

  private final GrpcClient client;
  private final Random random = new Random(1);

  private record Resource(String path, int objects, int bytes, int writesInARound) {
    /** Each namespace has fewer objects than the one before it. */
    String key(int object) {
      int namespace = (int) (NAMESPACES.size() * Math.pow((double) object / objects, 2));
      return "/registry/" + path + "/" + NAMESPACES.get(namespace) + "/app-" + (10_000 + object);
    }
  }

  KubernetesLoad(GrpcClient client) {
    this.client = client;
  }

  void create() {
    NAMESPACES.forEach(name -> client.put("/registry/namespaces/" + name, "{}", 0));
    for (Resource resource : RESOURCES) {
      IntStream.range(0, resource.objects()).parallel().forEach(object -> put(resource, object));
      client.watch("/registry/" + resource.path() + "/", 0, changes -> {});
    }
  }

  /** Changes some objects, as controllers do. */
  void round() {
    for (Resource resource : RESOURCES) {
      random
          .ints(resource.writesInARound(), 0, resource.objects())
          .forEach(object -> put(resource, object));
    }
  }

  /** Kubernetes marks a namespace before it deletes its objects one by one. */
  void deleteNamespace(String name) {
    client.put(
        "/registry/namespaces/" + name,
        "{\"metadata\":{\"deletionTimestamp\":\"" + Instant.now() + "\"}}",
        0);
    for (Resource resource : RESOURCES) {
      IntStream.range(0, resource.objects())
          .mapToObj(resource::key)
          .filter(key -> key.contains("/" + name + "/"))
          .forEach(client::deleteAll);
    }
    client.deleteAll("/registry/namespaces/" + name);
  }

  private void put(Resource resource, int object) {
    client.put(resource.key(object), "x".repeat(resource.bytes()), 0);
  }
}
