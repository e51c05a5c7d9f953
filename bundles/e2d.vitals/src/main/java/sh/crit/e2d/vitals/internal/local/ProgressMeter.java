package sh.crit.e2d.vitals.internal.local;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.model.DataDescriptor;
import sh.crit.e2d.api.model.Vitals;
import sh.crit.e2d.api.model.Vitals.Progress;
import sh.crit.e2d.files.ProcessInfo;
import sh.crit.e2d.spi.etcd.EtcdCluster.MemberStatus;
import sh.crit.e2d.spi.etcd.EtcdStatistics.Reaction;

/** Whether one etcd process answers and keeps up. One thread measures, and any may read. */
final class ProgressMeter {
  /** If the measuring itself stands still, etcd may have recovered since. */
  private static final long LIFETIME_MILLIS = 15_000;

  /** The questions to the process. Each blocks for a few seconds at most. */
  interface Asker {
    Optional<MemberStatus> status();

    Reaction reaction();
  }

  private final ProcessHandle handle;
  private final Path snapshots;
  private final Asker asker;
  private final LongSupplier clock;
  private final RevisionLag lag = new RevisionLag();
  private Optional<IdleWatch> silence = Optional.empty();
  private long silentSince;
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
    Optional<IdleWatch> watch = silence;
    // A turn that fails ends the silence, because nobody has listened then.
    silence = Optional.empty();
    progress = watch.isPresent() ? listen(watch.get()) : ask(others);
    measuredAt = clock.getAsLong();
  }

  private Progress ask(List<DataDescriptor> others) {
    silentSince = clock.getAsLong();
    Optional<MemberStatus> status = asker.status();
    if (status.isEmpty()) {
      return listen(new IdleWatch(handle, snapshots, clock.getAsLong()));
    }
    index = status.get().index();
    return answered(lag.next(clock.getAsLong(), status.get(), others));
  }

  private Progress listen(IdleWatch watch) {
    ProcessInfo process = ProcessInfo.of(handle);
    watch.glance();
    Reaction reaction = asker.reaction();
    if (reaction == Reaction.ANSWER) {
      return answered(RevisionLag.Behind.UNKNOWN);
    }
    // Clients fill the backlog of a suspended process, and then no connection is made any more.
    boolean suspended = process.isSuspended();
    if (reaction == Reaction.UNKNOWN && !suspended) {
      return unknown();
    }
    boolean answersPeers = !suspended && !OwnPeerPort.isSilent(process.commandLine());
    long now = clock.getAsLong();
    long idle = watch.idleMillis(now);
    silence = Optional.of(watch);
    return new Progress(
        handle.pid(),
        now - silentSince,
        idle,
        served,
        answersPeers,
        Vitals.UNKNOWN,
        Vitals.UNKNOWN);
  }

  private Progress answered(RevisionLag.Behind behind) {
    served = true;
    return new Progress(handle.pid(), 0, 0, true, true, behind.millis(), behind.revisions());
  }

  private Progress unknown() {
    return new Progress(
        handle.pid(),
        Vitals.UNKNOWN,
        Vitals.UNKNOWN,
        served,
        false,
        Vitals.UNKNOWN,
        Vitals.UNKNOWN);
  }

  /** Whether the next measurement should follow soon. For the thread that measures. */
  boolean isSuspect() {
    return silence.isPresent() || lag.isSuspect() || !served;
  }

  Progress progress() {
    return clock.getAsLong() - measuredAt > LIFETIME_MILLIS ? unknown() : progress;
  }

  /** The end of etcd's log at its last answer. */
  long index() {
    return index;
  }

  ProcessHandle handle() {
    return handle;
  }
}
