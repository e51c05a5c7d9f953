package sh.crit.e2d.itests.chaos.pods;

import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.NAMESPACE;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import sh.crit.e2d.itests.harness.Commands;

/** Plays DNS and kube-proxy, which both follow the real controller's EndpointSlices late. */
final class PlayedServices {
  static final String DOMAIN = "." + NAMESPACE + ".svc.cluster.local";
  static final int DNS_SECONDS = 30;

  private static final Logger LOG = Logger.getLogger(PlayedServices.class.getName());
  private static final int PROXY_SECONDS = 2;

  private final Journal journal;
  private final LaggingDns dns;
  private final Duration proxyLag;
  private final ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
  private final Map<String, Manifest> services = new HashMap<>();
  private final Map<String, Manifest> slices = new HashMap<>();
  private final Set<InetSocketAddress> listening = new HashSet<>();
  private volatile Map<InetSocketAddress, List<InetSocketAddress>> routes = Map.of();

  PlayedServices(PlayedCluster cluster) throws IOException {
    journal = cluster.journal;
    proxyLag = cluster.seconds(PROXY_SECONDS);
    dns = new LaggingDns(InetAddress.getByName(ControlPlane.ADDRESS), cluster.seconds(DNS_SECONDS));
    cluster.api.watch(CORE + "/services", (each, exists) -> note(services, each, exists));
    cluster.api.watch(
        "/apis/discovery.k8s.io/v1/namespaces/" + NAMESPACE + "/endpointslices",
        (each, exists) -> note(slices, each, exists));
  }

  private synchronized void note(Map<String, Manifest> kind, Manifest object, boolean exists) {
    kind.compute(object.name(), (name, previous) -> exists ? object : null);
    Map<String, List<String>> names = new HashMap<>();
    Map<InetSocketAddress, List<InetSocketAddress>> next = new HashMap<>();
    for (Manifest service : services.values()) {
      String address = service.text("spec.clusterIP");
      if (address.equals("None")) {
        List<Manifest> pods = slices(service).flatMap(PlayedServices::ready).toList();
        pods.forEach(pod ->
            names.put(
                pod.text("hostname") + "." + service.name() + DOMAIN, pod.words("addresses")));
        names.put(service.name() + DOMAIN, pods.stream().map(PlayedServices::address).toList());
        continue;
      }
      names.put(service.name() + DOMAIN, List.of(address));
      for (Manifest port : service.list("spec.ports")) {
        InetSocketAddress front = new InetSocketAddress(address, port.number("port", 0));
        next.put(front, slices(service).flatMap(each -> targets(each, port.text("name"))).toList());
        if (listening.add(front)) {
          Commands.run(List.of(), "ip addr replace " + address + "/32 dev lo");
          relay(front, () -> routes.getOrDefault(front, List.of()));
        }
      }
    }
    dns.set(names);
    var _ =
        later.schedule(
            () -> {
              routes = next;
            },
            proxyLag.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  private Stream<Manifest> slices(Manifest service) {
    return slices.values().stream()
        .filter(each ->
            service.name().equals(each.pairs("metadata.labels").get("kubernetes.io/service-name")));
  }

  private static Stream<Manifest> ready(Manifest slice) {
    return slice.list("endpoints").stream().filter(each -> each.is("conditions.ready"));
  }

  private static String address(Manifest endpoint) {
    return endpoint.words("addresses").get(0);
  }

  private static Stream<InetSocketAddress> targets(Manifest slice, String portName) {
    return slice.list("ports").stream()
        .filter(port -> port.text("name").equals(portName))
        .flatMap(port ->
            ready(slice).map(pod -> new InetSocketAddress(address(pod), port.number("port", 0))));
  }

  /** Gives each new connection to the next of the targets. */
  void relay(InetSocketAddress front, Supplier<List<InetSocketAddress>> targets) {
    journal.aside(() -> {
      try (ServerSocket server = new ServerSocket(front.getPort(), 50, front.getAddress())) {
        for (int turn = 0; !server.isClosed(); turn++) {
          Socket client = server.accept();
          List<InetSocketAddress> ready = targets.get();
          if (ready.isEmpty()) {
            client.close();
          } else {
            InetSocketAddress target = ready.get(turn % ready.size());
            journal.aside(() -> forward(client, target));
          }
        }
      }
    });
  }

  private void forward(Socket client, InetSocketAddress target) {
    try (client;
        Socket pod = new Socket()) {
      pod.connect(target, 5000);
      journal.aside(() -> copy(client, pod));
      copy(pod, client);
    } catch (IOException e) {
      LOG.log(Level.FINE, "an endpoint does not answer", e);
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
    } catch (IOException e) {
      LOG.log(Level.FINE, "a connection has ended", e);
    }
  }
}
