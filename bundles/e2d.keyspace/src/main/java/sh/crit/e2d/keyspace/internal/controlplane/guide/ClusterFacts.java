package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.List;

/**
 * Facts about the Kubernetes control plane, read from an exported etcd snapshot. Every field is
 * untrusted, because the backup may have been tampered with.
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
