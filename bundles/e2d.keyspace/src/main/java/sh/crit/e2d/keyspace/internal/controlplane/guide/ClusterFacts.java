package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.List;

/**
 * What the exported data says about the control plane. Every field may be forged.
 *
 * @param clusterConfiguration kubeadm's ClusterConfiguration as YAML, or empty
 * @param kubeletConfiguration the KubeletConfiguration as YAML, or empty
 * @param controlPlaneNodes the names of the control plane's Nodes
 */
public record ClusterFacts(
    String clusterConfiguration, String kubeletConfiguration, List<String> controlPlaneNodes) {
  public ClusterFacts {
    controlPlaneNodes = List.copyOf(controlPlaneNodes);
  }
}
