package sh.crit.e2d.vitals.internal.content;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;

/**
 * Tracks the competing versions of the members' data while none has a majority. A version is the
 * list of members that have the same data. It is kept until it gains a majority or no voter has it.
 * The versions outlive the comparison that found them, because a member may stop answering long
 * before it is removed. One thread writes, and any thread may read.
 *
 * <p>The versions are kept only in memory. If all nodes restart, and a member leaves before they
 * have compared it again, its backups are not marked as suspect.
 */
final class Dispute {
  private final Set<List<Contradiction>> versions = new CopyOnWriteArraySet<>();

  boolean isEmpty() {
    return versions.isEmpty();
  }

  boolean hasRivals() {
    return versions.size() > 1;
  }

  void open(Finding found) {
    found.versions().forEach(version -> versions.add(Finding.named(found.clusterId(), version)));
  }

  /** Forgets the version that has a majority in this finding. */
  void settle(Finding found) {
    for (var version : found.versions()) {
      List<Contradiction> members = Finding.named(found.clusterId(), version);
      if (version.size() >= found.quorum()) {
        versions.removeIf(known -> !Collections.disjoint(known, members));
      }
    }
  }

  /** Forgets the versions that no voter has any longer, and returns their members. */
  List<Contradiction> takeGivenUp(Witnesses now) {
    long clusterId = now.own().clusterId();
    // A restore replaces all members, which says nothing about which version was right.
    versions.removeIf(version -> version.get(0).clusterId() != clusterId);
    List<Contradiction> voters = Finding.named(clusterId, now.voters());
    List<List<Contradiction>> gone =
        versions.stream().filter(version -> Collections.disjoint(version, voters)).toList();
    gone.forEach(versions::remove);
    return gone.stream().flatMap(List::stream).distinct().toList();
  }
}
