package sh.crit.e2d.testkit.sim;

import java.util.List;

/** Machines end without a warning, and the group replaces them. */
record LossStories(GroupSimulation run, GroupPlan plan, MachineGroup group) {
  /** The most seconds until a machine has booted, and the platform tells what it knows. */
  private static final int LAUNCH = 25;

  LossStories(GroupSimulation run) {
    this(run, run.plan(), run.group());
  }

  private boolean hasProof() {
    return plan.has(GroupPlan.Support.STATES);
  }

  /** The zone is unreachable for a while before its machines are terminated. */
  void loseZone() {
    String zone = run.voters().get(0).zone();
    List<GroupMachine> lost = group.staying().stream().filter(m -> m.zone().equals(zone)).toList();
    if (hasProof()) {
      run.expectService();
    }
    group.avoid(zone);
    run.cutOff(lost);
    run.pass(run.between(0, 60));
    replace(lost, 60);
  }

  void killMinority() {
    run.expectService();
    int count = run.between(1, plan.size() / 2);
    run.addSpares(count);
    List<GroupMachine> lost = run.voters().subList(0, count);
    lost.forEach(GroupMachine::kill);
    run.awaitGone(lost);
    run.awaitWhole(30 * count + (hasProof() ? 0 : 30));
  }

  void killMajority() {
    int count = run.between(plan.size() / 2 + 1, plan.size() - 1);
    List<GroupMachine> lost = run.voters().subList(0, count);
    switch (run.between(0, 3)) {
      case 0 -> {
        run.makeOneWaitForVolumes(lost);
        replaceAfterTimeout(lost);
      }
      case 1 -> {
        int emptied = run.between(1, count);
        lost.subList(0, emptied).forEach(this::rebootEmpty);
        replaceAfterTimeout(lost.subList(emptied, count));
      }
      default -> replace(lost, recoverySeconds());
    }
  }

  private int recoverySeconds() {
    return hasProof() ? 30 : plan.healthSeconds() + 60;
  }

  private void rebootEmpty(GroupMachine machine) {
    run.sim().switchOff(machine.machine());
    machine.machine().wipe(true);
    run.sim().switchOn(machine.machine());
  }

  /** Requires that the recovery waits, because data may still come back. */
  private void replaceAfterTimeout(List<GroupMachine> lost) {
    lost.forEach(GroupMachine::kill);
    run.fillTo(plan.size());
    run.pass(10);
    boolean early = run.within(plan.healthSeconds() - 15, () -> run.sim().leader().isPresent());
    run.sim()
        .invariants()
        .require(2, !early || plan.turbulent(), "the recovery has not waited for the volumes");
    awaitWhole(90);
  }

  /** Spares that have heard the voters may stay. */
  void killAll() {
    boolean witnessed = run.toss();
    if (witnessed) {
      run.addSpares(1);
    }
    replace(witnessed ? run.voters() : group.staying(), 60);
  }

  /** Any machines are killed just after a member was added, promoted or removed. */
  void killDuringChange() {
    run.addSpares(1);
    List<GroupMachine> all = run.shuffled(group.staying());
    GroupMachine leaving = run.voters().get(0);
    long id = leaving.machine().host().disk().data().orElseThrow().clusterId();
    ClusterHistory cluster = run.sim().invariants().clusters().get(id);
    leaving.terminate();
    for (int changes = run.between(1, 4); changes > 0; changes--) {
      String before = cluster.membership().toString();
      run.within(45, () -> !cluster.membership().toString().equals(before));
    }
    replace(all.subList(0, run.between(1, all.size())), plan.healthSeconds() + 120);
  }

  void killAllButOneThatLags() {
    List<GroupMachine> voters = run.voters();
    run.cutOff(voters.subList(0, 1));
    run.pass(run.between(15, 40));
    replace(voters.subList(1, voters.size()), recoverySeconds());
  }

  private void replace(List<GroupMachine> lost, int seconds) {
    lost.forEach(GroupMachine::kill);
    run.sim().network().heal();
    run.pass(run.between(0, 30));
    run.fillTo(plan.size());
    awaitWhole(seconds);
  }

  private void awaitWhole(int seconds) {
    if (hasProof()) {
      run.awaitWhole(LAUNCH + seconds + 10 * plan.size());
    } else {
      run.awaitWholeWithHelp(LAUNCH + seconds);
    }
  }
}
