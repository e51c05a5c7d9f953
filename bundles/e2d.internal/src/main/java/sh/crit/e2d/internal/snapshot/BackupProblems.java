package sh.crit.e2d.internal.snapshot;

/** Phrases in {@link BackupView#problem} by which other code recognizes a problem. */
public final class BackupProblems {
  /** How the problem begins after a restore test that failed. */
  public static final String TEST_FAILED = "its restore test failed: ";

  /** How the problem ends if a backup is restored only when an operator specifies it. */
  public static final String NOT_ENCRYPTED =
      "is not encrypted, but snapshot.encryption is enabled: anybody who can write there may have"
          + " made it";

  /** How the problem begins if the backup is good, and only the changes after it are in doubt. */
  public static final String SUSPECT_CHANGES = "has changes that may be wrong: ";

  /** How the problem begins if the other members have contradicted the backup's data. */
  public static final String WRONG_DATA = "may hold wrong data: ";

  /** How the problem of a node begins if its cluster is not the store's undisputed owner. */
  public static final String OWNERSHIP = "the store holds two histories: ";

  /** What follows {@link #OWNERSHIP} on the nodes of the owner. */
  public static final String STILL_OWNER = "it belongs to this cluster, but ";

  private BackupProblems() {}

  /** Whether a node's problem says that automatic restores do not use its cluster's new backups. */
  public static boolean isDiverged(String problem) {
    return problem.startsWith(OWNERSHIP) && !problem.startsWith(OWNERSHIP + STILL_OWNER);
  }
}
