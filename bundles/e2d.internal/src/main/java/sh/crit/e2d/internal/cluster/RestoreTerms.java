package sh.crit.e2d.internal.cluster;

/**
 * The parameters that, together with the backup, determine a restored database. They are decided
 * once for a {@link Ballot}, so that all initial members get the same database regardless of what
 * each of them knows.
 *
 * @param replay how incremental backups are applied
 * @param revision the revision of the restored cluster. It is 0 if the terms are undecided, as in
 *     an old vote: one that e2d 1.1.0 or older saved when an initial member could not negotiate
 *     terms. Revision and age are then derived from the ballot's time
 * @param ageMillis the time that counts as elapsed for the leases; {@link #DERIVED} if each initial
 *     member derives it from the ballot's time
 * @param leases the SHA-256 of what is known about individual leases; empty if nothing is known
 * @param index the Raft index at which the cluster begins; 0 in an old vote, and in a state file of
 *     schema 3. With 0, the strict check of each lease's keys is skipped
 * @param login the SHA-256 of the etcd user entry that the nodes log in with. That entry replaces
 *     the same user in the backup. Empty for none
 */
public record RestoreTerms(
    Replay replay, long revision, long ageMillis, String leases, long index, String login) {
  public static final long DERIVED = -1;

  /** The terms of a ballot that restores nothing, or whose terms are not decided yet. */
  public static final RestoreTerms NONE = new RestoreTerms(Replay.UNDECIDED, 0, DERIVED, "", 0, "");

  /** The ways to apply incremental backups. The constants' names are gossiped and stored. */
  public enum Replay {
    UNDECIDED,
    /** A lease whose ID was used again keeps its first time to live. */
    FIRST_TTL,
    /** A lease whose ID was used again gets its latest time to live. */
    LATEST_TTL
  }

  /**
   * Fills in missing fields. An unknown replay mode, such as {@code EVERYTHING} in an old state
   * file, is read as undecided.
   */
  public RestoreTerms {
    replay = replay == null ? Replay.UNDECIDED : replay;
    leases = leases == null ? "" : leases;
    login = login == null ? "" : login;
  }

  /** Returns a copy with the given login, and with the Raft index set to the revision. */
  public RestoreTerms forClients(String agreedLogin) {
    return new RestoreTerms(replay, revision, ageMillis, leases, revision, agreedLogin);
  }

  /** Whether the terms are decided, so that every initial member must promise the same ones. */
  public boolean bindAll() {
    return revision != 0;
  }
}
