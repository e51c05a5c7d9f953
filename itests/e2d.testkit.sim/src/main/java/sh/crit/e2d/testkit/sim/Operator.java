package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.MemberData;
import sh.crit.e2d.testkit.sim.etcd.SimEtcdClient;

/**
 * Gives operations at bad moments. It relies on the nodes to refuse what they can recognise as
 * harmful. It only considers what people alone can know, for example that a machine will not come
 * back.
 */
final class Operator {
  private static final long SECOND = 1_000_000_000L;
  private static final List<Operation.Kind> RACING =
      List.of(
          Operation.Kind.REMOVE,
          Operation.Kind.REMOVE,
          Operation.Kind.LEAVE,
          Operation.Kind.LEAVE,
          Operation.Kind.MOVE_LEADER,
          Operation.Kind.PAUSE,
          Operation.Kind.RESUME);

  private final Simulation sim;
  private final World world;
  private boolean restores;
  private boolean gaveUp;

  Operator(Simulation sim) {
    this.sim = sim;
    this.world = sim.world();
  }

  void act(FaultKind fault, Machine machine, SeededRandom random) {
    switch (fault) {
      case REMOVAL_WITH_ETCDCTL -> removeWithEtcdctl(machine);
      case COMMAND_REMOVE -> remove(machine, random);
      case COMMAND_PAUSE -> pause(machine, random);
      case COMMAND_LEAVE -> leave(machine, random);
      case COMMAND_MOVE_LEADER ->
          operation(machine, Operation.Kind.MOVE_LEADER, "", () -> true, random);
      case COMMAND_RACE -> race(machine, random);
      case COMMAND_RECOVER -> recover(machine, random);
      case COMMAND_BOOTSTRAP ->
          operation(machine, Operation.Kind.BOOTSTRAP, "", this::allowEmpty, random);
      case COMMAND_RESIZE -> resize(random);
      case COMMAND_RESTORE -> restore(machine, random);
      case MEMBERS_GIVEN_UP -> giveUpAllBut(machine, random);
      default -> throw new IllegalArgumentException(fault + " is no order");
    }
  }

  /** Waits for a while if there is a plan, and confirms it if it is still sensible. */
  private void operation(
      Machine at, Operation.Kind kind, String subject, BooleanSupplier wise, SeededRandom random) {
    long thinking = random.between(SECOND / 10, random.chance(0.7) ? 2 * SECOND : 20 * SECOND);
    operation(at, kind, subject, wise, thinking, random.chance(0.5));
  }

  private void operation(
      Machine at,
      Operation.Kind kind,
      String subject,
      BooleanSupplier wise,
      long thinking,
      boolean inAHurry) {
    boolean hurried = kind.backedUp() && inAHurry;
    at.operation(
        new Operation(kind, subject, "", hurried),
        plan -> {
          if (!plan.done()) {
            Operation confirmed = new Operation(kind, subject, plan.planId(), hurried);
            world.after(thinking, () -> confirm(at, confirmed, wise));
          }
        });
  }

  private void confirm(Machine at, Operation operation, BooleanSupplier wise) {
    if (wise.getAsBoolean()) {
      at.operation(operation, done -> {});
    }
  }

  /** Bypasses the appliance; the node must come back as a new member. */
  private void removeWithEtcdctl(Machine machine) {
    Optional<MemberData> removable = sim.invariants().removable(machine.host());
    if (removable.isEmpty()) {
      return;
    }
    long id = removable.get().memberId();
    sim.invariants().consent().remove(id);
    List<String> endpoints = sim.machines().stream().map(m -> m.host().clientUrl()).toList();
    try {
      new SimEtcdClient(sim.etcds(), machine.node()).remove(endpoints, id, Duration.ofSeconds(1));
    } catch (E2dException e) {
      world.note("the operator cannot remove n%d: %s", machine.node() + 1, e.getMessage());
    }
  }

  private void remove(Machine at, SeededRandom random) {
    Machine other = sim.machines().get(random.below(sim.machines().size()));
    String peerUrl = other.host().peerUrl();
    operation(
        at, Operation.Kind.REMOVE, peerUrl, () -> sim.invariants().allowRemovalAt(peerUrl), random);
  }

  private void leave(Machine machine, SeededRandom random) {
    operation(
        machine,
        Operation.Kind.LEAVE,
        "",
        () -> sim.invariants().consent().leave(machine.node()),
        random);
    resumeLater(machine, random);
  }

  private void pause(Machine machine, SeededRandom random) {
    operation(machine, Operation.Kind.PAUSE, "", () -> true, random);
    resumeLater(machine, random);
  }

  private void resumeLater(Machine machine, SeededRandom random) {
    if (random.chance(0.7)) {
      world.after(
          random.between(SECOND, 60 * SECOND),
          () ->
              operation(machine, Operation.Kind.RESUME, "", () -> isLeftInDoubt(machine), random));
    }
  }

