package sh.crit.e2d.keyspace.internal.controlplane;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.internal.snapshot.ControlPlanes;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Verification;
import sh.crit.e2d.keyspace.internal.controlplane.guide.ClusterFacts;
import sh.crit.e2d.keyspace.internal.controlplane.guide.RestoreSteps;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod;
import sh.crit.e2d.keyspace.internal.values.Fields;

/** Checks saved control plane files against the Kubernetes objects in one etcd database. */
record StateInspection(KubernetesState state) implements ControlPlanes.Inspection {
  private static final Pattern ENCRYPTION_KIND = Pattern.compile("kind\\W+EncryptionConfig");

  @Override
  public boolean isKubernetes() {
    return !state.samples().groups().isEmpty();
  }

  @Override
  public Verification verify(ControlPlaneFiles saved) {
    FileFindings findings = new FileFindings();
    saved.problems().forEach(findings::fail);
    if (isKubernetes()) {
      checkAgainstData(saved, findings);
    } else if (!saved.system().isEmpty()) {
      findings.note("etcd has no Kubernetes objects to test the files against");
    }
    new KeyPairCheck(new HostFileSet(saved.files()), findings).run();
    return findings.result();
  }

  @Override
  public ControlPlanes.RestoreGuide guide(
      ControlPlaneFiles saved, Path snapshot, Path directory, Path etcdutl) {
    return RestoreSteps.of(saved, facts(saved), snapshot, directory, etcdutl);
  }

  ClusterFacts facts(ControlPlaneFiles saved) {
    return state.facts(providers(saved));
  }

  /**
   * Checks the files against etcd's data. The Kubernetes distribution is also detected from the
   * data, so that the check fails for a machine that runs only etcd and lacks the control plane's
   * files.
   */
  private void checkAgainstData(ControlPlaneFiles saved, FileFindings findings) {
    HostFileSet files = new HostFileSet(saved.files());
    KubeadmLayout layout = KubeadmLayout.find(files);
    Optional<String> prefix =
        layout.pod(KubeadmLayout.API_SERVER).flatMap(pod -> pod.flag("etcd-prefix"));
    if (prefix.isPresent()
        && !StaticPod.clean(prefix.get()).equals(StaticPod.clean(state.root()))) {
      findings.fail(
          "the API server's --etcd-prefix is not "
              + KeyNames.quote(state.root())
              + ", so the files cannot be tested");
      return;
    }
    EncryptionProviders providers = providers(saved);
    if (isRancher(saved)) {
      checkToken(files, findings);
    } else if (!saved.system().isEmpty() || state.hasConfigMap(KubernetesState.KUBEADM_CONFIG)) {
      new KubeadmCheck(layout, findings).run(state, providers);
    } else {
      findings.note(
          "e2d does not know which files this Kubernetes distribution needs; keep its CAs"
              + " and service account key, or the machine configuration of Talos");
    }
    new EncryptionCheck(providers, findings).run(state.samples());
  }

  private boolean isRancher(ControlPlaneFiles saved) {
    return RancherLayout.SYSTEMS.contains(saved.system()) || !state.bootstraps().isEmpty();
  }

  private void checkToken(HostFileSet files, FileFindings findings) {
    List<String> tokens = tokens(files);
    if (tokens.isEmpty()) {
      findings.fail("server/token was not saved; add its path to companion.extraPaths");
    } else if (state.bootstraps().isEmpty()) {
      findings.fail("etcd has no bootstrap data of k3s or RKE2");
    } else if (bootstrap(files).isEmpty()) {
      findings.fail(tokens.get(0) + " does not decrypt the bootstrap data in etcd");
    } else {
      findings.note("the server token decrypts the bootstrap data in etcd, which contains the CAs");
    }
  }

  private static List<String> tokens(HostFileSet files) {
    return files.paths().filter(path -> path.endsWith(RancherLayout.TOKEN)).toList();
  }

  private Optional<Fields> bootstrap(HostFileSet files) {
    return tokens(files).stream()
        .flatMap(path -> RancherBootstrap.open(state.bootstraps(), files.text(path)).stream())
        .findFirst();
  }

  /**
   * Finds the encryption configuration. If there is an API server manifest, only the file in its
   * --encryption-provider-config flag is used, because the API server reads no other.
   */
  private EncryptionProviders providers(ControlPlaneFiles saved) {
    HostFileSet files = new HostFileSet(saved.files());
    KubeadmLayout layout = KubeadmLayout.find(files);
    if (!isRancher(saved) && layout.pod(KubeadmLayout.API_SERVER).isPresent()) {
      return layout
          .apiServerFile(KubeadmLayout.ENCRYPTION_FLAG)
          .flatMap(path -> read(files, path))
          .orElse(EncryptionProviders.NONE);
    }
    return new RancherLayout(files, saved.system())
        .encryptionConfig()
        .flatMap(path -> read(files, path))
        .or(() -> bootstrap(files).flatMap(RancherBootstrap::providers))
        .or(() -> findByKind(files))
        .orElse(EncryptionProviders.NONE);
  }

  private static Optional<EncryptionProviders> findByKind(HostFileSet files) {
    return files
        .paths()
        .filter(path -> ENCRYPTION_KIND.matcher(files.text(path)).find())
        .findFirst()
        .flatMap(path -> read(files, path));
  }

  private static Optional<EncryptionProviders> read(HostFileSet files, String path) {
    return files.has(path)
        ? Optional.of(new EncryptionProviders(path, files.bytes(path)))
        : Optional.empty();
  }
}
