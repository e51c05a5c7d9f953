package sh.crit.e2d.testkit.sim;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.owner.OwnerParts;
import sh.crit.e2d.core.internal.state.OwnerMemory;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.history.HistoryRule;
import sh.crit.e2d.ownership.history.HistoryRule.Identity;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.OwnerBookmark;
import sh.crit.e2d.ownership.record.OwnerProtocol;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.ownership.record.Partner;
import sh.crit.e2d.ownership.record.StoreOwnership;

/** The real protocol for the ownership of a store, on the models of the store and of a disk. */
final class SimOwnership implements StoreOwnership, OwnerMemory, OwnerProtocol.Ledger {
  private final Simulation sim;
  private final Machine machine;
  private final SimScheduler scheduler;
  private final OwnerProtocol protocol;
  private final long listedAt;
  private Optional<OwnerRecord> read = Optional.empty();

  /**
   * The files on a machine's disk, including the backup bundle's note that the cluster is a clone.
   */
  record Saved(
      NodeOwnership content, boolean startedFirst, boolean cloned, Optional<Bookmark> bookmark) {
    static final Saved NONE = new Saved(NodeOwnership.NONE, false, false, Optional.empty());

    Saved with(NodeOwnership next, boolean first) {
      return new Saved(next, first, cloned, bookmark);
    }
  }

  /** Stands for an {@link OwnerBookmark}. */
  record Bookmark(OwnerRecord record, boolean shared) {}

  SimOwnership(Simulation sim, Machine machine, SimScheduler scheduler) {
    this.sim = sim;
    this.machine = machine;
    this.scheduler = scheduler;
    this.listedAt = sim.world().now() + sim.store().listingTime();
    this.protocol = new OwnerProtocol(scheduler::nanos, () -> scheduler.wallClock().toEpochMilli());
  }

  OwnerParts parts() {
    sim.store()
        .identity(
            machine.node(),
            machine.diskContent().owner().cloned() ? Identity.CLONE : Identity.PENDING);
    long ready = sim.world().now() + sim.store().bundleDelay();
    return new OwnerParts(
        () -> sim.world().now() < ready ? Optional.empty() : Optional.of(this),
        this,
        "",
        "m" + machine.node(),
        machine.boot(),
        sim.store()::loadedClasses);
  }

  @Override
  public Ownership turn(Participant participant) throws E2dException {
    if (sim.variant().has(Variant.Flaw.HIDES_RESTORES)) {
      sim.store().identity(machine.node(), Identity.SETTLED);
      return Ownership.VACANT;
    }
    Participant me = completed(participant);
    Ownership ownership =
        sim.world().now() < listedAt && me.intent() != Participant.Intent.ORDER
            ? protocol.answer(this, me).orElse(Ownership.LISTING)
            : protocol.turn(this, me, Partner.NONE);
    if (me.intent() != Participant.Intent.PROBE) {
      remember(me, ownership);
    }
    return ownership;
  }

  /** Adds what the backup bundle knows. */
  private Participant completed(Participant me) {
    boolean restored =
        me.role() == Participant.Role.SERVING
            && machine
                .host()
                .disk()
                .data()
                .filter(d -> d.restored() && !sim.store().hasBackupOf(machine.node(), d))
                .isPresent();
    String instead = ClusterInstance.of(machine.diskContent().restoredInstead(), 0, "").cluster();
    Participant.Past past = me.past().withRestore(restored, restored, instead);
    long left =
        machine.diskContent().owner().cloned()
            ? history().map(OwnerRecord.History::timeline).orElse(1L)
            : 0;
    Participant.Place place =
        sim.variant().has(Variant.Flaw.TRUSTS_CLUSTER_IDS) ? Participant.Place.UNKNOWN : me.place();
    return new Participant(me.instance().leaving(left), me.role(), me.intent(), place, past);
  }

  private void remember(Participant me, Ownership ownership) {
    Saved before = machine.diskContent().owner();
    boolean owns = ownership.verdict() == Ownership.Verdict.OWNER;
    Identity identity = sim.store().identity(machine.node());
    if (ownership.finding() != Ownership.Finding.UNLISTED) {
      identity = HistoryRule.identity(identity, ownership, me.role() == Participant.Role.SERVING);
    }
    sim.store().identity(machine.node(), identity);
    boolean cloned = identity == Identity.CLONE;
    Optional<Bookmark> bookmark =
        read.filter(r -> ownership.finding() == Ownership.Finding.NONE && OwnerBookmark.fits(r, me))
            .map(r -> new Bookmark(r, OwnerBookmark.isShared(r, me)))
            .or(before::bookmark)
            .filter(any -> owns);
    machine
        .diskContent()
        .owner(new Saved(before.content(), before.startedFirst(), cloned, bookmark));
  }

  @Override
  public Optional<OwnerRecord> read() throws E2dException {
    requireAnswer();
    read = sim.store().owner(machine.node());
    return read;
  }

  @Override
  public Optional<OwnerRecord.History> history() {
    return sim.store().history(machine.node());
  }

  @Override
  public void write(OwnerRecord next) throws E2dException {
    Optional<OwnerRecord> expected = read;
    scheduler.block();
    requireAnswer();
    if (!sim.store().owner(machine.node()).equals(expected)) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED, "sim.owner", "store", "the record has changed");
    }
    sim.world()
        .note(
            "n%d writes that %s owns the store by %s, %s",
            machine.node() + 1, next.owner().describe(), next.reason(), next.exchange());
    sim.store().owner(machine.node(), next);
  }

  private void requireAnswer() throws E2dException {
    if (!sim.store().answers(machine.node())) {
      throw new E2dException(
          ErrorCode.UNREACHABLE, "sim.owner", "store", "the store does not answer");
    }
  }

  @Override
  public NodeOwnership load() {
    return machine.diskContent().owner().content();
  }

  @Override
  public boolean isStartedFirst() {
    return machine.diskContent().owner().startedFirst();
  }

  @Override
  public void save(NodeOwnership content, boolean startedFirst) {
    if (!machine.diskContent().isFull()) {
      machine.diskContent().owner(machine.diskContent().owner().with(content, startedFirst));
    }
  }
}
