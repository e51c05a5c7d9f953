package sh.crit.e2d.vitals.internal.local;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Progress;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics.Reaction;

/**
 * Measures whether one etcd process answers, applies its log and keeps up. One thread measures, and
 * any thread may read.
 */
final class ProgressMeter {
  /**
   * How long a measurement stays valid. If the measuring itself is stalled, etcd may have recovered
   * since.
   */
  private static final long LIFETIME_MILLIS = 15_000;

  /**
   * etcd accepts no more clients when fewer than this many file descriptors are left for its own
   * use.
   */
  private static final long RESERVED_FILES = 150;

  /**
   * How long etcd's log must grow while its database is unchanged for etcd to count as hung; no
   * election explains that. This applies if etcd had reached its file limit before this node
   * connected, because its unresponsiveness then proves nothing.
   */
  private static final long UNAPPLIED_MILLIS = 10_000;

  /** The queries to the etcd process. Each blocks for a few seconds at most. */
  interface Asker {
    Optional<MemberStatus> status();

    Reaction reaction();

    /**
     * Checks whether etcd responds over a persistent connection, for when it accepts no new
     * connections.
     */
    Reaction lastingReaction();
  }

  private final ProcessHandle handle;
  private final Path snapshots;
  private final Asker asker;
  private final LongSupplier clock;
  private final RevisionLag lag = new RevisionLag();
  private Optional<IdleDetector> silence = Optional.empty();
  private long unresponsiveSince;
  private boolean connected;
  private Optional<MemberStatus> status = Optional.empty();
  private volatile long fileLimit;
  private volatile boolean served;
  private volatile long index;
  private volatile Progress progress;
  private volatile long measuredAt;

  ProgressMeter(ProcessHandle handle, Path snapshots, Asker asker, LongSupplier clock) {
    this.handle = handle;
    this.snapshots = snapshots;
    this.asker = asker;
    this.clock = clock;
    this.progress = unknown();
  }

  /** Asks etcd, and compares its answer with the data of the other nodes. */
  void measure(List<DataDescriptor> others) {
    Optional<IdleDetector> watch = silence;
    // An iteration that fails resets the unresponsive time, because etcd was not observed during
    // it.
    silence = Optional.empty();
    fileLimit = ProcessInfo.of(handle).reachedFileLimit(RESERVED_FILES).orElse(0);
    if (watch.isEmpty()) {
      unresponsiveSince = clock.getAsLong();
    }
    progress =
        watch.isPresent() && status.isEmpty() ? probeReaction(watch.get()) : ask(watch, others);
    measuredAt = clock.getAsLong();
  }

  private Progress ask(Optional<IdleDetector> watch, List<DataDescriptor> others) {
    Optional<MemberStatus> before = status;
    status = asker.status();
    if (status.isEmpty()) {
      return probeReaction(watch.orElseGet(this::watch));
    }
    MemberStatus now = status.get();
    index = now.index();
    served = true;
    if (!connected) {
      asker.lastingReaction();
      connected = true;
    }
    RevisionLag.Behind behind = lag.next(clock.getAsLong(), now, others);
    boolean stands =
        now.applied() < now.index() && before.filter(b -> b.applied() == now.applied()).isPresent();
    return stands ? unresponsive(watch.orElseGet(this::watch), true, behind) : answered(behind);
  }

  private IdleDetector watch() {
    return new IdleDetector(handle, snapshots, clock.getAsLong());
  }

  private Progress probeReaction(IdleDetector watch) {
    ProcessInfo process = ProcessInfo.of(handle);
    Reaction reaction = fileLimit > 0 ? asker.lastingReaction() : asker.reaction();
    served |= reaction == Reaction.ANSWER || reaction == Reaction.STUCK;
    if (reaction == Reaction.ANSWER) {
      return answered(RevisionLag.Behind.UNKNOWN);
    }
    // Check for a suspended process, because no connection succeeds once clients have filled its
    // listen backlog.
    boolean suspended = process.isSuspended();
    if (reaction == Reaction.UNKNOWN && !suspended) {
      return unknown();
    }
    boolean answersPeers = !suspended && !OwnPeerPort.isUnresponsive(process.commandLine());
    if (reaction == Reaction.SILENCE && fileLimit > 0 && !suspended) {
      long idle = watch.idleMillis(clock.getAsLong(), false);
      silence = Optional.of(watch);
      served |= idle >= UNAPPLIED_MILLIS;
      return idle < UNAPPLIED_MILLIS
          ? unknown()
          : figures(idle, idle, answersPeers, RevisionLag.Behind.UNKNOWN);
    }
    return unresponsive(watch, answersPeers, RevisionLag.Behind.UNKNOWN);
  }

  private Progress unresponsive(
      IdleDetector watch, boolean answersPeers, RevisionLag.Behind behind) {
    long now = clock.getAsLong();
    long idle = watch.idleMillis(now, true);
    silence = Optional.of(watch);
    return figures(now - unresponsiveSince, idle, answersPeers, behind);
  }

  private Progress answered(RevisionLag.Behind behind) {
    return figures(0, 0, true, behind);
  }

  private Progress unknown() {
    return figures(Measurements.UNKNOWN, Measurements.UNKNOWN, false, RevisionLag.Behind.UNKNOWN);
  }

  private Progress figures(
      long unresponsive, long idle, boolean answersPeers, RevisionLag.Behind behind) {
    return new Progress(
        handle.pid(),
        unresponsive,
        idle,
        served,
        answersPeers,
        behind.millis(),
        behind.revisions(),
        fileLimit);
  }

  /**
   * Whether the next measurement should follow soon. All clients suffer when a leader hangs, so a
   * leader with a possible successor is always watched closely. Only for the measuring thread.
   */
  boolean isUrgent(boolean hasPeers) {
    boolean leads = status.filter(s -> s.leaderId() == s.memberId()).isPresent();
    return silence.isPresent() || lag.isSuspect() || !served || (leads && hasPeers);
  }

  Progress progress() {
    return clock.getAsLong() - measuredAt > LIFETIME_MILLIS ? unknown() : progress;
  }

  /** Returns the last index of etcd's log, as of its last answer. */
  long index() {
    return index;
  }

  ProcessHandle handle() {
    return handle;
  }
}
