package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;

/** Writes the steps to restore an etcd that kubeadm does not run, such as kubespray's. */
final class ExternalEtcdSteps {
  static final String CERTIFICATES = "/etc/ssl/etcd/ssl/";

  private ExternalEtcdSteps() {}

  static void write(ControlPlaneFiles files, StepsText text) {
    text.section(
        """
        Restore etcd first, from the same snapshot file on each of its machines.
        They need their old addresses, which are in the certificates. Install etcd, but do not
        start it. Set these shell variables as in its configuration, such as /etc/etcd.env:
          MEMBER: name   PEER_URL: initial-advertise-peer-urls   MEMBERS: initial-cluster
          DATA_DIR: data-dir, by default MEMBER.etcd in the working directory of etcd
          WAL_DIR: wal-dir, by default DATA_DIR/member/wal
        Use absolute paths. If etcd has a config-file, it ignores all other flags and variables.
        """);
    List<String> commands = new ArrayList<>();
    commands.add(
        StepsText.requireVariables("MEMBER", "PEER_URL", "MEMBERS", "DATA_DIR", "WAL_DIR"));
    commands.addAll(
        text.restoreEtcd("\"$DATA_DIR\"", "\"$MEMBER\"", "\"$PEER_URL\"", "\"$MEMBERS\""));
    commands.addAll(StepsText.replaceLog("\"$DATA_DIR\"", "\"$WAL_DIR\""));
    List<String> certificates =
        files.files().keySet().stream()
            .map(name -> "/" + name)
            .filter(path -> path.startsWith(CERTIFICATES) && StepsText.isPlainPath(path))
            .toList();
    if (!certificates.isEmpty()) {
      commands.add(text.copy("etcd.list", certificates));
    }
    text.block(commands);
    text.comment(
        "Make the user of etcd the owner of its data, WAL and certificates, and start it.");
  }
}
