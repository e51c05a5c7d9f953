package sh.crit.e2d.keyspace.internal.controlplane;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;

/**
 * Collects the Kubernetes control plane files to back up. Essential files are read first, so that
 * other files cannot use up the limits on number and size.
 */
final class ControlPlaneCollector {
  private static final String KUBESPRAY_ETCD = "/etc/ssl/etcd/ssl";
  private static final Pattern LOG_OR_BACKUP =
      Pattern.compile(
          "(?i)tmp|([^.]*[-_])?(logs?|backups?|bak|old)([-_][^.]*)?|.*~"
              + "|.*\\.(log|bak|backup|old|orig|tmp|swp|db|snapshot|tar|tgz|gz|zip)([-_.]?\\d[-_.:\\dTZ]*)?");

  /**
   * Add-ons that are not saved, because their CRDs can exceed the size limit. kubespray has applied
   * them, so they are in etcd anyway.
   */
  private static final Set<String> KUBESPRAY_ADD_ONS =
      Set.of(KubeadmLayout.HOME + "/addons", KubeadmLayout.HOME + "/kdd-crds.yml");

  private final Path root;

  /**
   * The last content seen of each manifest, by path. Operators stop a static pod by moving its
   * manifest away, but a restore still needs that manifest.
   */
  private final Map<String, Bytes> lastManifests = new HashMap<>();

  ControlPlaneCollector(Path root) {
    this.root = root;
  }

  synchronized ControlPlaneFiles collect(String node, String of, List<Path> extraPaths) {
    HostFileReader reader = new HostFileReader(root);
    KubeadmLayout layout = layout(reader, of);
    String system = system(reader, of, layout);
    boolean kubeadm = system.equals("kubeadm") || system.equals("kubespray");
    if (kubeadm) {
      readKubeadm(reader, layout);
    } else if (!system.isEmpty()) {
      readRancher(reader, new RancherLayout(reader.files(), system));
    }
    if (system.equals("kubespray")) {
      reader.readIfPresent(KUBESPRAY_ETCD, ControlPlaneCollector::isLogOrBackup);
      reader.readIfPresent("/etc/etcd.env");
    }
    extraPaths.forEach(path -> reader.require(StaticPod.clean(path.toString())));
    if (kubeadm) {
      Predicate<String> omitted = auditLog(layout).or(ControlPlaneCollector::isLogOrBackup);
      reader.readIfPresent(
          KubeadmLayout.HOME,
          system.equals("kubespray") ? omitted.or(KUBESPRAY_ADD_ONS::contains) : omitted);
    }
    boolean listed = system.isEmpty() && layout.pod(KubeadmLayout.API_SERVER).isPresent();
    return reader.result(listed ? "kubeadm" : system, node);
  }

  private KubeadmLayout layout(HostFileReader reader, String of) {
    KubeadmLayout beside = new KubeadmLayout(reader.files(), HostFileSet.parent(of));
    return of.startsWith("/") && hasApiServer(reader, beside)
        ? beside
        : new KubeadmLayout(reader.files(), KubeadmLayout.MANIFESTS);
  }

  private boolean hasApiServer(HostFileReader reader, KubeadmLayout layout) {
    String manifest = layout.manifest(KubeadmLayout.API_SERVER);
    return reader.exists(manifest) || lastManifests.containsKey(manifest);
  }

  private String system(HostFileReader reader, String of, KubeadmLayout layout) {
    String word = of.toLowerCase(Locale.ROOT);
    if (Set.of("", "kubeadm", "kubespray", "k3s", "rke2").contains(word)) {
      return word;
    }
    if (layout.manifests().endsWith("/agent/pod-manifests")) {
      return "rke2";
    }
    if (hasApiServer(reader, layout) || reader.exists(KubeadmLayout.HOME + "/pki/sa.key")) {
      return reader.exists(KUBESPRAY_ETCD) ? "kubespray" : "kubeadm";
    }
    return RancherLayout.SYSTEMS.stream().filter(this::hasToken).findFirst().orElse("");
  }

  private boolean hasToken(String system) {
    HostFileReader reader = new HostFileReader(root);
    RancherLayout layout = new RancherLayout(reader.files(), system);
    readRancher(reader, layout);
    return reader.files().has(layout.token());
  }

  private void readKubeadm(HostFileReader reader, KubeadmLayout layout) {
    for (String pod : KubeadmLayout.PODS) {
      String path = layout.manifest(pod);
      reader.readIfPresent(path);
      if (reader.files().has(path)) {
        lastManifests.put(path, Bytes.of(reader.files().bytes(path)));
      } else if (lastManifests.containsKey(path)) {
        reader.add(path, lastManifests.get(path));
      }
    }
    layout.inputs().forEach(reader::require);
    layout.tokenKeys().forEach(reader::readIfPresent);
    reader.readIfPresent(
        layout.certificatesDir(), auditLog(layout).or(ControlPlaneCollector::isLogOrBackup));
  }

  private static void readRancher(HostFileReader reader, RancherLayout layout) {
    reader.readIfPresent(layout.config());
    reader.readIfPresent(layout.config() + ".d", ControlPlaneCollector::isLogOrBackup);
    // The token may be elsewhere if --data-dir was set on the command line. The operator then has
    // to list it in companion.extraPaths.
    reader.readIfPresent(layout.token());
    layout.encryptionConfig().ifPresent(reader::require);
  }

  /**
   * Matches the configured audit log and its rotated files, whose names have a timestamp before the
   * extension.
   */
  private static Predicate<String> auditLog(KubeadmLayout layout) {
    String log = layout.apiServerFile("audit-log-path").orElse("");
    return path -> path.replaceFirst("-\\d{4}-\\d\\d-\\d\\dT[-\\d]{8}\\.\\d{3}", "").equals(log);
  }

  private static boolean isLogOrBackup(String path) {
    return LOG_OR_BACKUP.matcher(path.substring(path.lastIndexOf('/') + 1)).matches();
  }
}