  /** Two people give operations at two nodes at nearly the same time, both with older plans. */
  private void race(Machine one, SeededRandom random) {
    List<Machine> all = sim.machines();
    Machine other = all.get((one.node() + 1 + random.below(all.size())) % all.size());
    long thinking = random.between(SECOND / 10, 5 * SECOND);
    for (Machine at : List.of(one, other)) {
      Machine subject = all.get(random.below(all.size()));
      Operation.Kind kind = RACING.get(random.below(RACING.size()));
      boolean late = random.chance(0.2);
      long apart = random.between(0, late ? 20 * SECOND : SECOND / 5);
      operation(
          at,
          kind,
          kind == Operation.Kind.REMOVE ? subject.host().peerUrl() : "",
          () -> allow(kind, at, subject),
          thinking + apart,
          random.chance(0.5));
      if (kind == Operation.Kind.LEAVE || kind == Operation.Kind.PAUSE) {
        resumeLater(at, random);
      }
    }
  }

  private boolean allow(Operation.Kind kind, Machine at, Machine subject) {
    return switch (kind) {
      case REMOVE -> sim.invariants().allowRemovalAt(subject.host().peerUrl());
      case LEAVE -> sim.invariants().consent().leave(at.node());
      case RESUME -> isLeftInDoubt(at);
      default -> true;
    };
  }

  /** Only if the majority is lost for good, and with the freshest remaining data. */
  private void recover(Machine machine, SeededRandom random) {
    String name = machine.snapshot().map(s -> s.seen().self().name()).orElse("");
    operation(
        machine,
        Operation.Kind.RECOVER,
        name,
        () -> sim.invariants().isBestOfTheLost(machine.host()),
        random);
  }

  /** The others are off when the operation is given, and come back together long after it. */
  private void giveUpAllBut(Machine machine, SeededRandom random) {
    if (gaveUp || !machine.hasWorkedFor(10 * SECOND)) {
      return;
    }
    gaveUp = true;
    String name = machine.snapshot().map(s -> s.seen().self().name()).orElse("");
    List<Machine> others = sim.machines().stream().filter(m -> m != machine).toList();
    others.forEach(Machine::powerOff);
    List<EtcdHost> hosts = others.stream().map(Machine::host).toList();
    BooleanSupplier known = () -> sim.invariants().consent().giveUp(hosts);
    world.after(
        20 * SECOND, () -> operation(machine, Operation.Kind.RECOVER, name, known, SECOND, true));
    long back = random.between(60 * SECOND, 90 * SECOND);
    others.forEach(
        other -> world.after(back + random.between(0, SECOND / 5), other::startAppliance));
  }

  /** Whether a restore was ever ordered; it may begin much later. */
  boolean restores() {
    return restores;
  }

  /**
   * Not after a change of addresses: before a cluster is bootstrapped again, nodes wait up to an
   * hour for one that they have heard at an address that nobody has now.
   */
  private void restore(Machine machine, SeededRandom random) {
    if (sim.machines().stream().anyMatch(Machine::hasMoved)) {
      return;
    }
    restores = true;
    operation(
        machine,
        Operation.Kind.RESTORE,
        "backup",
        () -> sim.invariants().consent().inPlaceRestore(machine.host()),
        random);
  }

  /** Only if nothing is left; from then on an empty cluster is wanted. */
  private boolean allowEmpty() {
    return sim.machines().stream().allMatch(m -> m.host().disk().data().isEmpty())
        && sim.invariants().consent().startEmpty();
  }

  /** Changes the size from 1 to 3 to 5, and back from 5 to 3, node after node. */
  private void resize(SeededRandom random) {
    if (!sim.plan().grows()) {
      return;
    }
    sim.want(
        switch (sim.wantedSize()) {
          case 1, Plan.LARGEST -> 3;
          default -> Plan.LARGEST;
        });
    for (Machine machine : sim.machines()) {
      world.after(random.between(0, 10 * SECOND), () -> machine.resize(sim.wantedSize()));
    }
  }

  /** Completes what was begun, and usually also ends pauses that keep nodes away. */
  void end() {
    sim.machines().forEach(m -> m.resize(sim.wantedSize()));
    if (sim.plan().operatorStays()) {
      sim.machines().forEach(this::resumeUntilDone);
    }
  }

  /** The appliance that had the operation has crashed, so its result is unknown. */
  private boolean isLeftInDoubt(Machine machine) {
    return machine
        .diskContent()
        .inPlaceRestore()
        .filter(r -> !r.decided())
        .filter(r ->
            sim.machines().stream()
                .noneMatch(m ->
                    m.diskContent().inPlaceRestore().filter(r::isSame).isPresent()
                        && m.host().peerUrl().equals(r.initiator())))
        .isPresent();
  }

  private void resumeUntilDone(Machine machine) {
    if (machine.diskContent().stance() != Stance.ACTIVE || isLeftInDoubt(machine)) {
      operation(machine, Operation.Kind.RESUME, "", () -> isLeftInDoubt(machine), SECOND, false);
    }
    // That operation says to run it on each node.
    if (!machine.diskContent().startsEmpty()
        && sim.machines().stream().anyMatch(m -> m.diskContent().startsEmpty())) {
      operation(machine, Operation.Kind.BOOTSTRAP, "", this::allowEmpty, SECOND, false);
    }
    // An earlier operation may still be in progress.
    world.after(5 * SECOND, () -> resumeUntilDone(machine));
  }
}
