package sh.crit.e2d.itests.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.chaos.PodManifests.list;
import static sh.crit.e2d.itests.chaos.PodManifests.text;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.itests.chaos.net.Host;

/**
 * One life of a pod: e2d as process 1 and not as root, in a read-only root with the volumes of the
 * manifest, on a machine with its own IDs.
 */
final class PlayedPod {
  /** Arguments: a directory with the pod's own files, the appliance, Java, the host name. */
  private static final String CONTAINER =
      """
      set -eu
      own=$0 root=$0/root
      mount -t tmpfs -o mode=755 none "$root"
      place() { mkdir -p "$root$2"; mount --rbind "$1" "$root$2"; }
      for each in /bin /sbin /lib* /usr /dev /sys; do place "$each" "$each"; done
      place /etc /.etc
      place "$1" /opt/e2d
      place "$2" /opt/java
      mkdir "$root/etc" "$root/proc" "$root/.old"
      cp "$own"/etc/* "$root/etc"
      ln -s e2d/config/e2d.yaml "$root/etc/e2d.yaml"
      for each in /etc/java* /etc/alternatives /etc/ld.so.cache /etc/ssl; do ln -s "/.${each#/}" "$root$each"; done
      mount -t proc none "$root/proc"
      mount --bind "$own/boot_id" "$root/proc/sys/kernel/random/boot_id"
      while read -r mode to from; do
        place "$from" "$to"
        [ "$mode" = rw ] || mount -o remount,bind,ro "$root$to"
      done <"$own/mounts"
      mount -o remount,bind,ro "$root/opt/e2d"
      hostname "$3"
      cd "$root"
      pivot_root . .old
      cd /
      umount -l /.old
      mount -o remount,bind,ro /
      shift 3
      exec "$@"
      """;

  final String name;
  final String address;
  final Path log;
  private final Map<String, String> environment;
  private final Process process;

  /**
   * What all pods of a set have.
   *
   * @param volumes the content of volumes by their names, and {@code account}
   * @param variables of the kubelet
   */
  record Shared(
      PodManifests manifests,
      Path home,
      Path dir,
      Map<String, Path> volumes,
      Map<String, String> variables) {}

  PlayedPod(Shared shared, String name, Host host) throws IOException {
    PodManifests manifests = shared.manifests();
    this.name = name;
    this.address = host.address();
    Path own = Files.createTempDirectory(shared.dir(), name + "-");
    this.log = own.resolve("log");
    machine(own, manifests);
    Files.write(own.resolve("mounts"), mounts(shared, own));
    List<String> line = new ArrayList<>(host.prefix());
    line.addAll(List.of("unshare", "-mupf", "--kill-child", "sh", "-c", CONTAINER, own.toString()));
    line.addAll(
        List.of(shared.home().toString(), System.getProperty("java.home"), name, "unshare"));
    line.add("--map-user=" + text(manifests.pod(), "securityContext.runAsUser"));
    line.add("--map-group=" + text(manifests.pod(), "securityContext.runAsGroup"));
    line.add("/opt/e2d/bin/e2d");
    list(manifests.container(), "args").forEach(each -> line.add(each.getAsString()));
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    environment = builder.environment();
    environment.keySet().retainAll(Set.of("JAVA_TOOL_OPTIONS"));
    environment.putAll(Map.of("PATH", "/usr/sbin:/usr/bin:/sbin:/bin", "JAVA_HOME", "/opt/java"));
    environment.putAll(shared.variables());
    environment.putAll(manifests.environment(name));
    this.process = builder.redirectOutput(log.toFile()).start();
  }

  private void machine(Path own, PodManifests manifests) throws IOException {
    Files.createDirectory(own.resolve("root"));
    Files.writeString(own.resolve("boot_id"), UUID.randomUUID() + "\n");
    Path etc = Files.createDirectory(own.resolve("etc"));
    Files.writeString(etc.resolve("machine-id"), UUID.randomUUID().toString().replace("-", ""));
    Files.writeString(etc.resolve("passwd"), "e2d:x:7980:7980::/var/lib/e2d:/usr/sbin/nologin\n");
    Files.writeString(etc.resolve("nsswitch.conf"), "hosts: files dns\n");
    Files.writeString(
        etc.resolve("hosts"),
        "127.0.0.1 localhost\n" + address + " " + manifests.host(name) + " " + name + "\n");
    Files.writeString(
        etc.resolve("resolv.conf"),
        "search %s.svc.cluster.local svc.cluster.local cluster.local\nnameserver %s\noptions ndots:5\n"
            .formatted(PodManifests.NAMESPACE, PlayedSet.GATEWAY));
  }

  private List<String> mounts(Shared shared, Path own) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(
        "ro /var/run/secrets/kubernetes.io/serviceaccount " + shared.volumes().get("account"));
    for (JsonElement mount : list(shared.manifests().container(), "volumeMounts")) {
      String volume = text(mount, "name");
      Path from = shared.volumes().get(volume);
      if (from == null) {
        from =
            Files.createDirectories(
                volume.equals("data") ? shared.dir().resolve(name) : own.resolve(volume));
        Files.setPosixFilePermissions(from, PosixFilePermissions.fromString("rwxrwxrwx"));
      }
      String mode = mount.getAsJsonObject().has("readOnly") ? "ro " : "rw ";
      lines.add(mode + text(mount, "mountPath") + " " + from);
    }
    return lines;
  }

  /** Runs a command of e2d in the container, as {@code kubectl exec} does. */
  String exec(String command) throws IOException, InterruptedException {
    String first = "" + process.children().findFirst().orElseThrow().pid();
    ProcessBuilder builder =
        new ProcessBuilder("nsenter", "-t", first, "-m", "-n", "-p", "/opt/e2d/bin/e2d", command);
    // Other tests share the installation, which remembers their configurations.
    builder.command().addAll(List.of("-c", "/etc/e2d.yaml"));
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process started = builder.redirectErrorStream(true).start();
    String said = new String(started.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, started.waitFor(), said);
    return said;
  }

  /** Fails if the container has ended, which Kubernetes would hide by a restart. */
  void requireRunning() {
    assertTrue(process.isAlive(), this::output);
  }

  /** Sends SIGTERM to process 1; when that ends, the kernel kills all others. */
  void terminate(Duration grace) throws InterruptedException {
    process.children().forEach(ProcessHandle::destroy);
    assertTrue(process.waitFor(grace.toMillis(), TimeUnit.MILLISECONDS), this::output);
    assertEquals(0, process.exitValue(), this::output);
  }

  void kill() {
    process.children().forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }

  String output() {
    try {
      return name + " at " + address + ":\n" + Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
