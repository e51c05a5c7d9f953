package sh.crit.e2d.itests.chaos.pods;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;

/**
 * One run of a container: its command as process 1 and not as root, in a read-only root that has
 * the paths of e2d's image and the programs of this machine.
 */
final class PlayedContainer {
  /** Arguments: the pod's own files, the appliance, Java, the host name, mounts, the command. */
  private static final String SCRIPT =
      """
      set -eu
      own=$0 root=$0/root
      mount -t tmpfs -o mode=755 none "$root"
      place() {
        if [ -f "$1" ]; then mkdir -p "$root${2%/*}"; touch "$root$2"; else mkdir -p "$1" "$root$2"; fi
        mount --rbind "$1" "$root$2"
      }
      link() {
        local each new=()
        for each; do [ -e "$root$each" ] || [ -L "$root$each" ] || new+=("/.${each#/}"); done
        ln -s "${new[@]}" "$root${1%/*}"
      }
      for each in /bin /sbin /lib* /dev /sys; do place "$each" "$each"; done
      place /etc /.etc
      place /usr /.usr
      place "$1" /usr/lib/e2d
      place "$2" /opt/java
      mkdir "$root"/{etc,proc,tmp,usr/bin,.old}
      cp "$own"/etc/* "$root/etc"
      ln -s e2d/config/e2d.yaml "$root/etc/e2d.yaml"
      ln -s ../lib/e2d/bin/e2d "$root/usr/bin/e2d"
      for each in /usr /usr/bin /usr/lib; do link "$each"/*; done
      link /etc/java* /etc/alternatives /etc/ld.so.cache /etc/ssl
      mount -t proc none "$root/proc"
      mount --bind "$own/boot_id" "$root/proc/sys/kernel/random/boot_id"
      while read -r mode to from && [ -n "$mode" ]; do
        place "$from" "$to"
        [ "$mode" = rw ] || mount -o remount,bind,ro "$root$to"
      done <<<"$4"
      mount -o remount,bind,ro "$root/usr/lib/e2d"
      # Other tests share the installation, which remembers their configurations.
      mkdir -p "$1/run"
      mount -t tmpfs -o ro none "$root/usr/lib/e2d/run"
      hostname "$3"
      cd "$root"
      pivot_root . .old
      cd /
      umount -l /.old
      mount -o remount,bind,ro /
      shift 4
      exec setsid "$@"
      """;

  private static final String PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

  final Manifest spec;
  final Process process;
  final Instant started = Instant.now();

  private final PlayedCluster cluster;
  private final PlayedPod pod;
  private final List<String> withVariables =
      new ArrayList<>(List.of("env", "JAVA_HOME=/opt/java", "HOME=/var/lib/e2d"));
  private volatile boolean ready;

  PlayedContainer(PlayedCluster cluster, PlayedPod pod, PodInputs inputs, Manifest spec)
      throws IOException, PodInputs.Missing {
    this.cluster = cluster;
    this.pod = pod;
    this.spec = spec;
    Map<String, String> variables = inputs.environment(spec);
    withVariables.add("HOSTNAME=" + pod.name);
    variables.forEach((name, value) -> withVariables.add(name + "=" + value));
    List<String> line = new ArrayList<>(pod.host().prefix());
    line.addAll(
        List.of("unshare", "-mupf", "--kill-child", "bash", "-c", SCRIPT, pod.dir.toString()));
    line.addAll(List.of(cluster.home.toString(), System.getProperty("java.home"), pod.name));
    line.addAll(
        List.of(
            inputs.mounts(spec),
            "unshare",
            "--map-user=" + id("runAsUser"),
            "--map-group=" + id("runAsGroup")));
    line.addAll(withVariables);
    command().forEach(word -> line.add(PodInputs.expand(word, variables)));
    process =
        builder(line).redirectOutput(ProcessBuilder.Redirect.appendTo(pod.log.toFile())).start();
    process.getOutputStream().close();
    cluster.journal.aside(this::probeAll);
  }

  private int id(String field) {
    return spec.number(
        "securityContext." + field, pod.manifest().number("spec.securityContext." + field, 7980));
  }

  private List<String> command() {
    if (!spec.has("command") && !spec.has("args")) {
      return List.of("e2d", "run", "-c", "/etc/e2d.yaml");
    }
    List<String> words =
        new ArrayList<>(spec.has("command") ? spec.words("command") : List.of("e2d"));
    words.addAll(spec.words("args"));
    return List.copyOf(words);
  }

