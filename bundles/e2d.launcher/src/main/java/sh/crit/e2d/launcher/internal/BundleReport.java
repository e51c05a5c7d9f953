package sh.crit.e2d.launcher.internal;

import java.util.List;

/**
 * The answer of {@code restore --bundle}.
 *
 * @param config the configuration file that was written
 * @param store its {@code snapshot.file}
 * @param backup the id of the bundle's backup
 * @param revision what the bundle reaches at least
 * @param time when the bundle was made
 * @param clusterId whose data it has
 * @param node which node made it
 * @param notes what differs from the previous node
 * @param next what the operator does now, in order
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
