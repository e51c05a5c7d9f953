package sh.crit.e2d.brain;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.BackupState;

/**
 * The progress of this node's restore.
 *
 * @param prepared the token of the ballot (bootstrap proposal) whose data is ready; empty for none
 * @param marked the token of the ballot whose cluster is known to be marked as restored; empty for
 *     none
 * @param proven a backup that was verified before data is moved aside for it; forgotten when etcd
 *     starts again
 * @param rejected backups that are damaged, or that no node can read; forgotten when etcd starts
 *     again
 * @param offeredNanos since when this node's own restore request has been waiting for a decision
 * @param untoldSince the instances of nodes that have not yet announced which backups they can
 *     read, and since when this node has waited for each
 */
public record RestoreProgress(
    String prepared,
    String marked,
    Optional<BackupState.Offer> proven,
    List<String> rejected,
    OptionalLong offeredNanos,
    Map<String, Long> untoldSince) {
  public RestoreProgress {
    rejected = List.copyOf(rejected);
    untoldSince = Collections.unmodifiableMap(new TreeMap<>(untoldSince));
  }

  /** Nothing was restored since e2d started. */
  public static final RestoreProgress NONE =
      new RestoreProgress("", "", Optional.empty(), List.of(), OptionalLong.empty(), Map.of());

  /** Returns a copy with {@code prepared} changed. An empty token means no prepared data. */
  public RestoreProgress withPrepared(String token) {
    return new RestoreProgress(token, marked, proven, rejected, offeredNanos, untoldSince);
  }

  /** Returns a copy that records this ballot's cluster as marked as restored. */
  public RestoreProgress withMarked(String token) {
    return new RestoreProgress(prepared, token, proven, rejected, offeredNanos, untoldSince);
  }

  /** With a verified backup. */
  public RestoreProgress withProven(BackupState.Offer backup) {
    return new RestoreProgress(
        prepared, marked, Optional.of(backup), rejected, offeredNanos, untoldSince);
  }

  /** With one more rejected backup. */
  public RestoreProgress withRejected(String backup) {
    return new RestoreProgress(
        prepared,
        marked,
        proven,
        Stream.concat(rejected.stream(), Stream.of(backup)).distinct().toList(),
        offeredNanos,
        untoldSince);
  }

  /**
   * Returns a copy without the findings about backups, which are not needed once the node has data
   * again.
   */
  public RestoreProgress withData() {
    return new RestoreProgress(
        prepared, marked, Optional.empty(), List.of(), offeredNanos, untoldSince);
  }

  /** Returns a copy with {@code offeredNanos} changed. */
  public RestoreProgress withOffered(OptionalLong sinceNanos) {
    return new RestoreProgress(prepared, marked, proven, rejected, sinceNanos, untoldSince);
  }

  /** Returns a copy with {@code untoldSince} changed. */
  public RestoreProgress withUntold(Map<String, Long> sinceNanos) {
    return new RestoreProgress(prepared, marked, proven, rejected, offeredNanos, sinceNanos);
  }
}
