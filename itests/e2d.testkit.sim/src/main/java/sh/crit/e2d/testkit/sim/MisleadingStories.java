package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.internal.operation.Operation;

/** A cluster looks lost to some nodes, and is not. */
record MisleadingStories(GroupSimulation run, GroupPlan plan, MachineGroup group) {
  private static final List<MachineGroup.Answers> USELESS =
      List.of(
          MachineGroup.Answers.WITH_NOBODY,
          MachineGroup.Answers.NOT_AT_ALL,
          MachineGroup.Answers.LATE);

  MisleadingStories(GroupSimulation run) {
    this(run, run.plan(), run.group());
  }

  /**
   * Two voters are terminated while the third lags. Their volumes are back a minute later, and only
   * one node expects that.
   */
  void returnVolumes() {
    run.expectEveryWrite();
    if (run.toss()) {
      run.addSpares(2);
    }
    List<GroupMachine> voters = run.voters();
    List<GroupMachine> lost = voters.subList(1, 3);
    run.makeOneWaitForVolumes(lost);
    run.cutOff(voters.subList(0, 1));
    run.pass(run.between(5, 20));
    lost.forEach(GroupMachine::keepVolume);
    lost.forEach(GroupMachine::kill);
    run.sim().network().heal();
    run.pass(60);
    for (GroupMachine old : lost) {
      // Once there is a quorum again, a member whose machine is gone may give way.
      run.sim()
          .invariants()
          .consent()
          .remove(old.machine().host().disk().data().orElseThrow().memberId());
      group.launchWithVolumeOf(old);
    }
    run.awaitWhole(2 * plan.healthSeconds() + 120);
  }

  /**
   * A voter is cut off while the cluster moves on to three other machines, which may then be
   * stopped. It learns that the members that it knows are gone, and meets two empty nodes.
   */
  void leaveBehind() {
    run.expectEveryWrite();
    List<GroupMachine> previous = run.voters();
    GroupMachine behind = previous.get(0);
    run.cutOff(List.of(behind));
    run.pass(plan.healthSeconds());
    List<GroupMachine> later = new ArrayList<>();
    for (GroupMachine old : previous) {
      if (old != behind) {
        old.terminate();
      }
      GroupMachine next = group.launch();
      later.add(next);
      run.await(150, "the replacement", () -> run.votes(next));
      run.pass(6);
    }
    run.awaitGone(previous.subList(1, 3));
    List<GroupMachine> stopped = run.between(0, 3) > 0 ? later : List.of();
    stopped.forEach(GroupMachine::stop);
    run.cutOff(List.of(behind, group.launch(), group.launch()));
    run.pass(plan.healthSeconds() + 60);
    stopped.forEach(GroupMachine::start);
    // It knows none of the present members, so e2d would leave the choice between them to people.
    behind.kill();
    run.sim().network().heal();
    run.awaitWhole(120);
  }

  /**
   * The platform lists nobody, fails or lags, while one voter and the spares may be cut off from
   * the others.
   */
  void untag() {
    run.addSpares(2);
    run.expectService();
    List<GroupMachine> voters = run.voters();
    group.answer(USELESS.get(Math.floorMod(plan.seed(), USELESS.size())));
    switch (run.between(0, 2)) {
      case 0 -> run.cutOff(voters.subList(plan.size() == 1 ? 0 : 1, plan.size()));
      case 1 -> voters.get(0).machine().crashAppliance();
      default -> {
        if (plan.has(GroupPlan.Support.STATES)) {
          group.launch();
        }
      }
    }
    run.pass(plan.healthSeconds() + 45);
    run.expect(
        voters.stream().skip(voters.get(0).machine().applianceRuns() ? 1 : 0).allMatch(run::votes),
        "a member that answers has lost its seat");
    voters.get(0).machine().startAppliance();
    run.sim().network().heal();
    group.answer(MachineGroup.Answers.WELL);
    run.awaitWhole(120);
  }

  /** All machines are stopped, and empty ones come. The old ones then start, or are given up. */
  void stopAll() {
    List<GroupMachine> stopped = group.staying();
    if (run.toss()) {
      // Only the store's record leads to these machines, so it needs time to name all of them.
      run.pass(30);
      stopped.forEach(group::detach);
    }
    stopped.forEach(GroupMachine::stop);
    run.pass(run.between(0, 30));
    run.fillTo(plan.size());
    List<GroupMachine> empty = group.staying();
    boolean restored =
        run.within(
            plan.healthSeconds() + 90,
            () -> empty.stream().anyMatch(m -> m.machine().host().disk().data().isPresent()));
    run.sim().invariants().require(1, !restored, "a cluster has begun beside stopped machines");
    switch (run.between(0, 2)) {
      case 0 -> {
        run.expectEveryWrite();
        stopped.forEach(GroupMachine::start);
      }
      case 1 -> stopped.forEach(GroupMachine::kill);
      default -> forget(stopped, empty.get(empty.size() - 1));
    }
    run.awaitWhole(150);
  }

  private void forget(List<GroupMachine> stopped, GroupMachine asked) {
    // The invariants must not count data that the operator gives up.
    stopped.forEach(m -> m.machine().wipe(true));
    String ids = stopped.stream().map(GroupMachine::id).collect(Collectors.joining(" "));
    GroupOperator.operation(asked.machine(), Operation.Kind.FORGET, run.toss() ? ids : "");
  }
}
