package sh.crit.e2d.internal.snapshot;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * The files that one Kubernetes control plane machine had at one time. If they were read from a
 * backup store, every field may be forged.
 *
 * @param system {@code kubeadm}, {@code kubespray}, {@code k3s}, {@code rke2}, or empty for any
 *     other
 * @param node the name of the companion (the e2d node on that machine) that read the files
 * @param files the contents by absolute path without the leading slash
 * @param problems one line for each file that could not be read or was too large
 */
public record ControlPlaneFiles(
    String system, String node, SortedMap<String, Bytes> files, List<String> problems) {
  public ControlPlaneFiles {
    files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
    problems = List.copyOf(problems);
  }

  /** Omits the contents, which are secret. */
  @Override
  public String toString() {
    return files.size() + " files of " + node;
  }
}
