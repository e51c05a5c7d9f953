package sh.crit.e2d.internal.cluster;

/**
 * What shapes a restored database besides its backup. It is decided once, for a {@link Ballot}, so
 * that all founders get the same database whatever each of them knows.
 *
 * @param replay how recorded changes are applied
 * @param revision the revision of the restored cluster; 0 if a founder has an earlier version of
 *     e2d, which knows no terms and derives the revision and the age from the ballot's time
 * @param ageMillis for how long time has gone on for the leases; {@link #DERIVED} if each founder
 *     derives that from the ballot's time
 * @param leases the SHA-256 of what is known of single leases; empty if nothing is
 * @param index the Raft index at which the cluster begins; 0 if a founder's version of e2d cannot
 *     raise it. Such a version does not restore leases strictly either
 * @param login the SHA-256 of the nodes' user in etcd, which replaces the backup's; empty for none
 */
public record RestoreTerms(
    Replay replay, long revision, long ageMillis, String leases, long index, String login) {
  public static final long DERIVED = -1;

  /** Those of a ballot that restores nothing, or that an earlier version has passed on. */
  public static final RestoreTerms NONE = earlier(Replay.UNDECIDED);

  /** The ways in which versions of e2d apply recorded changes. */
  public enum Replay {
    UNDECIDED,
    /** All leases and old revisions stay. Versions that send no vitals do this. */
    EVERYTHING,
    /** A lease whose ID was used again keeps its first time to live. */
    FIRST_TTL,
    /** Such a lease gets its latest time to live. */
    LATEST_TTL
  }

  /** Values of later versions are read as undecided. */
  public RestoreTerms {
    replay = replay == null ? Replay.UNDECIDED : replay;
    leases = leases == null ? "" : leases;
    login = login == null ? "" : login;
  }

  /**
   * The same terms for founders that all can raise the Raft index, which begins at the revision.
   */
  public RestoreTerms forClients(String agreedLogin) {
    return new RestoreTerms(replay, revision, ageMillis, leases, revision, agreedLogin);
  }

  /** The terms that give the same database as an earlier version of e2d makes. */
  public static RestoreTerms earlier(Replay replay) {
    return new RestoreTerms(replay, 0, DERIVED, "", 0, "");
  }

  /** Whether they were decided beside a founder with an earlier version of e2d. */
  public boolean areForEarlierVersions() {
    return !bindAll() && replay != Replay.UNDECIDED;
  }

  /** Whether only a founder that knows these terms can keep them. */
  public boolean bindAll() {
    return revision != 0;
  }
}
