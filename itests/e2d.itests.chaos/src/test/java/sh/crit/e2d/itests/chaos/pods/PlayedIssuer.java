package sh.crit.e2d.itests.chaos.pods;

import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.NAMESPACE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.itests.harness.Commands;

/** Plays cert-manager with a company's root and issuing CA. openssl makes the certificates. */
final class PlayedIssuer {
  private static final String GROUP = "/apis/cert-manager.io/v1";
  private static final String CERTIFICATES = GROUP + "/namespaces/" + NAMESPACE + "/certificates";

  private static final String DEFINITION =
      """
      metadata: {name: certificates.cert-manager.io}
      spec:
        group: cert-manager.io
        scope: Namespaced
        names: {kind: Certificate, plural: certificates}
        versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      """;

  /** Holds root.crt, and SECRET.crt with its chain and SECRET.key for each certificate. */
  final Path dir;

  private final ControlPlane api;

  PlayedIssuer(PlayedCluster cluster) throws IOException {
    api = cluster.api;
    dir = Files.createDirectory(cluster.dir.resolve("issuer"));
    api.send("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", DEFINITION);
    cluster.journal.await("the kind Certificate", () -> api.find(GROUP).isPresent());
    make("root", "root", "");
    make("issuing", "issuing", " -CA root.crt -CAkey root.key");
  }

  /** Issues each Certificate with a new key, and writes its Secret. */
  void issueAll() throws IOException {
    for (Manifest certificate : api.get(CERTIFICATES).list("items")) {
      Manifest spec = certificate.at("spec");
      String name = spec.text("secretName");
      make(name, spec.text("commonName"), " -CA issuing.crt -CAkey issuing.key" + extensions(spec));
      Path chain = dir.resolve(name + ".crt");
      Files.writeString(
          chain, Files.readString(chain) + Files.readString(dir.resolve("issuing.crt")));
      String secret =
          "metadata: {name: %s}\ntype: kubernetes.io/tls\ndata: {tls.crt: %s, tls.key: %s, ca.crt: %s}"
              .formatted(name, encoded(name + ".crt"), encoded(name + ".key"), encoded("root.crt"));
      if (api.attempt("POST", CORE + "/secrets", secret).isEmpty()) {
        api.send("PUT", CORE + "/secrets/" + name, secret);
      }
    }
  }

  private static String extensions(Manifest spec) {
    String usages =
        spec.words("usages").stream()
            .filter(usage -> usage.endsWith(" auth"))
            .map(usage -> usage.replace(" auth", "Auth"))
            .collect(Collectors.joining(","));
    List<String> names = spec.words("dnsNames");
    return " -addext basicConstraints=CA:FALSE -addext extendedKeyUsage="
        + usages
        + (names.isEmpty() ? "" : " -addext subjectAltName=DNS:" + String.join(",DNS:", names));
  }

  private void make(String file, String commonName, String options) {
    Commands.run(
        List.of("env", "-C", dir.toString()),
        "openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=%s -keyout %s.key -out %2$s.crt%s"
            .formatted(commonName, file, options));
  }

  private String encoded(String file) throws IOException {
    return Base64.getEncoder().encodeToString(Files.readAllBytes(dir.resolve(file)));
  }
}
