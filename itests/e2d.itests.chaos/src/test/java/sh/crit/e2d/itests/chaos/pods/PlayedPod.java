package sh.crit.e2d.itests.chaos.pods;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;

import com.google.gson.Gson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.net.Host;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;

/** One life of a pod with one container, from its binding to its removal from the API server. */
final class PlayedPod {
  /** An image with this tag cannot be pulled. Every other image is e2d's. */
  static final String MISSING_TAG = "missing";

  /** A kubelet renews the files of a pod after one to one and a half times as long. */
  private static final int SYNC_SECONDS = 60;

  private static final Gson GSON = new Gson();

  final String name;
  final Path dir;
  final Path log;

  /** The exit codes other than 0, which Kubernetes would hide by a restart. */
  final List<Integer> crashes = new CopyOnWriteArrayList<>();

  private final PlayedCluster cluster;
  private final PodInputs inputs;
  private final String path;
  private final Map<String, Map<String, Object>> statuses = new HashMap<>();
  private volatile Manifest manifest;
  private volatile Host host;
  private volatile PlayedContainer container;
  private volatile boolean vanished;
  private volatile boolean ready;
  private volatile long nextSync;
  private Instant changed = Instant.now();
  private String phase = "Pending";
  private String reported = "";
  private int restarts;

  PlayedPod(PlayedCluster cluster, Manifest manifest, int number) {
    this.cluster = cluster;
    this.manifest = manifest;
    name = manifest.name();
    path = CORE + "/pods/" + name;
    dir = cluster.dir.resolve("pods/" + number + "-" + name);
    log = dir.resolve("log");
    inputs = new PodInputs(cluster, this);
  }

  void update(Manifest newer) {
    if (!newer.at("metadata.annotations").equals(manifest.at("metadata.annotations"))) {
      nextSync = System.nanoTime();
    }
    if (newer.deleted() && !manifest.deleted()) {
      boolean evicted =
          newer.list("status.conditions").stream()
              .anyMatch(each -> each.text("type").equals("DisruptionTarget"));
      say(evicted ? "is evicted" : "is deleted");
    }
    manifest = newer;
  }

  void vanish() {
    vanished = true;
  }

  void live() throws IOException, InterruptedException {
    assertEquals(1, manifest.list("spec.containers").size(), "sidecars are not played");
    cluster.journal.await("a machine for " + name, () -> ending() || !down());
    String binding =
        "{metadata: {name: %s, uid: '%s'}, target: {name: %s}}"
            .formatted(name, manifest.uid(), PlayedKubelet.NODE);
    if (cluster.api.attempt("POST", path + "/binding", "---\n" + binding).isEmpty()) {
      return;
    }
    host = cluster.kubelet.plug(name);
    inputs.writeMachine();
    say("starts at " + address() + " " + revision());
    boolean well = true;
    for (Manifest init : manifest.list("spec.initContainers")) {
      well = well && keepRunning(init, false);
    }
    well = well && keepRunning(manifest.list("spec.containers").get(0), true);
    phase = well ? "Succeeded" : "Failed";
    report();
    cluster.kubelet.unplug(host);
    while (!ending()) {
      Waits.pass(Duration.ofMillis(200));
    }
    cluster.api.attempt(
        "DELETE", path, "gracePeriodSeconds: 0\npreconditions: {uid: '" + manifest.uid() + "'}");
  }

  /** Restarts a container as the policy says, and returns whether its last run ended well. */
  private boolean keepRunning(Manifest spec, boolean main)
      throws IOException, InterruptedException {
    String policy = manifest.text("spec.restartPolicy");
    for (restarts = 0; start(spec); restarts++) {
      phase = main ? "Running" : "Pending";
      int exit = supervise(main);
      say("has ended " + spec.text("name") + " with " + exit);
      if (exit != 0 && !down()) {
        crashes.add(exit);
      }
      report(spec, "terminated", Map.of("exitCode", exit), false);
      if (ending() || policy.equals("Never") || (exit == 0 && !(main && policy.equals("Always")))) {
        return exit == 0;
      }
      if (restarts > 0) {
        pause(spec, "CrashLoopBackOff", Math.min(300, 5 << Math.min(restarts, 6)));
      }
    }
    return false;
  }

