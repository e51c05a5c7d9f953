package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.testkit.sim.etcd.EtcdDisk;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/** What a platform does to its machines as routine. */
record RoutineStories(GroupSimulation run, GroupPlan plan, MachineGroup group) {
  /** The seconds between two replacements where no hook sets the pace. */
  private static final int PACE = 60;

  RoutineStories(GroupSimulation run) {
    this(run, run.plan(), run.group());
  }

  private boolean hasHooks() {
    return plan.has(GroupPlan.Support.HOOKS);
  }

  private void expectServiceUnlessAlone() {
    if (plan.size() == 1) {
      run.expectEveryWrite();
    } else {
      run.expectService();
    }
  }

  void terminateFirst() {
    expectServiceUnlessAlone();
    for (GroupMachine old : run.shuffled(group.staying())) {
      old.terminate();
      if (hasHooks() && run.toss()) {
        run.awaitGone(List.of(old));
      }
      awaitTurn(group.launch());
    }
    run.awaitWhole(90);
  }

  void launchFirst() {
    run.expectService();
    List<GroupMachine> previous = run.shuffled(group.staying());
    for (GroupMachine old : previous) {
      awaitTurn(group.launch());
      old.terminate();
    }
    run.awaitGone(previous);
    run.awaitWhole(90);
  }

  private void awaitTurn(GroupMachine next) {
    if (hasHooks()) {
      run.await(150, "the launch", () -> next.is(CloudMachine.State.RUNNING));
    } else {
      run.pass(PACE);
    }
  }

  /** The group picks two machines at once, and voters if it can. */
  void scaleIn() {
    run.expectService();
    run.addSpares(2);
    List<GroupMachine> picked =
        Stream.concat(run.voters().stream(), group.staying().stream()).distinct().limit(2).toList();
    picked.forEach(GroupMachine::terminate);
    run.awaitGone(picked);
    run.awaitWhole(60);
  }

  void scaleToZero() {
    run.expectEveryWrite();
    List<GroupMachine> all = run.shuffled(group.staying());
    int apart = run.toss() ? 0 : 5;
    for (GroupMachine machine : all) {
      machine.terminate();
      run.pass(run.between(0, apart));
    }
    if (run.toss()) {
      run.awaitGone(all);
    }
    run.pass(run.between(0, 30));
    run.fillTo(plan.size());
    run.awaitGone(all);
    run.awaitWhole(120);
  }

  /** Any number of voters is interrupted, and replaced at the warning or only afterwards. */
  void interrupt() {
    List<GroupMachine> picked = run.voters().subList(0, run.between(1, plan.size()));
    boolean early = run.toss();
    picked.forEach(GroupMachine::interrupt);
    if (early) {
      run.fillTo(plan.size());
    }
    if (group.staying().isEmpty()) {
      run.expectEveryWrite();
    } else {
      run.expectService();
    }
    run.awaitGone(picked);
    run.fillTo(plan.size());
    run.awaitWhole(120);
  }

  void reboot() {
    expectServiceUnlessAlone();
    run.addSpares(1);
    Machine machine = run.voters().get(0).machine();
    MemberData data = machine.host().disk().data().orElseThrow();
    machine.shutDown(machine::powerOff);
    run.pass(run.between(20, 150));
    machine.startAppliance();
    run.awaitWhole(60);
    run.expect(
        machine.host().disk().holds(data) && run.votes(group.at(machine.node())),
        "a reboot has cost a member its seat");
  }

  /** A machine is warmed up while a seat is free, is stopped, and later serves. */
  void warmPool() {
    run.expectService();
    run.voters().get(0).terminate();
    GroupMachine warm = group.launchInReserve();
    boolean joins = run.within(60, () -> warm.machine().host().disk().data().isPresent());
    run.sim().invariants().require(20, !joins, "a machine of the warm pool has taken a seat");
    warm.stop();
    run.pass(run.between(1, 20));
    warm.start();
    run.awaitWhole(90);
  }

  void keepVolumes() {
    expectServiceUnlessAlone();
    for (GroupMachine old : run.voters()) {
      old.terminate();
      run.awaitGone(List.of(old));
      long member = old.machine().host().disk().data().map(MemberData::memberId).orElse(0L);
      EtcdDisk disk = group.launchWithVolumeOf(old).machine().host().disk();
      // Unless other nodes know that the previous machine is gone, the volume may be a copy.
      boolean proven = plan.has(GroupPlan.Support.STATES) && plan.size() > 1;
      run.awaitWhole(PACE + (proven ? 0 : plan.healthSeconds()));
      run.expect(
          !proven || disk.data().filter(d -> d.memberId() == member).isPresent(),
          "a kept volume was not used");
      if (!proven) {
        return;
      }
    }
  }

  void leaveByOperation() {
    run.expectService();
    run.addSpares(1);
    GroupMachine voter = run.voters().get(0);
    run.sim().invariants().consent().leave(voter.machine().node());
    for (int i = 0; i < 20 && voter.machine().diskContent().stance() != Stance.LEFT; i++) {
      GroupOperator.operation(voter.machine(), Operation.Kind.LEAVE, "");
      run.pass(10);
    }
    run.await(60, "the hand-over", () -> voter.machine().host().disk().data().isEmpty());
    voter.kill();
    run.awaitWhole(60);
  }
}
