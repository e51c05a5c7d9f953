package sh.crit.e2d.common.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A kubelet that runs on this machine, and evicts pods when one of its disks fills up.
 *
 * @param paths a path on each file system that the kubelet watches
 * @param settings its command line and configuration file, as far as they can be read
 * @param defaultPercent the eviction threshold that applies if the settings have none
 */
record Kubelet(List<Path> paths, String settings, int defaultPercent) {
  /**
   * The kubelet's default eviction threshold for the image disk. It is also used for the pods'
   * disk, whose default is lower, because most machines have only one disk.
   */
  private static final int UPSTREAM_PERCENT = 15;

  /** The default eviction threshold of k3s and RKE2. */
  private static final int RANCHER_PERCENT = 5;

  private static final Pattern RANCHER = Pattern.compile("/rancher/(k3s|rke2)/");

  /** Matches a list of hard eviction thresholds in a flag, in YAML or in JSON. */
  private static final Pattern HARD =
      Pattern.compile("eviction(?:-h|H)ard(?:\\W+\\w+\\.\\w+\\W+[\\d.]+[\\w%]*)+");

  private static final Pattern MERGES = Pattern.compile("mergeDefaultEvictionSettings\\W+true");
  private static final Pattern DISK_SIGNAL =
      Pattern.compile("(?:node|image)fs\\.available\\W+(\\d+(?:\\.\\d+)?)(%|[kKMGT]i?|)");

  /** How long the found kubelets are cached, because a search reads the name of every process. */
  private static final long REUSE_NANOS = Duration.ofSeconds(30).toNanos();

  private static volatile Search last;

  private record Search(List<Kubelet> found, long nanos) {}

  static List<Kubelet> running() {
    Search search = last;
    if (search == null || System.nanoTime() - search.nanos() > REUSE_NANOS) {
      boolean inPod = System.getenv("KUBERNETES_SERVICE_HOST") != null;
      search = new Search(find(Path.of("/proc"), inPod), System.nanoTime());
      last = search;
    }
    return search.found();
  }

  /** Finds all kubelets. A machine may run several, for example in containers. */
  static List<Kubelet> find(Path proc, boolean inPod) {
    List<Kubelet> visible =
        Stream.ofNullable(proc.toFile().list())
            .flatMap(Stream::of)
            .filter(name -> Character.isDigit(name.charAt(0)))
            .flatMap(pid -> ofProcess(proc.resolve(pid)).stream())
            .toList();
    return visible.isEmpty() && inPod ? List.of(ofPod(proc)) : visible;
  }

  /**
   * Returns the assumed kubelet when e2d runs in a pod, where the kubelet's process is not visible.
   * The pod's root is on the image disk, and its hosts file is on the kubelet's disk.
   */
  private static Kubelet ofPod(Path proc) {
    return new Kubelet(
        List.of(Path.of("/"), Path.of("/etc/hosts")),
        "",
        percentFor(read(proc.resolve("self/mountinfo"))));
  }

  private static Optional<Kubelet> ofProcess(Path process) {
    String name = read(process.resolve("comm")).strip();
    boolean k3s = name.equals("k3s-server") || name.equals("k3s-agent");
    if (!(k3s || name.equals("kubelet")) || !isTrusted(process)) {
      return Optional.empty();
    }
    String command = read(process.resolve("cmdline"));
    if (command.isEmpty() || command.contains("--disable-agent\0")) {
      return Optional.empty();
    }
    int percent = k3s ? RANCHER_PERCENT : percentFor(command);
    Path pods = pathFlag(command, "--root-dir").orElse(Path.of("/var/lib/kubelet"));
    Path images = Path.of(percent == RANCHER_PERCENT ? "/var/lib/rancher" : "/var/lib/containerd");
    String file = pathFlag(command, "--config").map(Kubelet::read).orElse("");
    return Optional.of(
        new Kubelet(List.of(pods, images), command + "\n" + file.replaceAll("#.*", ""), percent));
  }

  /**
   * Trusts only processes of root and of this user. Otherwise another user could give a process the
   * kubelet's name, and so make e2d delete backups to free space.
   */
  private static boolean isTrusted(Path process) {
    try {
      Object user = Files.getAttribute(process, "unix:uid");
      return user.equals(0)
          || user.equals(Files.getAttribute(process.resolveSibling("self"), "unix:uid"));
    } catch (IOException e) {
      // The process has exited.
      return false;
    }
  }

  private static int percentFor(String paths) {
    return RANCHER.matcher(paths).find() ? RANCHER_PERCENT : UPSTREAM_PERCENT;
  }

  private static Optional<Path> pathFlag(String command, String flag) {
    return Pattern.compile(flag + "[=\0](/\\p{Print}*)")
        .matcher(command)
        .results()
        .findFirst()
        .map(match -> Path.of(match.group(1)));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      // The process has exited, or only root may read the file.
      return "";
    }
  }

  boolean watches(Path path) {
    return paths.stream().anyMatch(own -> DiskReserve.mayShare(own, path));
  }

  /**
   * Returns the eviction threshold in bytes on a disk of this size. A flag overrides the
   * configuration file. If thresholds are listed, the omitted ones are disabled, unless the kubelet
   * merges the list with its defaults.
   */
  long threshold(long size) {
    String list = HARD.matcher(settings).results().findFirst().map(MatchResult::group).orElse("");
    boolean inherits =
        list.isEmpty() || (MERGES.matcher(settings).find() && !list.contains("imagefs.available"));
    return DISK_SIGNAL
        .matcher(list)
        .results()
        .mapToLong(signal -> bytes(signal, size))
        .reduce(inherits ? size / 100 * defaultPercent : 0, Math::max);
  }

  private static long bytes(MatchResult signal, long size) {
    double number = Double.parseDouble(signal.group(1));
    String unit = signal.group(2);
    if (unit.equals("%")) {
      // 100% disables a threshold, as 0% does.
      return number >= 100 ? 0 : (long) (size * number / 100);
    }
    int power = unit.isEmpty() ? 0 : 1 + "KMGT".indexOf(Character.toUpperCase(unit.charAt(0)));
    return (long) (number * Math.pow(unit.endsWith("i") ? 1024 : 1000, power));
  }
}
