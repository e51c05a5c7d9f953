package sh.crit.e2d.keyspace.internal.controlplane;

import java.util.Map;
import java.util.Optional;

/** Maps built-in Kubernetes resources to their API groups, which their etcd keys omit. */
final class BuiltInGroups {
  private static final Map<String, String> RESOURCES =
      Map.ofEntries(
          Map.entry(
              "",
              "configmaps endpoints events limitranges namespaces nodes pods podtemplates"
                  + " persistentvolumeclaims persistentvolumes replicationcontrollers resourcequotas"
                  + " secrets serviceaccounts services"),
          Map.entry(
              "admissionregistration.k8s.io",
              "mutatingwebhookconfigurations validatingwebhookconfigurations"
                  + " validatingadmissionpolicies validatingadmissionpolicybindings"),
          Map.entry("apiextensions.k8s.io", "customresourcedefinitions"),
          Map.entry("apiregistration.k8s.io", "apiservices"),
          Map.entry("apps", "controllerrevisions daemonsets deployments replicasets statefulsets"),
          Map.entry("autoscaling", "horizontalpodautoscalers"),
          Map.entry("batch", "cronjobs jobs"),
          Map.entry("certificates.k8s.io", "certificatesigningrequests"),
          Map.entry("coordination.k8s.io", "leases"),
          Map.entry("discovery.k8s.io", "endpointslices"),
          Map.entry("networking.k8s.io", "ingressclasses ingresses networkpolicies"),
          Map.entry("policy", "poddisruptionbudgets"),
          Map.entry(
              "rbac.authorization.k8s.io", "clusterrolebindings clusterroles rolebindings roles"),
          Map.entry("scheduling.k8s.io", "priorityclasses"),
          Map.entry("storage.k8s.io", "csidrivers csinodes storageclasses volumeattachments"));

  private BuiltInGroups() {}

  /**
   * Returns RESOURCE.GROUP, such as {@code jobs.batch}, or {@code pods.} for the core group. Empty
   * if the group is unknown.
   */
  static Optional<String> qualify(String resource) {
    if (resource.contains(".")) {
      return Optional.of(resource);
    }
    return RESOURCES.entrySet().stream()
        .filter(group -> (" " + group.getValue() + " ").contains(" " + resource + " "))
        .map(group -> resource + "." + group.getKey())
        .findFirst();
  }
}
