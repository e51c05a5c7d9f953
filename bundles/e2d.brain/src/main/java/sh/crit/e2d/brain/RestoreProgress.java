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
 * @param proven the backup that was verified so that the local data can be moved aside to restore
 *     it; cleared when etcd starts again
 * @param rejected the backups that are damaged, or that no node can read; cleared when etcd starts
 *     again
 * @param offeredNanos since when the in-place restore that was requested on this node has been
 *     undecided
 * @param untoldSince since when this node has waited for each node to announce which backups it can
 *     read, keyed by the node's instance ID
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

  /** Returns a copy that records this backup as verified. */
  public RestoreProgress withProven(BackupState.Offer backup) {
    return new RestoreProgress(
        prepared, marked, Optional.of(backup), rejected, offeredNanos, untoldSince);
  }

  /** Returns a copy that also records this backup as rejected. */
  public RestoreProgress withRejected(String backup) {
    return new RestoreProgress(
        prepared,
        marked,
        proven,
        Stream.concat(rejected.stream(), Stream.of(backup)).distinct().toList(),
        offeredNanos,
        untoldSince);
  }

  /** Returns a copy without the verified and rejected backups, for a node that has data again. */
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
