package sh.crit.e2d.launcher.internal;

import java.util.List;

/**
 * The result of {@code restore --bundle}, which sets up a machine from a recovery bundle.
 *
 * @param config the configuration file that was written
 * @param store the {@code snapshot.file} of that configuration
 * @param backup the id of the bundle's backup
 * @param revision the minimum revision that the bundle restores
 * @param time when the bundle was made
 * @param clusterId the cluster whose data the bundle contains
 * @param node the node that made the bundle
 * @param notes the differences from the previous node
 * @param next the operator's next steps, in order
 */
record BundleReport(
    String config,
    String dataDir,
    String store,
    String backup,
    long revision,
    String time,
    String clusterId,
    String node,
    List<String> notes,
    List<String> next) {
  String text() {
    StringBuilder text = new StringBuilder();
    text.append(
        "this machine is set up from the bundle of %s, at revision %d; the node is not started yet%n"
            .formatted(time, revision));
    text.append(
        "configuration   %s%ndata directory  %s%nbackups         %s%n"
            .formatted(config, dataDir, store));
    text.append("data of         cluster %s (bundled by %s)%n".formatted(clusterId, node));
    notes.forEach(note -> text.append("note: %s%n".formatted(note)));
    text.append("%nnext:%n".formatted());
    for (int i = 0; i < next.size(); i++) {
      text.append("%d. %s%n".formatted(i + 1, next.get(i)));
    }
    return text.toString();
  }
}
