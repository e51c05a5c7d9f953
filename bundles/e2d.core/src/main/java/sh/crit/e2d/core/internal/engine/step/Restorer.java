package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * The backup functions that the engine needs. All calls block, so they are not made on the decision
 * thread. An {@link E2dException} says what the operator must fix.
 */
public interface Restorer {
  /** The newest usable backup. Empty when the store answers and has none. */
  Optional<BackupState.Offer> newest() throws E2dException;

  /** A number that changes while {@link #newest} makes progress. Does not block. */
  long progress();

  /** The progress of the restore that this node is working on. Does not block. */
  Optional<RestoreView> underWay();

  /**
   * Returns the backup that {@link #newest} withholds until an operator's command releases it. This
   * may be an unencrypted backup. If some incremental backups cannot be applied, it may be the last
   * state before them, written as ID@REVISION.
   */
  Optional<String> withheld();

  /**
   * Returns the choice that the operator was last asked to make: which state to restore. Does not
   * block.
   */
  Optional<BackupState.Choice> choice();

  /**
   * Lets {@link #newest} offer the backup that was {@link #withheld}, or records the operator's
   * choice.
   */
  void release(String backup) throws E2dException;

  /** Whether backups can be read at all; false until the OSGi bundle for backups has started. */
  boolean isReady();

  /**
   * Completes the ballot, the proposal for a restore, with its terms: all settings that affect the
   * restored database. This node then votes for the returned ballot.
   *
   * @throws E2dException if the terms cannot be decided now, or the restore would do harm
   */
  Ballot withTerms(Ballot ballot) throws E2dException;

  /**
   * Fetches the backup of the ballot and prepares this initial member's data from it, next to the
   * data directory. Replaces leftovers of an earlier attempt.
   */
  void prepare(Ballot ballot, String name) throws E2dException;

  /**
   * Looks up one backup, or for an empty ID the newest state.
   *
   * @throws E2dException NOT_FOUND when the store has none with that ID
   */
  Known find(String backup) throws E2dException;

  /**
   * A backup as operators see it.
   *
   * @param id identifies it permanently in the store
   * @param time when it was made, ISO-8601 in UTC
   * @param revision the backup holds everything up to this revision
   * @param bytes the size of its database
   * @param verified whether it was read back successfully
   * @param problem what is wrong with it, in one line; or empty
   * @param etcdVersion the version of the member that it was taken from; empty if unknown
   * @param found how the store describes it
   */
  record Known(
      String id,
      String time,
      long revision,
      long bytes,
      boolean verified,
      String problem,
      String etcdVersion,
      Optional<Snapshots.Target> found) {

    /**
     * Returns the lines of a plan that say which cluster the backup comes from.
     *
     * @param running the ID of the cluster that the backup replaces; empty for none
     */
    public List<String> whose(String running) {
      return Stream.concat(
              found.map(state -> state.base().whoseFor(running)).stream(),
              found
                  .map(Snapshots.Target::otherStore)
                  .filter(url -> !url.isEmpty())
                  .map(url -> "it is read from " + url + ", which is not this cluster's store")
                  .stream())
          .toList();
    }
  }

  /**
   * Lists the nodes that have backups newer than the chosen one in stores that this node does not
   * see, one line each. Leaves out nodes that do not answer.
   */
  List<String> newerElsewhere(List<NodeInfo> others, Known chosen);

  /**
   * Describes how a requested restore or recovery affects clients.
   *
   * @param members the other members that take part
   */
  List<String> effectsOnClients(List<NodeInfo> members);

  /**
   * Prepares this member to recover as a single member, so that the cluster's clients keep working.
   *
   * @param ordered whether the operator has requested the recovery
   */
  void prepareRecovery(long clusterId, boolean ordered) throws E2dException;

  /** Reads a backup to its end and verifies it. Keeps nothing of it. */
  void prove(String backup) throws E2dException;

  /**
   * Asks other nodes whether they could restore a backup as well. The answers may soon be outdated,
   * but nothing better can be known in advance.
   *
   * @throws E2dException PRECONDITION_FAILED with the nodes that could not, and their reasons
   */
  void requireReady(List<NodeInfo> others, String backup) throws E2dException;

  /**
   * Moves the data that was prepared for the ballot into the data directory.
   *
   * @throws E2dException PRECONDITION_FAILED when nothing was prepared for it, or when the data
   *     directory is not empty
   */
  void adopt(Ballot ballot) throws E2dException;

  /**
   * Deletes what a finished or abandoned restore left next to the data. Ignores files that cannot
   * be deleted.
   */
  void tidy();

  /**
   * Clears the volatile keys of the cluster and records which backup it comes from, unless that is
   * done already.
   */
  void mark(List<String> endpoints, Ballot ballot, Duration deadline) throws E2dException;
}
