package sh.crit.e2d.itests.chaos.pods;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.NAMESPACE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files and variables that a pod's containers get from its manifest and the API server. */
final class PodInputs {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]+)\\)");
  private static final Pattern SUBSCRIPT = Pattern.compile("(.+)\\['(.+)']");

  private final PlayedCluster cluster;
  private final PlayedPod pod;
  private final Map<String, Path> volumes = new HashMap<>();
  private final Map<Path, Map<String, String>> written = new HashMap<>();
  private String token = "";

  /** Something that the pod needs does not exist, so the kubelet tries again later. */
  static final class Missing extends Exception {
    private static final long serialVersionUID = 1;

    Missing(String what) {
      super(what + " is missing");
    }
  }

  PodInputs(PlayedCluster cluster, PlayedPod pod) {
    this.cluster = cluster;
    this.pod = pod;
  }

  /** Gives the pod the identity of a machine that it has never been on. */
  void writeMachine() throws IOException {
    Files.createDirectories(pod.dir.resolve("root"));
    Files.writeString(pod.dir.resolve("boot_id"), UUID.randomUUID() + "\n");
    Path etc = Files.createDirectory(pod.dir.resolve("etc"));
    Files.writeString(etc.resolve("machine-id"), UUID.randomUUID().toString().replace("-", ""));
    Files.writeString(etc.resolve("passwd"), "e2d:x:7980:7980::/var/lib/e2d:/usr/sbin/nologin\n");
    Files.writeString(etc.resolve("nsswitch.conf"), "hosts: files dns\n");
    Files.writeString(
        etc.resolve("hosts"),
        "127.0.0.1 localhost\n" + pod.address() + " " + pod.nameInDns() + " " + pod.name + "\n");
    Files.writeString(
        etc.resolve("resolv.conf"),
        "search %s.svc.cluster.local svc.cluster.local cluster.local\nnameserver %s\noptions ndots:5\n"
            .formatted(NAMESPACE, ControlPlane.ADDRESS));
  }

  /** Makes the volumes, or brings their files up to date. */
  void syncVolumes() throws IOException, Missing {
    for (Manifest volume : pod.manifest().list("spec.volumes")) {
      String name = volume.text("name");
      String claim = volume.text("persistentVolumeClaim.claimName");
      if (!volumes.containsKey(name)) {
        Path path =
            claim.isEmpty()
                ? pod.dir.resolve("volumes/" + name)
                : cluster.kubelet.volume(claim).orElseThrow(() -> new Missing(claim));
        volumes.put(name, Files.setAttribute(Files.createDirectories(path), "unix:mode", 0777));
      }
      if (claim.isEmpty() && !volume.has("emptyDir")) {
        int mode =
            Stream.of("secret", "configMap", "projected", "downwardAPI")
                .mapToInt(kind -> volume.number(kind + ".defaultMode", 0))
                .sum();
        publish(volumes.get(name), files(volume), mode);
      }
    }
  }

  private Map<String, String> files(Manifest source) throws Missing {
    Map<String, String> all = new TreeMap<>();
    if (source.has("projected")) {
      for (Manifest part : source.list("projected.sources")) {
        all.putAll(files(part));
      }
    } else if (source.has("serviceAccountToken")) {
      all.put(source.text("serviceAccountToken.path"), token());
    } else if (source.has("downwardAPI")) {
      source.list("downwardAPI.items").forEach(item -> all.put(item.text("path"), field(item)));
    } else {
      Manifest reference = source.at(source.has("secret") ? "secret" : "configMap");
      if (!reference.has("items")) {
        return data(source, "");
      }
      for (Manifest item : reference.list("items")) {
        entry(source, "", item.text("key")).ifPresent(value -> all.put(item.text("path"), value));
      }
    }
    return all;
  }

  /** Reads the object that the field {@code secret} or {@code configMap}, with a suffix, names. */
  private Map<String, String> data(Manifest source, String suffix) throws Missing {
    boolean secret = source.has("secret" + suffix);
    assertTrue(secret || source.has("configMap" + suffix), "this is not played: " + source);
    Manifest reference = source.at((secret ? "secret" : "configMap") + suffix);
    String path =
        (secret ? "/secrets/" : "/configmaps/")
            + reference.text("name")
            + reference.text("secretName");
    Optional<Manifest> object = cluster.api.find(CORE + path);
    if (object.isEmpty() && !reference.is("optional")) {
      throw new Missing(path);
    }
    Map<String, String> data = object.map(each -> each.pairs("data")).orElseGet(TreeMap::new);
    if (secret) {
      data.replaceAll((key, value) -> new String(Base64.getDecoder().decode(value), UTF_8));
    }
    return data;
  }

  private Optional<String> entry(Manifest source, String suffix, String key) throws Missing {
    Optional<String> value = Optional.ofNullable(data(source, suffix).get(key));
    if (value.isEmpty()
        && !source.is("secret" + suffix + ".optional")
        && !source.is("configMap" + suffix + ".optional")) {
      throw new Missing("the key " + key);
    }
    return value;
  }

  private String field(Manifest source) {
    String path = source.text("fieldRef.fieldPath");
    assertFalse(path.isEmpty(), "this is not played: " + source);
    Matcher subscript = SUBSCRIPT.matcher(path);
    if (subscript.matches()) {
      return pod.manifest().pairs(subscript.group(1)).getOrDefault(subscript.group(2), "");
    }
    return switch (path) {
      case "status.podIP" -> pod.address();
      case "spec.nodeName" -> PlayedKubelet.NODE;
      default -> pod.manifest().text(path);
    };
  }

  private String token() throws Missing {
    if (token.isEmpty()) {
      String account = "/serviceaccounts/" + pod.manifest().text("spec.serviceAccountName");
      String request =
          "spec: {expirationSeconds: 86400, boundObjectRef: {apiVersion: v1, kind: Pod, name: %s}}"
              .formatted(pod.name);
      token =
          cluster
              .api
              .attempt("POST", CORE + account + "/token", request)
              .orElseThrow(() -> new Missing(account))
              .text("status.token");
    }
    return token;
  }

  /** The kubelet puts files behind links, and exchanges all of them at once. */
  private void publish(Path volume, Map<String, String> files, int mode) throws IOException {
    if (files.equals(written.put(volume, files))) {
      return;
    }
    Path data = Files.createTempDirectory(volume, "..");
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path path = data.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.setAttribute(Files.writeString(path, file.getValue()), "unix:mode", mode);
      Path top = Path.of(file.getKey()).getName(0);
      if (!Files.isSymbolicLink(volume.resolve(top))) {
        Files.createSymbolicLink(volume.resolve(top), Path.of("..data").resolve(top));
      }
    }
    Path link = Files.createSymbolicLink(volume.resolve("..data_tmp"), data.getFileName());
    Files.move(link, volume.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns a line with mode, target and source for each mount, the outer ones first. */
  String mounts(Manifest container) {
    return container.list("volumeMounts").stream()
        .sorted(Comparator.comparing(each -> each.text("mountPath")))
        .map(each -> {
          Path volume = volumes.get(each.text("name"));
          String mode = each.is("readOnly") || written.containsKey(volume) ? "ro " : "rw ";
          return mode + each.text("mountPath") + " " + volume.resolve(each.text("subPath"));
        })
        .collect(Collectors.joining("\n"));
  }

  Map<String, String> environment(Manifest container) throws Missing {
    Map<String, String> all = new TreeMap<>();
    all.put("KUBERNETES_SERVICE_HOST", ControlPlane.ADDRESS);
    all.put("KUBERNETES_SERVICE_PORT", "" + cluster.api.port);
    for (Manifest source : container.list("envFrom")) {
      data(source, "Ref").forEach((key, value) -> all.put(source.text("prefix") + key, value));
    }
    for (Manifest variable : container.list("env")) {
      String name = variable.text("name");
      Manifest source = variable.at("valueFrom");
      String key = source.text("secretKeyRef.key") + source.text("configMapKeyRef.key");
      if (key.isEmpty()) {
        all.put(
            name, variable.has("valueFrom") ? field(source) : expand(variable.text("value"), all));
      } else {
        entry(source, "KeyRef", key).ifPresent(value -> all.put(name, value));
      }
    }
    return all;
  }

  /** Replaces references to variables as Kubernetes does in values, commands and arguments. */
  static String expand(String text, Map<String, String> variables) {
    return REFERENCE
        .matcher(text)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                found.group(1) == null
                    ? "$"
                    : variables.getOrDefault(found.group(1), found.group())));
  }
}
