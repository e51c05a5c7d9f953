package sh.crit.e2d.testkit.sim;

import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.state.StateStore;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.etcd.data.DataDirectory;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.testkit.sim.etcd.Affliction;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.EtcdListener;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/** A machine's disk as an appliance uses it: etcd's data directory and the appliance's state. */
final class SimDisk implements DataDirectory, StateStore {
  /** The content and condition of a disk, which outlive an appliance. */
  static final class DiskContent {
    private final boolean detectsCorruption;
    private NodeState state;
    private long slowest;
    private boolean full;
    private boolean mounted = true;
    private boolean misreads;
    private long wallOffset;
    private SimOwnership.Saved owner = SimOwnership.Saved.NONE;
    private Optional<RestartPermit> permit = Optional.empty();

    /**
     * Creates it.
     *
     * @param detectsCorruption whether an inspection of the data finds damage, or only etcd does
     * @param state what the appliance finds at its first start
     */
    DiskContent(boolean detectsCorruption, NodeState state) {
      this.detectsCorruption = detectsCorruption;
      this.state = state;
    }

    boolean committed() {
      return state.bootstrap().committed();
    }

    boolean promised() {
      return state.bootstrap().current().isPresent() && !committed();
    }

    /** The cluster in whose place this node has restored a backup by a command; or 0. */
    long restoredInstead() {
      return state.bootstrap().current().map(Ballot::instead).orElse(0L);
    }

    boolean startsEmpty() {
      return state.startEmpty();
    }

    Stance stance() {
      return state.stance();
    }

    Optional<InPlaceRestoreRecord> inPlaceRestore() {
      return state.inPlaceRestore();
    }

    boolean heldData() {
      return state.heldData();
    }

    /** Whether and how etcd may start before the appliance. */
    Optional<RestartPermit> permit() {
      return permit;
    }

    void permit(Optional<RestartPermit> next) {
      permit = next;
    }

    SimOwnership.Saved owner() {
      return owner;
    }

    void owner(SimOwnership.Saved next) {
      owner = next;
    }

    void copy(DiskContent other) {
      state = other.state;
      owner = other.owner;
      permit = other.permit;
    }

    void wipe() {
      state = NodeState.NEW;
      owner = SimOwnership.Saved.NONE;
      permit = Optional.empty();
    }

    /** Delays every operation by up to this time; 0 for negligible delays. */
    void slow(long nanos) {
      slowest = nanos;
    }

    /** Makes all writes fail, or succeed again. */
    void fill(boolean all) {
      full = all;
    }

    void mount(boolean there) {
      mounted = there;
    }

    boolean isMounted() {
      return mounted;
    }

    boolean isSlow() {
      return slowest > 0;
    }

    boolean isFull() {
      return full;
    }

    /** Whether the next inspection of the data reads something else than what is there. */
    void misread(boolean next) {
      misreads = next;
    }

    void repair() {
      slow(0);
      fill(false);
      misread(false);
    }

    /** Shifts the wall clock. */
    void jump(long nanos) {
      wallOffset += nanos;
    }

    long wallOffset() {
      return wallOffset;
    }
  }

  /** Blocked operations are nested, so one that never returned would hold up other machines. */
  private static final long STALLED = 8_000_000_000L;

  private static final String NOT_MOUNTED = "the disk is not mounted";

  private final DiskContent diskContent;
  private final EtcdHost host;
  private final EtcdListener listener;
  private final SimScheduler scheduler;

  SimDisk(DiskContent diskContent, EtcdHost host, EtcdListener listener, SimScheduler scheduler) {
    this.diskContent = diskContent;
    this.host = host;
    this.listener = listener;
    this.scheduler = scheduler;
  }

  private void take() {
    if (host.suffers(Affliction.STALLED_DISK)) {
      scheduler.blockFor(STALLED);
    } else if (diskContent.slowest > 0) {
      scheduler.blockFor(diskContent.slowest);
    } else {
      scheduler.block();
    }
  }

  private void requireSpace(String what) throws E2dException {
    if (diskContent.full || !diskContent.mounted) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "sim.disk",
          what,
          diskContent.full ? "no space left on device" : NOT_MOUNTED);
    }
  }

  /** A failing disk may refuse an inspection, which does not mean that it is empty. */
  @Override
  public DataDescriptor inspect() {
    take();
    if (diskContent.slowest > 0 && scheduler.fails()) {
      return DataDescriptor.unknown("input/output error");
    }
    if (!diskContent.mounted) {
      return DataDescriptor.unknown(NOT_MOUNTED);
    }
    boolean misread = diskContent.misreads && host.disk().data().isPresent();
    diskContent.misread(false);
    if (misread || (host.disk().isCorrupt() && diskContent.detectsCorruption)) {
      return DataDescriptor.corrupt("the log ends in the middle of a record");
    }
    return host.disk().data().map(MemberData::describe).orElseGet(DataDescriptor::absent);
  }

  @Override
  public Path moveAside(String reason) throws E2dException {
    take();
    if (host.server().isPresent() || host.disk().data().isEmpty()) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED, "sim.move-aside", "data", "nothing to move aside");
    }
    requireSpace("data");
    listener.movedAside(host.node(), host.disk().data().get());
    host.disk().moveAside();
    return Path.of("aside-" + reason);
  }

  @Override
  public NodeState load() throws E2dException {
    take();
    if (diskContent.slowest > 0 && scheduler.fails()) {
      throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "sim.disk", "state", "input/output error");
    }
    return diskContent.state;
  }

  @Override
  public void save(NodeState state) throws E2dException {
    take();
    requireSpace("state");
    diskContent.state = state;
    take();
  }

  @Override
  public boolean isUnused() {
    return false;
  }

  @Override
  public Optional<String> freeUpSpace() {
    return Optional.empty();
  }

  @Override
  public boolean copyWouldEvict(long bytes) {
    return false;
  }
}
