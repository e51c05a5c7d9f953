package sh.crit.e2d.keyspace.internal.controlplane;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;

/** The locations of kubeadm's files, according to the static pod manifests in a directory. */
record KubeadmLayout(HostFileSet files, String manifests) {
  static final String HOME = "/etc/kubernetes";
  static final String MANIFESTS = HOME + "/manifests";
  static final String API_SERVER = "kube-apiserver";
  static final List<String> PODS =
      List.of(API_SERVER, "kube-controller-manager", "kube-scheduler", "etcd");
  static final String ENCRYPTION_FLAG = "encryption-provider-config";

  private static final Pattern INPUT_FLAG =
      Pattern.compile("(?!log[-_]file).*(file|config|certificate|key)");

  /**
   * Finds the directory of the manifests. Below /etc/kubernetes only the standard directory is
   * considered, because manifests in other directories there are copies or were moved away.
   */
  static KubeadmLayout find(HostFileSet files) {
    List<String> directories =
        files
            .paths()
            .filter(path -> path.endsWith("/" + API_SERVER + ".yaml"))
            .map(HostFileSet::parent)
            .filter(path -> path.equals(MANIFESTS) || !(path + "/").startsWith(HOME + "/"))
            .toList();
    boolean usual = directories.isEmpty() || directories.contains(MANIFESTS);
    return new KubeadmLayout(files, usual ? MANIFESTS : directories.get(0));
  }

  String manifest(String pod) {
    return StaticPod.clean(manifests + "/" + pod + ".yaml");
  }

  Optional<StaticPod> pod(String name) {
    return StaticPod.parse(files.bytes(manifest(name)));
  }

  Optional<String> apiServerFile(String flag) {
    return pod(API_SERVER).flatMap(pod -> pod.hostPath(flag));
  }

  String certificatesDir() {
    return pod(API_SERVER).stream()
        .flatMap(pod -> pod.mounts().stream())
        .filter(mount -> mount.name().equals("k8s-certs"))
        .map(StaticPod.Mount::hostPath)
        .findFirst()
        .or(() -> apiServerFile("client-ca-file").map(HostFileSet::parent))
        .orElse(HOME + "/pki");
  }

  /** Returns the files that the pods' flags specify. The pods do not start without them. */
  List<String> inputs() {
    return PODS.stream()
        .flatMap(name -> pod(name).stream())
        .flatMap(KubeadmLayout::inputsOf)
        .distinct()
        .toList();
  }

  /** Returns the files whose keys verify service account tokens. */
  List<String> tokenKeys() {
    List<String> paths =
        pod(API_SERVER).stream()
            .flatMap(pod -> pod.values("service-account-key-file").stream().map(pod::onHost))
            .flatMap(Optional::stream)
            .toList();
    return paths.isEmpty() ? List.of(certificatesDir() + "/sa.pub") : paths;
  }

  private static Stream<String> inputsOf(StaticPod pod) {
    return pod.flags().stream()
        .map(StaticPod.Flag::name)
        .filter(INPUT_FLAG.asMatchPredicate())
        // The value of --tls-sni-cert-key is CERTIFICATE,KEY[:DOMAINS].
        .flatMap(name ->
            name.equals("tls-sni-cert-key")
                ? pod.values(name).stream().flatMap(value -> Stream.of(value.split("[,:]", -1)))
                : pod.flag(name).stream())
        .flatMap(path -> pod.onHost(path).stream());
  }
}
