package sh.crit.e2d.config.internal.external;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds and reads the settings of an etcd that e2d does not run. The value of {@code companion.of},
 * such as {@code kubeadm} or a path, determines which files are tried. Use one instance per search.
 */
public final class ExternalEtcdFinder {
  private static final Path MANIFEST = Path.of("/etc/kubernetes/manifests/etcd.yaml");

  /** Where the manifest is during a restore. The manual tells the operator to move it here. */
  private static final Path STOPPED = Path.of("/etc/kubernetes/stopped/etcd.yaml");

  private final Path root;
  private final ExternalFiles files;

  public ExternalEtcdFinder() {
    this(Path.of("/"));
  }

  ExternalEtcdFinder(Path root) {
    this.root = root;
    this.files = new ExternalFiles(root);
  }

  /**
   * Returns etcd's settings; empty if none of the candidate files exists.
   *
   * @throws IllegalArgumentException if a file is unusable; the message gives its name and problem
   */
  public Optional<ExternalEtcd> find(String of) {
    for (Path file : candidates(of)) {
      // Skip empty files, such as a masked unit or a file that is being replaced.
      Optional<String> text = files.read(file).filter(content -> !content.isEmpty());
      if (text.isPresent()) {
        return Optional.of(parse(file, text.get()));
      }
    }
    return Optional.empty();
  }

  /** The files and directories on which the result depends, including missing ones. */
  List<Path> consulted() {
    return files.consulted();
  }

  private static List<Path> candidates(String of) {
    return switch (of) {
      case "kubeadm" -> List.of(MANIFEST, STOPPED);
      // kubespray runs etcd as a service, as a static pod, or on other machines.
      case "kubespray" ->
          List.of(
              Path.of("/etc/etcd.env"),
              MANIFEST,
              STOPPED,
              MANIFEST.resolveSibling("kube-apiserver.yaml"));
      case "systemd" ->
          SystemdUnit.DIRECTORIES.stream()
              .map(directory -> directory.resolve("etcd.service"))
              .toList();
      default -> of.matches("/\\P{Cntrl}*") ? List.of(Path.of(of)) : List.of();
    };
  }

  private ExternalEtcd parse(Path file, String text) {
    if (file.toString().endsWith(".service")) {
      return EtcdServiceFlags.ofUnit(files, file, text);
    }
    return ExternalFiles.yaml(text)
        .filter(document -> document.containsKey("spec"))
        .map(pod -> EtcdManifest.read(files, file, pod.get("spec")))
        .orElseGet(() -> completed(EtcdServiceFlags.ofFile(files, file, text)));
  }

  /**
   * If etcd.service reads the file that the settings came from, takes the data and WAL directories
   * from that unit. The unit's flags and working directory also determine where the data is.
   */
  private ExternalEtcd completed(ExternalEtcd etcd) {
    ExternalEtcdFinder service = new ExternalEtcdFinder(root);
    try {
      return service
          .find("systemd")
          .filter(any -> service.files.wasConsulted(etcd.source()))
          .map(etcd::withDirectoriesOf)
          .orElse(etcd);
    } catch (IllegalArgumentException e) {
      // Ignore the unit. It is optional here, and may be unreadable or start etcd through a script.
      return etcd;
    }
  }
}
