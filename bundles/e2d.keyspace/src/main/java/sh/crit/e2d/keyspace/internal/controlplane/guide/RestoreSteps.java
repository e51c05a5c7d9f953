package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.nio.file.Path;
import java.util.Set;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.internal.snapshot.ControlPlanes.RestoreGuide;

/** Writes the steps that restore a control plane on a new machine. */
public final class RestoreSteps {
  private RestoreSteps() {}

  /**
   * Builds the guide without any I/O. It is safe even if the files and facts were tampered with.
   */
  public static RestoreGuide of(
      ControlPlaneFiles files, ClusterFacts facts, Path snapshot, Path directory, Path etcdutl) {
    StepsText text = new StepsText(snapshot, directory, etcdutl);
    text.comment(
        """
        Keep all old control plane machines off, and work as root on the new one.
        The saved files are below files/ in the export directory. Review them first:
        anybody who had the backup key and access to the store could have changed them.
        A block of commands stops at its first failure, and overwrites no data.
        """);
    text.list("These files were not saved:", files.problems());
    KubeadmMachine machine = new KubeadmMachine(files, facts);
    if (Set.of("k3s", "rke2").contains(files.system())) {
      new K3sSteps(files, text).write(facts.controlPlaneNodes());
    } else if (machine.isComplete()) {
      new KubeadmSteps(machine, facts, text).write();
    } else {
      ExternalEtcdSteps.write(files, text);
      text.section(
          """
          This export has no usable kubeadm configuration with its manifests.
          Install the control plane with its old version, names and addresses.
          Before you start it, copy the saved files to their old paths, and set their owners.
          Then restart the kubelets of the workers.
          """);
    }
    text.comment("Set up the companions again, and delete the export, which contains keys.");
    return text.guide();
  }
}
