package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.YamlValue;

/**
 * Describes a lost kubeadm machine from its saved files, and selects the files that the restore
 * steps copy to its replacement.
 */
final class KubeadmMachine {
  static final String API_SERVER = "kube-apiserver";
  static final List<String> COMPONENTS =
      List.of(API_SERVER, "kube-controller-manager", "kube-scheduler", "etcd");
  static final String HOME = "/etc/kubernetes/";

  private static final Pattern LEAF =
      Pattern.compile(
          "(apiserver(-kubelet-client|-etcd-client)?|front-proxy-client"
              + "|etcd/(server|peer|healthcheck-client))\\.(crt|key)");
  private static final List<String> KUBECONFIGS =
      Stream.of("admin", "super-admin", "kubelet", "controller-manager", "scheduler")
          .map(name -> HOME + name + ".conf")
          .toList();

  private final ControlPlaneFiles files;
  private final Map<String, StaticPod> pods = new TreeMap<>();
  private final YamlValue cluster;
  private final boolean configured;

  KubeadmMachine(ControlPlaneFiles files, ClusterFacts facts) {
    this.files = files;
    cluster = YamlValue.parse(Bytes.of(facts.clusterConfiguration()).toArray());
    configured = KubeadmYaml.load(facts.clusterConfiguration()).containsKey("apiVersion");
    for (String component : COMPONENTS) {
      StaticPod.parse(content(manifest(component))).ifPresent(pod -> pods.put(component, pod));
    }
  }

  static String manifest(String component) {
    return HOME + "manifests/" + component + ".yaml";
  }

  boolean isComplete() {
    return configured && pods.containsKey(API_SERVER);
  }

  ControlPlaneFiles files() {
    return files;
  }

  Optional<StaticPod> pod(String component) {
    return Optional.ofNullable(pods.get(component));
  }

  String flag(String component, String name) {
    return pod(component).flatMap(pod -> pod.flag(name)).orElse("");
  }

  String setting(String name) {
    return cluster.get(name).text();
  }

  boolean hasExternalEtcd() {
    return cluster.get("etcd").get("external").isPresent();
  }

  String address() {
    return flag(API_SERVER, "advertise-address");
  }

  /** Returns the addresses of this machine and of the etcd members in its initial cluster. */
  List<String> oldAddresses() {
    Stream<String> members =
        Pattern.compile("://\\[?([\\w.:-]{1,253}?)]?:\\d+(,|$)")
            .matcher(flag("etcd", "initial-cluster"))
            .results()
            .limit(20)
            .map(url -> url.group(1));
    return Stream.concat(Stream.of(address()), members)
        .filter(address -> !address.isEmpty())
        .distinct()
        .toList();
  }

  /**
   * Returns the machine's probable Node name. This is only a hint for the operator, because the
   * files of a machine that was added with kubeadm join may not contain the name.
   */
  String name() {
    return pod("etcd").flatMap(pod -> pod.flag("name")).orElse(files.node());
  }

  EtcdDirectories etcdDirectories() {
    return pod("etcd").map(EtcdDirectories::of).orElse(EtcdDirectories.USUAL);
  }

  boolean hasExternalCa() {
    return content(certificates() + "ca.key").length == 0;
  }

  /**
   * Returns the files that the steps copy. Leaf certificates and manifests contain the old address,
   * so they are left out for a new address.
   */
  List<String> copied(boolean oldAddress) {
    List<String> flagFiles = flagFiles("etcd-(cert|key)file").toList();
    return saved()
        .filter(KubeadmMachine::isSafeTarget)
        .filter(path -> oldAddress || !isManifest(path))
        .filter(
            path -> oldAddress || !isLeaf(path) || (hasExternalEtcd() && flagFiles.contains(path)))
        .toList();
  }

  /** Returns the saved files that are unsafe to copy automatically, for the operator to review. */
  List<String> notCopied() {
    return saved().filter(path -> !isSafeTarget(path) && !KUBECONFIGS.contains(path)).toList();
  }

  /**
   * Returns the required files that the steps do not copy. The operator must put them in place
   * first, because kubeadm would generate a new CA if the old one were missing.
   */
  List<String> prerequisites(boolean oldAddress) {
    Set<String> needed = new TreeSet<>();
    Stream.of("ca.crt", "sa.key", "sa.pub", "front-proxy-ca.crt")
        .forEach(name -> needed.add(certificates() + name));
    Stream.concat(flagFiles("(?!log[-_]file).*(file|config)"), requiredMounts())
        .filter(path -> !KUBECONFIGS.contains(path) && (oldAddress || !isLeaf(path)))
        .forEach(needed::add);
    if (hasExternalCa()) {
      needed.addAll(KUBECONFIGS);
    }
    if (oldAddress) {
      COMPONENTS.stream()
          .filter(component -> !component.equals("etcd") || !hasExternalEtcd())
          .forEach(component -> needed.add(manifest(component)));
    }
    for (String file : copied(oldAddress)) {
      needed.removeIf(path -> (file + "/").startsWith(path + "/"));
    }
    return List.copyOf(needed);
  }

  /** Returns the host paths that must exist before the kubelet starts the pods. */
  private Stream<String> requiredMounts() {
    return pods.values().stream()
        .flatMap(pod -> pod.mounts().stream())
        .filter(mount -> mount.pathType().matches("File|Directory"))
        .filter(mount -> !KubeadmDefaults.includes(mount))
        .map(StaticPod.Mount::hostPath);
  }

  private Stream<String> flagFiles(String names) {
    return pods.values().stream()
        .flatMap(pod ->
            pod.flags().stream()
                .filter(flag -> flag.name().matches(names) && flag.value().startsWith("/"))
                .flatMap(flag -> pod.onHost(flag.value()).stream()));
  }

  /**
   * Whether the steps may copy a saved file. Excludes kubeconfigs, environment files, scripts and
   * other static pods, which can all run commands.
   */
  private static boolean isSafeTarget(String path) {
    boolean known = path.startsWith(HOME) || path.startsWith(ExternalEtcdSteps.CERTIFICATES);
    boolean otherPod = path.startsWith(HOME + "manifests/") && !isManifest(path);
    boolean kubeconfig = KUBECONFIGS.contains(path) || path.endsWith("/bootstrap-kubelet.conf");
    boolean runs = otherPod || kubeconfig || path.endsWith(".env") || path.endsWith(".sh");
    return known && !runs && StepsText.isPlainPath(path);
  }

  private static boolean isManifest(String path) {
    return COMPONENTS.stream().anyMatch(component -> manifest(component).equals(path));
  }

  private boolean isLeaf(String path) {
    String directory = certificates();
    return path.startsWith(directory) && LEAF.matcher(path.substring(directory.length())).matches();
  }

  private String certificates() {
    String configuredDir = setting("certificatesDir");
    return StaticPod.clean(configuredDir.isEmpty() ? HOME + "pki" : configuredDir) + "/";
  }

  private Stream<String> saved() {
    return files.files().keySet().stream().map(name -> "/" + name);
  }

  private byte[] content(String path) {
    return files.files().getOrDefault(path.substring(1), Bytes.of("")).toArray();
  }
}
