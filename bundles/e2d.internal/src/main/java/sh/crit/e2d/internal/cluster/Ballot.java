package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * A proposal to bootstrap a cluster with exactly these initial members. Two ballots are equal if
 * all fields are.
 *
 * @param number grows with each proposal; a node never votes for a lower number than before
 * @param token unique to the proposal; becomes etcd's initial cluster token
 * @param founders the initial members, sorted by peer URL
 * @param backup the ID of the backup that every initial member restores before it starts; empty to
 *     start without data. With the same store and ID all initial members get the same content
 * @param instead the ID of the cluster that this restore replaces at the operator's request; 0 for
 *     none
 * @param time when the ballot was proposed, in milliseconds since 1970. This time decides which
 *     leases in a backup have expired, so that all initial members agree on them. 0 if no lease may
 *     expire
 * @param terms the other parameters that determine the restored database
 */
public record Ballot(
    long number,
    String token,
    List<InitialMember> founders,
    String backup,
    long instead,
    long time,
    RestoreTerms terms) {
  /** Marks the ID of a backup that is in the store from which a standby cluster replicates. */
  public static final String FOLLOWED = "followed:";

  /**
   * An initial member of the proposed cluster.
   *
   * @param name the etcd member name
   * @param peerUrl the advertised peer URL
   */
  public record InitialMember(String name, String peerUrl) {}

  /** Fills in the backup and the terms, which ballots saved by builds before 1.0.0 may lack. */
  public Ballot {
    founders = List.copyOf(founders);
    backup = backup == null ? "" : backup;
    terms = terms == null ? RestoreTerms.NONE : terms;
  }

  /** Returns a copy of this proposal with these terms. */
  public Ballot with(RestoreTerms decided) {
    return new Ballot(number, token, founders, backup, instead, time, decided);
  }

  /**
   * Whether the ballot that another node has voted for is this one. The restore terms are compared
   * only if either ballot has decided terms, because a vote saved by a build before 1.0.0 has none.
   */
  public boolean isSame(Ballot other) {
    return (terms.bindAll() || other.terms.bindAll())
        ? equals(other)
        : with(other.terms).equals(other);
  }

  /** Returns the token in a form that is safe to display. */
  public String name() {
    return BootstrapNames.withoutClusterToken(token);
  }

  /** Whether the initial members start with a backup. */
  public boolean restores() {
    return !backup.isEmpty();
  }

  /**
   * Counts the initial members that are also in the other ballot. They are compared by name,
   * because a vote belongs to a member's name and not to its address.
   */
  public long overlap(Ballot other) {
    return founders.stream().filter(f -> other.names(f.name())).count();
  }

  public boolean includes(String peerUrl) {
    return founders.stream().anyMatch(f -> f.peerUrl().equals(peerUrl));
  }

  private boolean names(String name) {
    return founders.stream().anyMatch(f -> f.name().equals(name));
  }
}
