package sh.crit.e2d.internal.cluster;

import java.util.List;
import java.util.Optional;

/**
 * A node's votes for bootstrapping a cluster. They are on disk before any other node receives them.
 *
 * @param votes all ballots that this node has voted for, oldest first; only the last vote counts
 * @param committed whether etcd was, or was about to be, started with the last ballot
 */
public record BootstrapRecord(List<Ballot> votes, boolean committed) {
  /** The record of a node that has never voted. */
  public static final BootstrapRecord NONE = new BootstrapRecord(List.of(), false);

  public BootstrapRecord {
    votes = List.copyOf(votes);
  }

  /** Returns the last ballot that this node voted for, which is the only valid one. */
  public Optional<Ballot> current() {
    return votes.isEmpty() ? Optional.empty() : Optional.of(votes.get(votes.size() - 1));
  }
}
