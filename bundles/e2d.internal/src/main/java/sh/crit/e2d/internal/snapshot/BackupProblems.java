package sh.crit.e2d.internal.snapshot;

/** Phrases in {@link BackupView#problem} by which other code recognizes a problem. */
public final class BackupProblems {
  /** The prefix of the problem after a failed restore test. */
  public static final String TEST_FAILED = "its restore test failed: ";

  /**
   * The suffix of the problem if a backup lacks the required encryption. Such a backup is restored
   * only when an operator specifies it.
   */
  public static final String NOT_ENCRYPTED =
      "is not encrypted, but snapshot.encryption is enabled: anybody who can write there may have"
          + " made it";

  /** The prefix of the problem if only the incremental backups after a good backup are in doubt. */
  public static final String SUSPECT_CHANGES = "has changes that may be wrong: ";

  /** The prefix of the problem if the backup's data differs from that of the other members. */
  public static final String WRONG_DATA = "may hold wrong data: ";

  private BackupProblems() {}
}
