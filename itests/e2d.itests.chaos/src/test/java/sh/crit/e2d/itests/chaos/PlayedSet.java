package sh.crit.e2d.itests.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.chaos.PodManifests.pairs;
import static sh.crit.e2d.itests.chaos.PodManifests.text;

import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.StatusResponse;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import sh.crit.e2d.itests.chaos.net.Host;
import sh.crit.e2d.itests.chaos.net.Network;
import sh.crit.e2d.testkit.cloud.FakeKubernetes;

/**
 * Plays controller, kubelets, API server and DNS for the StatefulSet of the manual, in namespaces
 * of its own. A pod returns on another machine with another address, often the former one of
 * another pod.
 */
final class PlayedSet {
  static final String DONE = "the same members have all writes";
  static final String GATEWAY = "10.77.0.254";

  private static final int DNS_SECONDS = 30;
  private static final int PROXY_SECONDS = 2;

  private final PrintStream out = System.out;
  private final PodManifests manifests;
  private final Network network = new Network();
  private final HttpClient kubelet =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
  private final Map<String, PlayedPod> pods = new TreeMap<>();
  private final Map<String, Host> hosts = new HashMap<>();
  private final Deque<Host> free = new ArrayDeque<>();
  private final List<PlayedPod> lives = new ArrayList<>();
  private final List<HandOver> handOvers = new ArrayList<>();
  private final LaggingDns dns;
  private final FakeKubernetes api;
  private final ServiceClients clients;
  private final PlayedPod.Shared shared;

  /** The stop of a leader. */
  private record HandOver(long beginNanos, long endNanos) {}

  private PlayedSet(Path home, Path dir, PodManifests manifests) throws Exception {
    this.manifests = manifests;
    InetAddress gateway = InetAddress.getByName(GATEWAY);
    Path pki = dir.resolve("pki");
    Commands.run(
        List.of(home + "/bin/e2d", "certs", "init", "--dir", pki.toString()), "--hosts " + GATEWAY);
    dns = new LaggingDns(gateway, manifests.seconds(DNS_SECONDS));
    api =
        new FakeKubernetes(
            gateway, pki.resolve("server.crt"), pki.resolve("server.key"), PodManifests.NAMESPACE);
    String service = text(manifests.set(), "serviceName");
    api.services.put(service, pairs(manifests.object("Service", service), "spec.selector"));
    api.mount(dir.resolve("account"), pki.resolve("ca.crt"));
    clients = new ServiceClients(pki);
    Map<String, String> secret =
        Map.of(
            "ca.crt",
            Files.readString(pki.resolve("ca.crt")),
            "ca.key",
            Files.readString(pki.resolve("ca.key")));
    Map<String, Path> volumes =
        Map.of(
            "account", dir.resolve("account"),
            "ca", volume(dir.resolve("ca"), secret),
            "config",
                volume(
                    dir.resolve("config"), pairs(manifests.object("ConfigMap", "etcd"), "data")));
    Map<String, String> variables =
        Map.of(
            "KUBERNETES_SERVICE_HOST",
            GATEWAY,
            "KUBERNETES_SERVICE_PORT",
            "" + api.api.port(),
            // A stall of a busy machine must not cause an election, which would cost attempts too.
            "E2D_ETCD_FLAGS",
            "election-timeout=4000");
    shared = new PlayedPod.Shared(manifests, home, dir, volumes, variables);
  }

  /** Arguments: the appliance, the manifests, how much faster Kubernetes is than usual. */
  public static void main(String[] words) throws Exception {
    Path dir = Files.createTempDirectory("e2d-pods");
    PodManifests manifests = new PodManifests(Path.of(words[1]), Integer.parseInt(words[2]));
    PlayedSet set = new PlayedSet(Path.of(words[0]), dir, manifests);
    int exit = 0;
    try {
      set.play();
      set.out.println(DONE);
    } catch (Exception | AssertionError e) {
      e.printStackTrace(set.out);
      exit = 1;
    }
    set.lives.forEach(PlayedPod::kill);
    set.lives.forEach(pod -> set.out.println(pod.output()));
    Trees.delete(dir);
    System.exit(exit);
  }

