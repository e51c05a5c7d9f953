package sh.crit.e2d.testkit.sim;

import java.util.Comparator;
import java.util.Optional;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/** Gives the operations that waiting nodes name, and no others. */
record GroupOperator(Simulation sim) {
  private static final long SECOND = 1_000_000_000L;

  /** Gives at most one operation. */
  void followAdvice() {
    for (Machine machine : sim.machines()) {
      String advice =
          machine
              .snapshot()
              .map(s -> s.decision().reason() + s.decision().waitingFor() + s.decision().refused())
              .orElse("");
      if (follow(machine, advice)) {
        return;
      }
    }
  }

  private boolean follow(Machine machine, String advice) {
    boolean noData = sim.machines().stream().allMatch(m -> m.host().disk().data().isEmpty());
    if (advice.contains("e2d recover") && freshestVoter().equals(Optional.of(machine))) {
      recover(machine);
    } else if (advice.contains("e2d forget") && freshestVoter().isEmpty()) {
      operation(machine, Operation.Kind.FORGET, "");
    } else if (advice.contains("e2d bootstrap --new") && noData) {
      sim.invariants().consent().startEmpty();
      operation(machine, Operation.Kind.BOOTSTRAP, "");
    } else {
      return false;
    }
    return true;
  }

  private Optional<Machine> freshestVoter() {
    return sim.machines().stream()
        .filter(m ->
            m.host().disk().data().filter(d -> d.membership().isVoter(d.memberId())).isPresent())
        .max(
            Comparator.comparing(
                m -> m.host().disk().data().orElseThrow(),
                Comparator.comparingLong(MemberData::lastTerm)
                    .thenComparingInt(MemberData::length)));
  }

  /** The operation demands that the other survivors are stopped first. */
  private void recover(Machine best) {
    sim.invariants().consent().passOverBackups();
    for (Machine other : sim.machines()) {
      if (other != best && other.host().disk().data().isPresent()) {
        other.powerOff();
        sim.world().after(30 * SECOND, other::startAppliance);
      }
    }
    String name = best.snapshot().orElseThrow().seen().self().name();
    sim.world().after(15 * SECOND, () -> operation(best, Operation.Kind.RECOVER, name));
  }

  /** Gives an operation, and confirms its plan at once. */
  static void operation(Machine machine, Operation.Kind kind, String subject) {
    machine.operation(
        new Operation(kind, subject, "", kind.backedUp()),
        plan -> {
          if (!plan.done()) {
            machine.operation(
                new Operation(kind, subject, plan.planId(), kind.backedUp()), done -> {});
          }
        });
  }
}
