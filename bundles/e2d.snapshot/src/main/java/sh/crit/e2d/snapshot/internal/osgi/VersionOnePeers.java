package sh.crit.e2d.snapshot.internal.osgi;

import java.time.Duration;
import java.util.List;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Questions;

/**
 * Asks the nodes that still run e2d version 1 whether they take incremental backups. By default
 * they do not, and an upgraded node must not report that as a failure during the upgrade.
 */
final class VersionOnePeers {
  /** Only nodes that run e2d version 1 answer questions on this topic. */
  private static final String TOPIC = "settings";

  private static final String DISABLED = "snapshot.deltaInterval=0";
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final long PRESENCE = Duration.ofSeconds(10).toNanos();

  private VersionOnePeers() {}

  static boolean anyRecordsNothing(Questions questions, List<PeerSighting> sightings) {
    return sightings.stream()
        .filter(peer -> System.nanoTime() - peer.lastSeenNanos() < PRESENCE)
        .map(peer -> questions.ask(peer.info(), TOPIC, "", TIMEOUT).join())
        .filter(reply -> reply.outcome() == Questions.Outcome.ANSWERED)
        .anyMatch(reply -> reply.text().lines().anyMatch(DISABLED::equals));
  }
}