  private static ProcessBuilder builder(List<String> line) {
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().keySet().retainAll(Set.of("JAVA_TOOL_OPTIONS"));
    builder.environment().put("PATH", PATH);
    return builder;
  }

  boolean ready() {
    return ready && process.isAlive();
  }

  private void probeAll() throws InterruptedException {
    probe("startupProbe", passed -> !survive(passed));
    cluster.journal.aside(() -> probe("livenessProbe", this::survive));
    ready = !spec.has("readinessProbe");
    probe(
        "readinessProbe",
        passed -> {
          ready = passed;
          return true;
        });
  }

  private boolean survive(boolean passed) {
    if (!passed && !pod.manifest().deleted()) {
      cluster.journal.say(pod.name + " has failed a probe of its life");
      kill();
    }
    return passed;
  }

  /** Tells each verdict of a probe, until the listener returns false. */
  private void probe(String kind, Predicate<Boolean> listener) throws InterruptedException {
    Manifest probe = spec.at(kind);
    Waits.pass(Duration.ofSeconds(probe.number("initialDelaySeconds", 0)));
    boolean last = false;
    int alike = 0;
    while (spec.has(kind)
        && !process.waitFor(probe.number("periodSeconds", 10), TimeUnit.SECONDS)) {
      boolean passed = passes(probe);
      alike = passed == last ? alike + 1 : 1;
      last = passed;
      if (alike >= probe.number(passed ? "successThreshold" : "failureThreshold", 1)
          && !listener.test(passed)) {
        return;
      }
    }
  }

  boolean passes(Manifest probe) {
    return perform(probe, Duration.ofSeconds(probe.number("timeoutSeconds", 1)));
  }

  private boolean perform(Manifest action, Duration timeout) {
    if (action.has("sleep")) {
      Waits.pass(Duration.ofSeconds(action.number("sleep.seconds", 0)));
      return true;
    }
    if (action.has("exec")) {
      return exec(action.words("exec.command"), timeout).exit() == 0;
    }
    assertEquals("HTTP", action.text("httpGet.scheme"), "this is not played: " + action);
    String port =
        spec.list("ports").stream()
            .filter(each -> each.text("name").equals(action.text("httpGet.port")))
            .map(each -> each.text("containerPort"))
            .findFirst()
            .orElse(action.text("httpGet.port"));
    URI uri = URI.create("http://" + pod.address() + ":" + port + action.text("httpGet.path"));
    try {
      HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      request.setConnectTimeout((int) timeout.toMillis());
      request.setReadTimeout((int) timeout.toMillis());
      request.setRequestProperty("Connection", "close");
      int code = request.getResponseCode();
      request.disconnect();
      return code >= 200 && code < 400;
    } catch (IOException e) {
      return false;
    }
  }

  Commands.Result exec(List<String> command, Duration timeout) {
    // Until the script has changed the root, a command would see the files of this machine.
    Optional<ProcessHandle> first =
        process
            .children()
            .filter(each -> Files.exists(Path.of("/proc/" + each.pid() + "/root/.usr")))
            .findFirst();
    if (first.isEmpty()) {
      return new Commands.Result(1, "", "the container does not run");
    }
    List<String> line =
        new ArrayList<>(
            List.of("env", "-i", "PATH=" + PATH, "nsenter", "-t", "" + first.get().pid()));
    line.addAll(List.of("-m", "-n", "-p", "-u", "timeout", "" + Math.max(1, timeout.toSeconds())));
    line.addAll(withVariables);
    line.addAll(command);
    return Commands.attempt(line);
  }

  /** Runs the hook, sends SIGTERM to process 1, and kills it at the end of the grace period. */
  void terminate(Duration grace) throws InterruptedException {
    long end = System.nanoTime() + grace.toNanos();
    if (spec.has("lifecycle.preStop")) {
      perform(spec.at("lifecycle.preStop"), grace);
    }
    process.children().forEach(ProcessHandle::destroy);
    if (!process.waitFor(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      kill();
    }
  }

  /** When process 1 ends, the kernel kills all others. */
  void kill() {
    Waits.until(
        "the end of " + pod.name,
        () -> {
          process.children().forEach(ProcessHandle::destroyForcibly);
          return !process.isAlive();
        });
  }
}
