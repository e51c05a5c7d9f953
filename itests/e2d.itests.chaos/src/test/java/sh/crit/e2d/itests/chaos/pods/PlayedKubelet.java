package sh.crit.e2d.itests.chaos.pods;

import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import sh.crit.e2d.itests.chaos.net.Host;
import sh.crit.e2d.itests.chaos.net.Network;
import sh.crit.e2d.itests.harness.Commands;

/**
 * Runs every pod that appears, and decides nothing about them. A pod returns with another address,
 * often the previous one of another pod.
 */
final class PlayedKubelet {
  static final String NODE = "played";

  /** The names of the pods whose containers are killed, and not started until they leave here. */
  final Set<String> down = ConcurrentHashMap.newKeySet();

  /** All pods that there ever were, in the order of their creation. */
  final List<PlayedPod> lives = new CopyOnWriteArrayList<>();

  private final PlayedCluster cluster;
  private final Network network;
  private final Map<String, PlayedPod> pods = new ConcurrentHashMap<>();
  private final Map<String, Host> lastHosts = new HashMap<>();
  private final List<Host> free = new ArrayList<>();

  PlayedKubelet(PlayedCluster cluster, Network network) {
    this.cluster = cluster;
    this.network = network;
    cluster.api.send("POST", "/api/v1/nodes", "metadata: {name: " + NODE + "}");
    cluster.api.watch(CORE + "/pods", this::note);
  }

  private void note(Manifest manifest, boolean exists) {
    if (!exists) {
      pods.remove(manifest.name()).vanish();
    } else if (pods.containsKey(manifest.name())) {
      pod(manifest.name()).update(manifest);
    } else {
      PlayedPod pod = new PlayedPod(cluster, manifest, lives.size());
      pods.put(pod.name, pod);
      lives.add(pod);
      cluster.journal.aside(pod::live);
    }
  }

  synchronized Host plug(String pod) {
    Host host =
        free.stream()
            .filter(each -> each != lastHosts.get(pod))
            .findFirst()
            .orElseGet(network::join);
    free.remove(host);
    lastHosts.put(pod, host);
    Commands.run(host.prefix(), "ip link set eth0 up");
    return host;
  }

  /** An address that no pod has does not refuse connections, but is silent. */
  synchronized void unplug(Host host) {
    Commands.run(host.prefix(), "ip link set eth0 down");
    free.add(host);
  }

  List<PlayedPod> pods() {
    return List.copyOf(new TreeMap<>(pods).values());
  }

  PlayedPod pod(String name) {
    return Objects.requireNonNull(pods.get(name), name);
  }

  /** Returns the volume of a claim, unless that is missing or being deleted. */
  Optional<Path> volume(String claim) {
    return cluster
        .api
        .find(CORE + "/persistentvolumeclaims/" + claim)
        .filter(each -> !each.deleted())
        .map(each -> cluster.dir.resolve("volumes").resolve(claim + "-" + each.uid()));
  }
}
