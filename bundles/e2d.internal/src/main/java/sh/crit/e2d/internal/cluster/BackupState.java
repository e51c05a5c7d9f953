package sh.crit.e2d.internal.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a node knows about the backups that it can read itself. The node checks them and informs its
 * peers only while its etcd is not running, which is when a restore may be needed.
 *
 * @param kind the result of reading the backup store
 * @param newest the newest usable backup, if there is one
 * @param store a digest of the backup store's address if that address means the same store on every
 *     node; otherwise empty
 * @param rejected backups that turned out to be unusable, or that this node cannot get from any
 *     node
 * @param choice present if the operator has to choose which backup to restore, or has done so
 */
public record BackupState(
    Kind kind,
    Optional<Offer> newest,
    String store,
    List<String> rejected,
    Optional<Choice> choice) {
  /** The store was not read yet, or does not answer. */
  public static final BackupState UNKNOWN = BackupState.of(Kind.UNKNOWN, Optional.empty());

  /** The store is being read, and no error has occurred so far. */
  public static final BackupState READING = BackupState.of(Kind.READING, Optional.empty());

  /** The status text of a node that only waits for its own store to be read. */
  public static final String STILL_READ = "it is still being read";

  /** The status text for waiting until another node has read its store; appended to its name. */
  public static final String TO_FINISH_READING = " to finish reading its backup store";

  /**
   * The status text for waiting until the cluster that owns the store answers; appended to that
   * cluster's name.
   */
  public static final String TO_ANSWER = " to answer through the store";

  /** The status text while incremental backups wait for the first full backup. Not a failure. */
  public static final String FIRST_BACKUP_AWAITED =
      "waiting for the first backup of this cluster, which the changes follow";

  /** No backup is configured. */
  public static final BackupState NOT_CONFIGURED =
      BackupState.of(Kind.NOT_CONFIGURED, Optional.empty());

  /** The store was reached and has no backup. */
  public static final BackupState EMPTY = BackupState.of(Kind.EMPTY, Optional.empty());

  /** The operator wants a new and empty cluster, whatever is in the store. */
  public static final BackupState DISREGARDED = BackupState.of(Kind.DISREGARDED, Optional.empty());

  /** Fills in missing fields. A kind that only a later e2d version knows is read as unknown. */
  public BackupState {
    kind = kind == null ? Kind.UNKNOWN : kind;
    newest = newest == null ? Optional.empty() : newest;
    store = store == null ? "" : store;
    rejected = rejected == null ? List.of() : List.copyOf(rejected);
    choice = choice == null ? Optional.empty() : choice;
  }

  /** Returns a state for a store that only this node uses, without rejected backups. */
  public static BackupState of(Kind kind, Optional<Offer> newest) {
    return new BackupState(kind, newest, "", List.of(), Optional.empty());
  }

  /** Returns a copy with the digest of a store that other nodes use too. */
  public BackupState in(String sharedStore) {
    return new BackupState(kind, newest, sharedStore, rejected, choice);
  }

  /** Returns a copy with these rejected backups. */
  public BackupState rejecting(List<String> backups) {
    return new BackupState(kind, newest, store, backups, choice);
  }

  /** Returns a copy with the operator's choice. */
  public BackupState with(Choice asked) {
    return new BackupState(kind, newest, store, rejected, Optional.of(asked));
  }

  /** Whether the newest backup is restored only if the operator chooses it. */
  public boolean awaitsChoice() {
    return choice.filter(asked -> asked.required() && !asked.made()).isPresent();
  }

  /** Whether the backup offered as {@code newest} is the one that the operator has chosen. */
  public boolean isChosen() {
    return choice.filter(Choice::made).isPresent();
  }

  /**
   * A request that the operator choose which backup to restore.
   *
   * @param newest the backup that would be restored by default
   * @param why the objection to that backup, with the commands for choosing; one line
   * @param required whether the nodes wait for the choice; otherwise they try the default backup
   *     meanwhile
   * @param made whether the operator has chosen
   * @param ofPartner whether the backup is sound, and the objection concerns only the other store
   */
  public record Choice(
      Offer newest, String why, boolean required, boolean made, boolean ofPartner) {
    /** Creates a request that concerns the backup itself. */
    public Choice(Offer newest, String why, boolean required, boolean made) {
      this(newest, why, required, made, false);
    }

    /** Returns a copy that records that the operator has chosen. */
    public Choice answered() {
      return new Choice(newest, why, required, true, ofPartner);
    }
  }

  /** The result of reading the backup store. */
  public enum Kind {
    UNKNOWN,
    READING,
    NOT_CONFIGURED,
    EMPTY,
    HOLDS,
    DISREGARDED
  }

  /** Returns the state of a store that was reached and has at least this backup. */
  public static BackupState holds(Offer newest) {
    return BackupState.of(Kind.HOLDS, Optional.of(newest));
  }

  /** Whether there may be a backup that is not known yet. */
  public boolean isUnknown() {
    return kind == Kind.UNKNOWN || kind == Kind.READING;
  }

  /**
   * A backup that can be restored.
   *
   * @param id the backup's permanent name, the same in any store
   * @param revision the etcd revision of the backup, 0 if it is not known
   * @param clusterId the cluster that it was taken from, 0 if it is not known
   * @param term a raft term that the backup includes, 0 if it is not known
   * @param index a raft index in that term up to which the backup is complete, 0 if it is not known
   * @param time when it was made, in milliseconds since 1970; 0 if it is not known
   * @param verified whether it was read back and verified
   * @param follows the earlier cluster from which this backup's cluster was restored, 0 if none is
   *     known
   */
  public record Offer(
      String id,
      long revision,
      long clusterId,
      long term,
      long index,
      long time,
      boolean verified,
      long follows) {
    /**
     * Orders the backups of one cluster. The term is compared first, because revisions may repeat
     * after a recovery from quorum loss. The revision is compared before the index, because an
     * incremental backup may contain changes beyond its last known index.
     */
    private static final Comparator<Offer> BY_POSITION =
        Comparator.comparingLong(Offer::term)
            .thenComparingLong(Offer::revision)
            .thenComparingLong(Offer::index);

    public Offer {
      Objects.requireNonNull(id, "id");
    }

    /**
     * Whether a restore should prefer this backup to the other one, in any store. Within a cluster,
     * the backup that contains more wins. Between two clusters, the one that has replaced the other
     * wins. Timestamps decide only if neither was restored from the other, because a clock may have
     * been wrong.
     */
    public boolean isBetterThan(Offer other) {
      boolean comparable = clusterId != 0 && clusterId == other.clusterId;
      int further = Boolean.compare(succeeds(other), other.succeeds(this));
      if (comparable) {
        further =
            term == 0 || other.term == 0
                ? Long.compare(revision, other.revision)
                : BY_POSITION.compare(this, other);
      }
      int later = further != 0 ? further : Long.compare(time, other.time);
      return later > 0 || (later == 0 && id.compareTo(other.id) > 0);
    }

    private boolean succeeds(Offer other) {
      return follows != 0 && follows == other.clusterId;
    }
  }
}
