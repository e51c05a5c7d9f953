package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * A proposal to bootstrap a cluster with exactly these initial members. Two ballots are equal if
 * all fields are.
 *
 * @param number grows with each proposal; a node never votes for a lower number than before
 * @param token unique to the proposal; becomes etcd's initial cluster token
 * @param founders the agreed members, sorted by peer URL
 * @param backup the id of the backup that every initial member restores before it starts; empty to
 *     start without data. With the same store and id all initial members get the same content
 * @param instead the cluster that the backup replaces at the operator's request; 0 for none
 * @param time when it was proposed, in milliseconds since 1970. This time decides which leases in a
 *     backup have expired, so that all initial members agree on them. 0 if no lease may expire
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
  /** The prefix of a backup ID that refers to the store which a standby follows. */
  public static final String FOLLOWED = "followed:";

  /**
   * One agreed member.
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
   * Whether the ballot that another node has voted for is this one. The terms are compared only if
   * they bind all initial members, because a vote saved by a build before 1.0.0 has no terms.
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
   * How many of these initial members are also in the other ballot. They are compared by name,
   * because votes belong to the name and not to the address.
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
