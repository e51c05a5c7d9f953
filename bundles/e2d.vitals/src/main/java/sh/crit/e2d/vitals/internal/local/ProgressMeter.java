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
 * Measures whether one etcd process responds, applies its Raft log, and keeps up with the other
 * members. One thread measures, and any thread may read the results.
 */
final class ProgressMeter {
  /**
   * How long a measurement stays valid. It expires because etcd may recover while the measuring
   * thread is stalled.
   */
  private static final long LIFETIME_MILLIS = 15_000;

  /**
   * etcd accepts no more clients when fewer than this many file descriptors are left for its own
   * use.
   */
  private static final long RESERVED_FILES = 150;

  /**
   * etcd counts as hung once its WAL has grown for this long while its database is unchanged. No
   * election takes that long. This rule applies if etcd reached its open file limit before this
   * node connected, because the lack of a response then proves nothing.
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

  /** Queries etcd's status, and compares it with what the other nodes report about their data. */
  void measure(List<DataDescriptor> others) {
    Optional<IdleDetector> watch = silence;
    // Clear the detector first. If this call throws, the unresponsive time then restarts from zero,
    // because etcd was not observed.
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
    // An unknown reaction may mean that etcd is suspended: once clients have filled its listen
    // backlog, no connection succeeds.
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
   * Whether the next measurement should follow soon. A leader that has peers to take over is always
   * measured often, because a hung leader affects all clients. Call this only from the measuring
   * thread.
   */
  boolean isUrgent(boolean hasPeers) {
    boolean leads = status.filter(s -> s.leaderId() == s.memberId()).isPresent();
    return silence.isPresent() || lag.isSuspect() || !served || (leads && hasPeers);
  }

  Progress progress() {
    return clock.getAsLong() - measuredAt > LIFETIME_MILLIS ? unknown() : progress;
  }

  /** Returns the last index of etcd's Raft log, as of its last status response. */
  long index() {
    return index;
  }

  ProcessHandle handle() {
    return handle;
  }
}
