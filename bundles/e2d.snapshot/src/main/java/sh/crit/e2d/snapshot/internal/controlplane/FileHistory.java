package sh.crit.e2d.snapshot.internal.controlplane;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides which saved versions of a cluster's Kubernetes control plane files apply at a given time.
 *
 * @param versions the versions from all of the cluster's machines, oldest first
 */
record FileHistory(List<FileVersion> versions) {
  /** Unchanged files are saved again after this time, to show that their machine still exists. */
  static final Duration RENEWAL = Duration.ofDays(1);

  /** A machine counts as removed if its last version is this much older than another machine's. */
  private static final Duration STALE = RENEWAL.multipliedBy(2);

  private static final Comparator<FileVersion> BY_TIME =
      Comparator.comparing(FileVersion::time).thenComparing(FileVersion::machine);

  static FileHistory of(List<FileVersion> all, long clusterId) {
    return new FileHistory(
        all.stream().filter(v -> v.clusterId() == clusterId).sorted(BY_TIME).toList());
  }

  /**
   * Returns the last version that each machine had saved by the given time, newest first. Machines
   * that counted as removed at that time are omitted; see {@link #STALE}.
   */
  List<FileVersion> at(Instant time) {
    Map<String, FileVersion> last = new HashMap<>();
    upTo(time).forEach(version -> last.putIfAbsent(version.machine(), version));
    Instant limit = upTo(time).findFirst().map(FileVersion::time).orElse(time).minus(STALE);
    return last.values().stream()
        .filter(v -> v.time().isAfter(limit))
        .sorted(BY_TIME.reversed())
        .toList();
  }

  /**
   * Returns the versions that applied at the given time, followed by all later ones. The later ones
   * are needed because Kubernetes may use a new encryption or signing key before its file is backed
   * up.
   */
  List<FileVersion> from(Instant time) {
    return Stream.concat(at(time).stream(), versions.stream().filter(v -> v.time().isAfter(time)))
        .toList();
  }

  /**
   * Returns the result of {@code from(time)}, followed as a last resort by the earlier versions,
   * latest first.
   */
  List<FileVersion> around(Instant time) {
    return Stream.concat(from(time).stream(), upTo(time)).distinct().toList();
  }

  /** Whether any version was saved after the given time, or less than {@link #STALE} before it. */
  boolean covers(Instant time) {
    return versions.stream().anyMatch(v -> v.time().isAfter(time.minus(STALE)));
  }

  Stream<FileVersion> upTo(Instant time) {
    return versions.stream().filter(v -> !v.time().isAfter(time)).sorted(BY_TIME.reversed());
  }
}