  /** The kubelet puts files behind links. */
  private static Path volume(Path directory, Map<String, String> files) throws IOException {
    Path data = Files.createDirectories(directory.resolve("..data"));
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path written = Files.writeString(data.resolve(file.getKey()), file.getValue());
      Files.setPosixFilePermissions(written, PosixFilePermissions.fromString("r--r-----"));
      Files.createSymbolicLink(directory.resolve(file.getKey()), directory.relativize(written));
    }
    return directory;
  }

  private void play() throws Exception {
    assertEquals("Parallel", text(manifests.set(), "podManagementPolicy"));
    List<String> names =
        IntStream.range(0, Integer.parseInt(text(manifests.set(), "replicas")))
            .mapToObj(i -> "etcd-" + i)
            .toList();
    startAll("founded", names);
    List<Member> members = clients.members(pods.get("etcd-0").address);
    assertEquals(
        names.stream().map(name -> "https://" + manifests.host(name) + ":2380").toList(),
        members.stream().map(member -> member.getPeerURLs(0)).sorted().toList());

    clients.startWriting();
    for (int i = names.size() - 1; i >= 0; i--) {
      replace(names.get(i));
    }
    clients.stopWriting();
    out.printf(
        "%d writes, the longest took %d ms; repeated: %s%n",
        clients.acknowledged.size(), clients.longestNanos.get() / 1_000_000, clients.failures);
    assertWhole(members);
    assertOnlyHandOversCostAttempts();
    out.print(pods.get("etcd-0").exec("status"));

    for (String name : names) {
      pods.get(name).kill();
      forget(name);
    }
    startAll("back after the death of all", names);
    assertWhole(members);
  }

  private void startAll(String what, List<String> names) throws IOException {
    long begin = System.nanoTime();
    for (String name : names) {
      start(name);
    }
    names.forEach(this::awaitReady);
    out.printf("%s in %d ms%n", what, (System.nanoTime() - begin) / 1_000_000);
  }

  private void replace(String name) throws Exception {
    PlayedPod pod = pods.get(name);
    Waits.pass(manifests.seconds(PROXY_SECONDS));
    clients.endpoints.remove(pod.address);
    Waits.pass(manifests.preStop().minus(manifests.seconds(PROXY_SECONDS)));
    StatusResponse status = clients.status(pod.address);
    long begin = System.nanoTime();
    pod.terminate(
        Duration.ofSeconds(Long.parseLong(text(manifests.pod(), "terminationGracePeriodSeconds"))));
    long stopped = System.nanoTime();
    boolean led = status.getLeader() == status.getHeader().getMemberId();
    if (led) {
      assertTrue(pod.output().contains("leadership transfer finished"));
      handOvers.add(new HandOver(begin, stopped));
    }
    forget(name);
    start(name);
    awaitReady(name);
    out.printf(
        "%s (%s) stopped in %d ms, and was ready at %s instead of %s after %d ms%n",
        name,
        led ? "leader" : "follower",
        (stopped - begin) / 1_000_000,
        pods.get(name).address,
        pod.address,
        (System.nanoTime() - stopped) / 1_000_000);
    Waits.pass(manifests.seconds(manifests.set(), "minReadySeconds"));
  }

  private void forget(String name) {
    clients.endpoints.remove(pods.get(name).address);
    free.add(hosts.get(name));
    api.remove(name);
    dns.set(manifests.host(name), Optional.empty());
  }

  private void start(String name) throws IOException {
    Host host =
        free.stream().filter(each -> each != hosts.get(name)).findFirst().orElseGet(network::join);
    free.remove(host);
    hosts.put(name, host);
    api.put(name, pairs(manifests.set(), "template.metadata.labels"), host.address());
    dns.set(manifests.host(name), Optional.of(host.address()));
    pods.put(name, new PlayedPod(shared, name, host));
    lives.add(pods.get(name));
  }

  private void awaitReady(String name) {
    PlayedPod pod = pods.get(name);
    Waits.until(name + " to be ready", () -> passes("readinessProbe", pod));
    assertTrue(passes("livenessProbe", pod));
    clients.endpoints.add(pod.address);
  }

  private boolean passes(String probe, PlayedPod pod) {
    pod.requireRunning();
    Duration timeout =
        Duration.ofSeconds(Long.parseLong(text(manifests.container(), probe + ".timeoutSeconds")));
    HttpRequest request =
        HttpRequest.newBuilder(manifests.probe(probe, pod.address)).timeout(timeout).build();
    return kubelet
        .sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .handle((answer, failure) -> answer != null && answer.statusCode() == 200)
        .join();
  }

  /**
   * For the moment in which it hands over, a leader of etcd drops the writes that other members
   * forward to it. That may hit one attempt of each client; nothing else may.
   */
  private void assertOnlyHandOversCostAttempts() {
    List<ServiceClients.Failure> rest = new ArrayList<>(clients.failures);
    for (HandOver stop : handOvers) {
      Set<String> hit = new HashSet<>();
      rest.removeIf(
          each ->
              each.beginNanos() - stop.beginNanos() > 0
                  && stop.endNanos() - each.beginNanos() > 0
                  && each.error().contains("etcdserver: request timed out")
                  && hit.add(each.writer()));
    }
    assertEquals(List.of(), rest);
  }

  private void assertWhole(List<Member> members) {
    for (PlayedPod pod : pods.values()) {
      assertFalse(pod.output().contains("e2d: warning"), "the configuration has warnings");
      assertEquals(members, clients.members(pod.address));
      assertTrue(clients.keys(pod.address).containsAll(clients.acknowledged));
      assertFalse(Files.exists(shared.dir().resolve(pod.name + "/data/e2d/aside")));
    }
  }
}
