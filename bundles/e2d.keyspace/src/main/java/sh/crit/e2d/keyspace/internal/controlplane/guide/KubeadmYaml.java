package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod.Flag;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod.Mount;

/**
 * Generates the configuration for kubeadm init. All flags come from the saved manifests, because
 * those are the flags that were in effect, whatever the stored ClusterConfiguration says.
 */
final class KubeadmYaml {
  private final KubeadmMachine machine;
  private final Map<String, Object> cluster;
  private final Map<String, Object> kubelet;
  private final Set<String> manualFlags = new TreeSet<>();

  KubeadmYaml(KubeadmMachine machine, ClusterFacts facts) {
    this.machine = machine;
    cluster = load(facts.clusterConfiguration());
    cluster.put("kind", "ClusterConfiguration");
    kubelet = load(facts.kubeletConfiguration());
    kubelet.putIfAbsent("apiVersion", "kubelet.config.k8s.io/v1beta1");
    kubelet.put("kind", "KubeletConfiguration");
    adopt(KubeadmMachine.API_SERVER, child(cluster, "apiServer"), List.of());
    adopt("kube-controller-manager", child(cluster, "controllerManager"), List.of());
    adopt("kube-scheduler", child(cluster, "scheduler"), List.of());
    if (!machine.hasExternalEtcd()) {
      adoptEtcd(child(child(cluster, "etcd"), "local"));
    }
  }

  /**
   * Copies etcd's settings from its manifest, except those that would point etcd at directories
   * other than the restored ones.
   */
  private void adoptEtcd(Map<String, Object> etcd) {
    EtcdDirectories directories = machine.etcdDirectories().regenerated();
    adopt("etcd", etcd, directories.wal().map(path -> new Flag("wal-dir", path)).stream().toList());
    etcd.remove("extraVolumes"); // kubeadm has no such field for etcd.
    etcd.put("dataDir", directories.data());
    if (etcd.get("extraEnvs") instanceof List<?> variables) {
      variables.removeIf(each ->
          String.valueOf(mapping(each).get("name")).matches("ETCD_(DATA_DIR|WAL_DIR|CONFIG_FILE)"));
    }
  }

  /** Parses a YAML mapping. Returns an empty map if the document is invalid. */
  static Map<String, Object> load(String yaml) {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(0);
    try {
      return mapping(new Yaml(new SafeConstructor(options)).load(yaml));
    } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
      return new LinkedHashMap<>();
    }
  }

  /**
   * Returns the flags that were edited by hand in a manifest. Their values are left out, because
   * they may be secret.
   */
  Set<String> manualFlags() {
    return manualFlags;
  }

  String text() {
    String port = machine.flag(KubeadmMachine.API_SERVER, "secure-port");
    Map<String, Object> init = new LinkedHashMap<>();
    init.put("apiVersion", machine.setting("apiVersion"));
    init.put("kind", "InitConfiguration");
    Map<String, Object> endpoint = child(init, "localAPIEndpoint");
    endpoint.put("advertiseAddress", "ADDRESS");
    endpoint.put("bindPort", port.matches("\\d{1,5}") ? Integer.parseInt(port) : 6443);
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setSplitLines(false);
    return new Yaml(options).dumpAll(List.of(init, cluster, kubelet).iterator());
  }

  /** Lists the lines of the generated YAML that still contain an old machine's address. */
  List<String> oldAddresses() {
    List<String> lines = text().lines().toList();
    List<String> found = new ArrayList<>();
    for (String address : machine.oldAddresses()) {
      Pattern whole = Pattern.compile("(?<![\\w.])" + Pattern.quote(address) + "(?![\\w.])");
      for (int i = 0; i < lines.size(); i++) {
        if (whole.matcher(lines.get(i)).find()) {
          found.add("line " + (i + 1) + ": " + address);
        }
      }
    }
    return found;
  }

  private void adopt(String component, Map<String, Object> section, List<Flag> added) {
    Optional<StaticPod> pod = machine.pod(component);
    if (pod.isEmpty()) {
      return;
    }
    List<Flag> flags =
        Stream.concat(
                pod.get().flags().stream().filter(flag -> !KubeadmDefaults.isIdentity(flag)),
                added.stream())
            .toList();
    for (Flag flag : flags) {
      if (!KubeadmDefaults.includes(flag) && !contains(section.get("extraArgs"), flag)) {
        manualFlags.add(component + " --" + flag.name());
      }
    }
    section.put("extraArgs", arguments(flags));
    section.put("extraVolumes", volumes(pod.get()));
  }

  private static boolean contains(Object arguments, Flag flag) {
    return arguments instanceof List<?> list
        ? list.contains(argument(flag))
        : flag.value().equals(mapping(arguments).get(flag.name()));
  }

  /** Converts flags to extraArgs, which is a map up to v1beta3, and a list from v1beta4 on. */
  private Object arguments(List<Flag> flags) {
    if (machine.setting("apiVersion").matches(".*/v1beta[123]")) {
      Map<String, String> byName = new LinkedHashMap<>();
      flags.forEach(flag -> byName.put(flag.name(), flag.value()));
      return byName;
    }
    return new ArrayList<>(flags.stream().map(KubeadmYaml::argument).toList());
  }

  private static Map<String, String> argument(Flag flag) {
    return new TreeMap<>(Map.of("name", flag.name(), "value", flag.value()));
  }

  private static List<Map<String, Object>> volumes(StaticPod pod) {
    Map<String, Map<String, Object>> byName = new LinkedHashMap<>();
    for (Mount mount : pod.mounts()) {
      if (!KubeadmDefaults.includes(mount)) {
        // kubeadm mounts each volume only once, so a second mount needs its own name.
        String name = mount.name() + (byName.containsKey(mount.name()) ? "-" + byName.size() : "");
        Map<String, Object> volume = new LinkedHashMap<>();
        volume.put("name", name);
        volume.put("hostPath", mount.hostPath());
        volume.put("mountPath", mount.mountPath());
        volume.put("readOnly", mount.readOnly());
        // Omit the Directory path types. The host path includes the mount's subPath, so it may be a
        // file even if the volume is a directory.
        if (!mount.pathType().startsWith("Directory")) {
          volume.put("pathType", mount.pathType());
        }
        byName.put(name, volume);
      }
    }
    return new ArrayList<>(byName.values());
  }

  private static Map<String, Object> child(Map<String, Object> parent, String key) {
    Map<String, Object> child = mapping(parent.get(key));
    parent.put(key, child);
    return child;
  }

  private static Map<String, Object> mapping(Object value) {
    Map<String, Object> copy = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, item) -> copy.put(String.valueOf(key), item));
    }
    return copy;
  }
}
