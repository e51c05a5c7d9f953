package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The restore steps for kubeadm and kubespray. Both variants (A with the old address, B with a new
 * one) run kubeadm init, because the kubelet's configuration and certificate were lost with the
 * machine.
 */
final class KubeadmSteps {
  private static final String OPTIONS = " --config kubeadm.yaml --node-name=\"$NODE\"";

  /** Preflight checks come before any change, so that the block can be repeated if one fails. */
  private static final String PREFLIGHT =
      "kubeadm init phase preflight --config kubeadm.yaml --ignore-preflight-errors=";

  /**
   * The skipped kubeadm phases include upload-config/kubeadm, because it would record the skipped
   * addons as disabled.
   */
  private static final String SKIPPED_AT_NEW_ADDRESS = "preflight,upload-config/kubeadm,addon";

  private static final String SKIPPED_AT_OLD_ADDRESS =
      "preflight,certs,etcd,control-plane,upload-config,mark-control-plane,bootstrap-token,addon";

  private final KubeadmMachine machine;
  private final ClusterFacts facts;
  private final KubeadmYaml yaml;
  private final StepsText text;

  KubeadmSteps(KubeadmMachine machine, ClusterFacts facts, StepsText text) {
    this.machine = machine;
    this.facts = facts;
    this.yaml = new KubeadmYaml(machine, facts);
    this.text = text;
  }

  void write() {
    text.generate("kubeadm.yaml", yaml.text());
    if (machine.hasExternalEtcd()) {
      ExternalEtcdSteps.write(machine.files(), text);
      text.comment("When etcd serves the restored data, set RESTORED=yes on the control plane.");
    }
    prepare();
    text.section("A. With the old name and address, which is preferred. Uses the saved manifests.");
    restore(true);
    describeNewAddress();
    restore(false);
    text.section("Join the other control plane machines, and restart the kubelets of the workers.");
    if (machine.files().system().equals("kubespray")) {
      text.comment("To join them, run cluster.yml with this machine first in the old inventory.");
    }
    text.list(
        "These flags were edited by hand. kubeadm.yaml has them, but kubeadm join omits them:",
        yaml.manualFlags());
  }

  private void prepare() {
    text.section(
        """
        Install a container runtime, and kubeadm, kubelet and kubectl %s.
        Set the shell variables NODE and ADDRESS to the Node name and IP address of this machine.
        The old machine had NODE=%s ADDRESS=%s
        """
            .formatted(
                StepsText.inert(machine.setting("kubernetesVersion")),
                StepsText.inert(machine.name()),
                StepsText.inert(machine.address())));
    String endpoint = machine.setting("controlPlaneEndpoint");
    if (!endpoint.isEmpty()) {
      text.comment("Point " + StepsText.inert(endpoint) + " at this machine.");
    }
    // The endpoint may be another machine's address, because without a load balancer kubespray uses
    // that of the first machine.
    if (endpointHost().matches("[\\d.]+|.*:.*") && !endpointHost().equals(machine.address())) {
      text.comment("If that was another control plane machine, take its address, and use B.");
    }
    if (machine.hasExternalCa()) {
      text.comment(
          "ca.key was not saved. Issue kubeconfigs, and for B certificates, with your CA.");
    }
    text.list(
        "The steps do not copy these saved files. Review them, and copy those that you need:",
        machine.notCopied());
    text.list(
        "The last command deletes the old control plane Nodes, except NODE:",
        facts.controlPlaneNodes());
    text.comment("Then run either A or B.");
  }

  private String endpointHost() {
    return machine.setting("controlPlaneEndpoint").replaceAll(":\\d+$|[\\[\\]]", "");
  }

  private void describeNewAddress() {
    text.section(
        """
        B. With a new address. Creates certificates and manifests from kubeadm.yaml, which has the
        flags and host paths of the saved manifests, but no other edits and no volumes of etcd.
        The new Node gets the NoSchedule taint of a control plane.
        """);
    EtcdDirectories saved = machine.etcdDirectories();
    if (!machine.hasExternalEtcd() && !saved.equals(saved.regenerated())) {
      text.comment(
          "B drops the wal-dir and config-file of etcd, which keeps its WAL with its data.");
    }
    String host = endpointHost();
    if (host.isEmpty() || machine.oldAddresses().contains(host)) {
      text.comment(
          """
          This cluster has no controlPlaneEndpoint that can move. If this machine does not have the
          address that clients used, change that address after B in every kubeconfig, also on the
          workers, and in the ConfigMaps kube-proxy and kubeadm-config.
          """);
    }
    text.list(
        "First update those old addresses in kubeadm.yaml that have changed:", yaml.oldAddresses());
  }