  /** Returns false if the pod is deleted before the container can start. */
  private boolean start(Manifest spec) throws IOException {
    while (!ending()) {
      if (down()) {
        pause(spec, "RunContainerError", 1);
      } else if (spec.text("image").endsWith(":" + MISSING_TAG)) {
        pause(spec, "ImagePullBackOff", 10);
      } else {
        try {
          sync();
          container = new PlayedContainer(cluster, this, inputs, spec);
          return true;
        } catch (PodInputs.Missing e) {
          say("waits, because " + e.getMessage());
          pause(spec, "CreateContainerConfigError", 10);
        }
      }
    }
    return false;
  }

  private void pause(Manifest spec, String reason, int seconds) {
    report(spec, "waiting", Map.of("reason", reason), false);
    cluster.journal.within(cluster.seconds(seconds), this::ending);
  }

  private int supervise(boolean main) throws IOException, InterruptedException {
    while (!container.process.waitFor(100, TimeUnit.MILLISECONDS)) {
      report(
          container.spec,
          "running",
          Map.of("startedAt", container.started.toString()),
          main && container.ready());
      if (down() || vanished) {
        container.kill();
      } else if (ending()) {
        container.terminate(
            Duration.ofSeconds(manifest.number("metadata.deletionGracePeriodSeconds", 0)));
      } else if (System.nanoTime() - nextSync > 0) {
        try {
          sync();
        } catch (PodInputs.Missing e) {
          say("keeps its files, because " + e.getMessage());
        }
      }
    }
    return container.process.exitValue();
  }

  private void sync() throws IOException, PodInputs.Missing {
    nextSync =
        System.nanoTime()
            + cluster
                .seconds(SYNC_SECONDS + ThreadLocalRandom.current().nextLong(SYNC_SECONDS / 2))
                .toNanos();
    inputs.syncVolumes();
  }

  private void report(Manifest spec, String state, Map<String, ?> details, boolean nowReady) {
    if (nowReady != ready) {
      changed = Instant.now();
      say(nowReady ? "is ready" : "is not ready");
    }
    ready = nowReady;
    statuses.put(
        spec.text("name"),
        Map.of(
            "name",
            spec.text("name"),
            "image",
            spec.text("image"),
            "ready",
            ready,
            "restartCount",
            restarts,
            "state",
            Map.of(state, details)));
    report();
  }

  private void report() {
    List<Map<String, String>> conditions =
        Stream.of("Ready", "ContainersReady")
            .map(type ->
                Map.of(
                    "type",
                    type,
                    "status",
                    ready ? "True" : "False",
                    "lastTransitionTime",
                    changed.toString()))
            .toList();
    Map<String, Object> status =
        Map.of(
            "phase", phase,
            "podIP", address(),
            "podIPs", List.of(Map.of("ip", address())),
            "conditions", conditions,
            "initContainerStatuses", statuses("spec.initContainers"),
            "containerStatuses", statuses("spec.containers"));
    String patch = GSON.toJson(Map.of("metadata", Map.of("uid", manifest.uid()), "status", status));
    if (!patch.equals(reported)) {
      cluster.api.attempt("PATCH", path + "/status", patch);
      reported = patch;
    }
  }

  private List<Map<String, Object>> statuses(String containers) {
    return manifest.list(containers).stream()
        .map(each -> statuses.get(each.text("name")))
        .filter(Objects::nonNull)
        .toList();
  }

  private void say(String text) {
    cluster.journal.say(name + " " + text);
  }

  private boolean down() {
    return cluster.kubelet.down.contains(name);
  }

  boolean ending() {
    return vanished || manifest.deleted();
  }

  boolean running() {
    return container != null && container.process.isAlive();
  }

  boolean ready() {
    return ready && running() && !ending();
  }

  boolean passes(String probe) {
    return container.passes(container.spec.at(probe));
  }

  Manifest manifest() {
    return manifest;
  }

  Host host() {
    return host;
  }

  String address() {
    return host.address();
  }

  String nameInDns() {
    return manifest.has("spec.subdomain")
        ? name + "." + manifest.text("spec.subdomain") + PlayedServices.DOMAIN
        : name;
  }

  String revision() {
    return manifest.text("metadata.labels.controller-revision-hash");
  }

  /** Runs a command in the container, as {@code kubectl exec} does. */
  Commands.Result attempt(String... command) {
    return container.exec(List.of(command), Duration.ofMinutes(3));
  }

  /** Runs a command that must succeed, and returns its output. */
  String exec(String... command) {
    Commands.Result result = attempt(command);
    assertEquals(0, result.exit(), result.output());
    return result.output();
  }

  String output() {
    try {
      return Files.exists(log) ? new String(Files.readAllBytes(log), UTF_8) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
