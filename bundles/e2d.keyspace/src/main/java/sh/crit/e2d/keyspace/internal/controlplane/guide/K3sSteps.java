package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;

/**
 * The restore steps for k3s and RKE2. Both keep their CAs in etcd, encrypted with the server token.
 */
final class K3sSteps {
  private static final String TOKEN = "/server/token";

  private final List<String> paths;
  private final String system;
  private final StepsText text;

  K3sSteps(ControlPlaneFiles files, StepsText text) {
    this.paths = files.files().keySet().stream().map(name -> "/" + name).toList();
    this.system = files.system();
    this.text = text;
  }

  void write(List<String> oldNodes) {
    if (paths.stream().anyMatch(path -> path.endsWith("/config.yaml.d/50-rancher.yaml"))) {
      text.section("Rancher manages this cluster. Restore it through Rancher, never by a reset.");
      return;
    }
    text.section(
        """
        If Rancher manages this cluster, stop here, and restore it through Rancher.
        Install the old version of %s with the old flags except --server, but do not start it.
        Use a new host name, because an old Node only accepts its old node password.
        """
            .formatted(system));
    reset();
    text.list("Delete the old Nodes with kubectl delete node:", oldNodes);
    text.comment(
        """
        Point the registration address at this machine. Join the other servers one at a time,
        with server: and the same token, and restart the agents.
        """);
  }

  private void reset() {
    String usual = "/var/lib/rancher/" + system;
    String token =
        paths.stream()
            .filter(path -> path.endsWith(TOKEN) && StepsText.isPlainPath(path))
            .findFirst()
            .orElse(usual + TOKEN);
    List<String> commands = requireConfiguration();
    String stored = token.substring(0, token.length() - TOKEN.length());
    String dataDir = text.dataDirectory(stored, usual, commands);
    String tokenFile = StepsText.word("files" + token);
    commands.add(StepsText.require("test -s " + tokenFile, "Put the old token in files" + token));
    commands.add(
        StepsText.require(
            "test ! -e " + dataDir + "/server/db", "This machine already has a database"));
    commands.add(
        "%s server --cluster-reset --cluster-reset-restore-path=%s --etcd-s3=false"
                .formatted(system, text.snapshot())
            + " --data-dir=%s --token=\"$(cat %s)\"".formatted(dataDir, tokenFile));
    commands.add("systemctl enable --now " + (system.equals("k3s") ? "k3s" : "rke2-server"));
    text.comment(
        """
        If the service has flags, add them to the reset command. Remove any data-dir or wal-dir
        from its --etcd-arg, because the reset restores only into server/db/etcd.
        """);
    text.block(commands);
  }

  /**
   * Tells the operator to copy the configuration by hand, because it can specify binaries to run
   * and files to write. Returns the commands that check that this was done.
   */
  private List<String> requireConfiguration() {
    List<String> others = paths.stream().filter(path -> !path.endsWith(TOKEN)).toList();
    text.list(
        """
        Copy these from files/ to their old paths. In the configuration, remove server:, token:
        and token-file:, and any data-dir or wal-dir in etcd-arg:. Update the name and the
        addresses of the node:
        """,
        others);
    List<String> commands = new ArrayList<>();
    others.stream()
        .filter(path -> path.startsWith("/etc/rancher/" + system + "/config.yaml"))
        .filter(StepsText::isPlainPath)
        .forEach(path -> commands.add("ls " + StepsText.word(path) + " >/dev/null"));
    commands.add(
        StepsText.require(
            "! grep -rqs '^[^#]*wal-dir' /etc/rancher/" + system + "/config.yaml*",
            "Remove wal-dir from etcd-arg"));
    return commands;
  }
}
