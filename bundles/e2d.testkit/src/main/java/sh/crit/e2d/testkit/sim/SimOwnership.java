package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.StoreStanding;
import sh.crit.e2d.core.internal.engine.OwnerParts;
import sh.crit.e2d.core.internal.state.OwnerMemory;
import sh.crit.e2d.spi.owner.Claimant;
import sh.crit.e2d.spi.owner.OwnerProtocol;
import sh.crit.e2d.spi.owner.OwnerRecord;
import sh.crit.e2d.spi.owner.OwnerStamp;
import sh.crit.e2d.spi.owner.StoreOwnership;

/** The real protocol for the ownership of a store, on the models of the store and of a disk. */
final class SimOwnership implements StoreOwnership, OwnerMemory, OwnerProtocol.Ledger {
  private final Simulation sim;
  private final Machine machine;
  private final SimScheduler scheduler;
  private final OwnerProtocol protocol;
  private Optional<OwnerRecord> read = Optional.empty();

  /** The file on a machine's disk. */
  record Saved(OwnerMemory.Content content, long confirmedUntil) {
    static final Saved NONE = new Saved(OwnerMemory.Content.NONE, 0);
  }

  SimOwnership(Simulation sim, Machine machine, SimScheduler scheduler) {
    this.sim = sim;
    this.machine = machine;
    this.scheduler = scheduler;
    this.protocol = new OwnerProtocol(scheduler::nanos, () -> scheduler.wallClock().toEpochMilli());
  }

  OwnerParts parts() {
    long ready = sim.world().now() + sim.store().bundleDelay();
    return new OwnerParts(
        () -> sim.world().now() < ready ? Optional.empty() : Optional.of(this), this, "", "");
  }

  @Override
  public StoreStanding turn(Claimant claimant) throws E2dException {
    if (machine.runsEarlierRelease() || sim.variant().has(Variant.Flaw.HIDES_RESTORES)) {
      return StoreStanding.VACANT;
    }
    boolean restored =
        machine
            .host()
            .disk()
            .data()
            .filter(d -> d.restored() && !sim.store().hasBackupOf(machine.node(), d))
            .isPresent();
    return protocol.turn(
        this,
        claimant.with(
            new Claimant.Past(
                restored,
                restored,
                "",
                claimant.past().servedMillis(),
                claimant.past().startedMillis())));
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
  public OwnerMemory.Content load() {
    return machine.diskContent().owner().content();
  }

  @Override
  public Duration confirmedFor() {
    return Duration.ofNanos(
        Math.max(0, machine.diskContent().owner().confirmedUntil() - sim.world().now()));
  }

  @Override
  public void save(OwnerMemory.Content content, boolean confirmed) {
    if (!machine.diskContent().isFull()) {
      machine
          .diskContent()
          .owner(new Saved(content, confirmed ? sim.world().now() + OwnerStamp.LIFE.toNanos() : 0));
    }
  }
}
