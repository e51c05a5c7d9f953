package sh.crit.e2d.keyspace.internal.controlplane;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.YamlValue;

/** Where the files of k3s or RKE2 are, according to its configuration files. */
record RancherLayout(HostFileSet files, String system) {
  static final List<String> SYSTEMS = List.of("k3s", "rke2");
  static final String TOKEN = "/server/token";

  String config() {
    return "/etc/rancher/" + system + "/config.yaml";
  }

  String token() {
    String dataDir =
        values("data-dir").stream().reduce("/var/lib/rancher/" + system, (first, last) -> last);
    return StaticPod.clean(dataDir + TOKEN);
  }

  /**
   * Returns the path of an encryption configuration that the operator has supplied. A configuration
   * that k3s or RKE2 has generated is stored in etcd instead.
   */
  Optional<String> encryptionConfig() {
    return values("kube-apiserver-arg").stream()
        .filter(arg -> arg.matches("-*" + KubeadmLayout.ENCRYPTION_FLAG + "=/.*"))
        .map(arg -> StaticPod.clean(arg.substring(arg.indexOf('=') + 1)))
        .reduce((first, last) -> last);
  }

  /**
   * Returns the values of a setting from config.yaml and config.yaml.d. A later file replaces the
   * earlier values, or appends to them if its key ends with {@code +}.
   */
  private List<String> values(String key) {
    String names = Pattern.quote(config()) + "(\\.d/[^/]*\\.(?i:ya?ml))?";
    List<String> values = new ArrayList<>();
    for (String path : files.paths().filter(each -> each.matches(names)).toList()) {
      YamlValue file = YamlValue.parse(files.bytes(path));
      if (file.get(key).isPresent()) {
        values.clear();
      }
      values.addAll(file.get(key).texts());
      values.addAll(file.get(key + "+").texts());
    }
    return values;
  }
}