  private void restore(boolean oldAddress) {
    List<String> commands = guards(oldAddress);
    commands.add(
        "sed -i \"s/^  advertiseAddress: .*/  advertiseAddress: '$ADDRESS'/\" kubeadm.yaml");
    String copy =
        text.copy(oldAddress ? "old-address.list" : "new-address.list", machine.copied(oldAddress));
    if (machine.hasExternalEtcd()) {
      commands.add(StepsText.requireVariables("RESTORED"));
      commands.add(PREFLIGHT + "ExternalEtcdVersion,ExternalEtcdClientCertificates");
    } else {
      EtcdDirectories saved = machine.etcdDirectories();
      restoreEtcd(oldAddress ? saved : saved.regenerated(), commands);
    }
    commands.add(copy);
    String skipped = oldAddress ? SKIPPED_AT_OLD_ADDRESS : SKIPPED_AT_NEW_ADDRESS;
    commands.add("kubeadm init" + OPTIONS + " --skip-phases=" + skipped + ",show-join-command");
    commands.add(
        "kubectl --kubeconfig /etc/kubernetes/admin.conf delete node"
            + " -l node-role.kubernetes.io/control-plane"
            + " --field-selector 'metadata.name!='\"$NODE\"");
    text.block(commands);
  }

  private void restoreEtcd(EtcdDirectories directories, List<String> commands) {
    String dataDir = "\"$DATA_DIR\"";
    Optional<String> walDir = Optional.of("\"$WAL_DIR\"");
    if (directories.known()) {
      dataDir = text.dataDirectory(directories.data(), EtcdDirectories.USUAL.data(), commands);
      walDir =
          directories.wal().map(path -> text.confirmed("WAL directory", "WAL_DIR", path, commands));
    } else {
      text.comment(
          """
          etcd.yaml does not show where etcd keeps its state. Set DATA_DIR and WAL_DIR to the host
          paths of its data-dir and wal-dir. The default of the latter is DATA_DIR/member/wal.
          """);
      commands.add(StepsText.requireVariables("DATA_DIR", "WAL_DIR"));
    }
    commands.add(
        PREFLIGHT + StepsText.word("DirAvailable-" + directories.data().replace('/', '-')));
    String url = "https://" + (machine.address().contains(":") ? "[$ADDRESS]" : "${ADDRESS}");
    commands.addAll(
        text.restoreEtcd(
            dataDir, "\"$NODE\"", "\"" + url + ":2380\"", "\"$NODE=" + url + ":2380\""));
    if (walDir.isPresent()) {
      commands.addAll(StepsText.replaceLog(dataDir, walDir.get()));
    }
  }

  private List<String> guards(boolean oldAddress) {
    List<String> commands = new ArrayList<>();
    commands.add(StepsText.requireVariables("NODE", "ADDRESS"));
    if (oldAddress) {
      commands.add(
          StepsText.require(
              "test \"$ADDRESS\" = " + StepsText.word(machine.address()),
              "This is a new address, so use B"));
    }
    // Variant A needs the name of an old Node, because it relies on the restored Node object for
    // the control plane label and taint.
    if (oldAddress && !facts.controlPlaneNodes().isEmpty()) {
      List<String> names = facts.controlPlaneNodes().stream().map(StepsText::word).toList();
      commands.add(
          StepsText.require(
              "printf '%s\\n' " + String.join(" ", names) + " | grep -Fx -- \"$NODE\" >/dev/null",
              "This is a new name, so use B"));
    }
    commands.add(
        StepsText.require(
            "ip -o address | grep -F \" $ADDRESS/\" >/dev/null",
            "This machine does not have ADDRESS"));
    commands.add(
        StepsText.require(
            "test ! -e /var/lib/kubelet/pki/kubelet-client-current.pem -a ! -e "
                + KubeadmMachine.manifest(KubeadmMachine.API_SERVER),
            "This machine already belongs to a cluster"));
    List<String> needed = machine.prerequisites(oldAddress);
    text.list("First put these paths in place, from files/ if they were saved:", needed);
    needed.forEach(path -> commands.add("ls " + StepsText.word(path) + " >/dev/null"));
    return commands;
  }
}
