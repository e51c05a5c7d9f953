package sh.crit.e2d.keyspace.internal.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;

/** The files of a control plane machine, below a directory. */
final class SampleMachine {
  static final String API_SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml";
  static final String ENCRYPTION = "/srv/keys/encryption.yaml";
  static final String PKI = "/etc/kubernetes/pki";

  private static final String MANIFEST =
      """
      metadata: {name: kube-apiserver}
      spec:
        containers:
        - name: sidecar
        - name: kube-apiserver
          command:
          - kube-apiserver
          - --audit-log-path=/audit/events.json
          - --client-ca-file=/pki/ca.crt
          - --encryption-provider-config
          - "/pki/enc/encryption.yaml"
          volumeMounts:
          - {name: k8s-certs, mountPath: /pki}
          - {name: enc, mountPath: /pki/enc/, subPath: keys}
          - {name: audit, mountPath: /audit}
        volumes:
        - {name: k8s-certs, hostPath: {path: %s}}
        - {name: enc, hostPath: {path: /srv}}
        - {name: audit, hostPath: {path: /etc/kubernetes/audit}}
      """;

  private final Path root;
  private final ControlPlaneCollector collector;

  SampleMachine(Path root) {
    this.root = root;
    this.collector = new ControlPlaneCollector(root);
  }

  static String resource(String name) throws IOException {
    try (InputStream in = SampleMachine.class.getResourceAsStream("/controlplane/" + name)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  void installKubeadm(String pki) throws IOException {
    for (String pod : KubeadmLayout.PODS) {
      write(KubeadmLayout.MANIFESTS + "/" + pod + ".yaml", "spec: {containers: [{name: a}]}");
    }
    write(API_SERVER, "\ufeff" + MANIFEST.formatted(pki).replace("\n", "\r\n"));
    write(ENCRYPTION, resource("encryption.yaml"));
    for (String name :
        List.of(
            "ca.crt", "ca.key", "front-proxy-ca.crt", "front-proxy-ca.key", "sa.key", "sa.pub")) {
      write(pki + "/" + name, resource("pki/" + name));
    }
  }

  Path at(String path) {
    return root.resolve(path.substring(1));
  }

  void write(String path, String text) throws IOException {
    Files.createDirectories(at(path).getParent());
    Files.writeString(at(path), text);
  }

  void edit(String path, String regex, String replacement) throws IOException {
    write(path, Files.readString(at(path)).replaceFirst(regex, replacement));
  }

  ControlPlaneFiles collect(String of, String... extraPaths) {
    return collector.collect("cp1", of, Stream.of(extraPaths).map(Path::of).toList());
  }
}
