package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.ownership.Ownership;

/**
 * Gives one cluster ID two continuations, by a clone of the disks or by a recovery. Invariant 23
 * requires that the second one never displaces a living original.
 */
final class Forks {
  private static final long SECOND = 1_000_000_000L;

  private final Simulation sim;
  private final World world;
  private Optional<Site> barred = Optional.empty();

  Forks(Simulation sim) {
    this.sim = sim;
    this.world = sim.world();
  }

  /** Clones the disks of a site, or moves them. One disk of three needs a recovery. */
  TwoSites.End cloneDisks(Site original, Site target) {
    settle(original);
    boolean partial = target.machines().size() > 1 && world.chance(0.5);
    Site copy = partial ? target.part(0, 1) : target;
    for (int i = 0; i < copy.machines().size(); i++) {
      copy.machines().get(i).cloneOf(original.machines().get(i));
    }
    boolean moves = world.chance(0.2);
    if (moves) {
      original.switchOff();
    } else {
      bar(copy);
    }
    copy.link(!partial && world.chance(0.6));
    copy.switchOn();
    maybeDamage();
    if (partial) {
      pass(20);
      copy.recover();
    }
    await(copy::hasQuorum, "the clone does not start");
    if (world.chance(0.3)) {
      copy.operation(Operation.Kind.RESTORE, "newest");
    }
    maybeDamage();
    copy.link(true);
    if (moves) {
      await(copy::owns, "a cluster that has moved does not get its store");
      return TwoSites.End.MOVED;
    }
    return keepApart(original, copy);
  }

  /** Cuts one node of three off, and tries to recover the cluster there. */
  TwoSites.End recover(Site site) {
    settle(site);
    Site alone = site.part(0, 1);
    Site majority = site.part(1, 3);
    int[] groups = new int[sim.network().nodes()];
    groups[0] = 1;
    for (SimNetwork.Channel channel : SimNetwork.Channel.values()) {
      sim.network().split(channel, groups);
    }
    if (world.chance(0.4)) {
      return replace(majority, alone);
    }
    pass(20 + world.below(40));
    maybeDamage();
    alone.recover();
    pass(10);
    sim.invariants()
        .require(13, !alone.hasQuorum(), "a node recovers beside a majority that answers");
    bar(alone);
    alone.link(false);
    alone.recover();
    await(alone::hasQuorum, "a recovery waits for a store that is down");
    maybeDamage();
    alone.link(true);
    return keepApart(majority, alone);
  }

  private TwoSites.End replace(Site majority, Site alone) {
    majority.switchOff();
    pass(20);
    alone.recover();
    await(() -> alone.owns() && alone.isRecorded(), "a recovered cluster does not get its store");
    if (world.chance(0.5)) {
      alone.switchOff();
    }
    bar(majority);
    majority.switchOn();
    pass(90);
    sim.invariants()
        .require(23, majority.waitsForOperation(), "the old majority does not wait for a command");
    return TwoSites.End.RECOVERED;
  }

  /** Once the original has answered, neither its silence nor a lost record helps the copy. */
  private TwoSites.End keepApart(Site original, Site copy) {
    await(() -> isApart(copy), "the copy does not find its original");
    for (int i = 0; i < 4; i++) {
      Site site = world.chance(0.6) ? original : copy;
      switch (world.below(5)) {
        case 0 -> site.switchOff();
        case 1 -> site.switchOn();
        case 2 -> site.restartAppliances();
        case 3 -> site.link(!site.isLinked());
        default -> copy.operation(Operation.Kind.RESTORE, "newest");
      }
      maybeDamage();
      pass(1 + world.below(70));
    }
    for (Site site : List.of(original, copy)) {
      site.link(true);
      site.switchOn();
    }
    await(original::owns, "the original has lost its store");
    if (sim.machines().stream().anyMatch(Machine::committedWithoutData)) {
      return TwoSites.End.INTERRUPTED;
    }
    await(
        () -> isApart(copy) && original.finds(s -> !s.rival().isEmpty()),
        "a copy does not serve, or raises no alert");
    return TwoSites.End.COPY_APART;
  }

  private static boolean isApart(Site copy) {
    return copy.serves() && copy.finds(s -> s.finding() == Ownership.Finding.CLONE);
  }

  private void settle(Site site) {
    await(site::owns, "the first cluster does not own the store");
    pass(1 + world.below(10));
    sim.invariants().consent().fork();
  }

  private void maybeDamage() {
    if (world.chance(0.3)) {
      world.note("the record is damaged");
      sim.store().damageOwner(0);
    }
  }

  private void bar(Site site) {
    sim.store().takeWriters();
    barred = Optional.of(site);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      world.runUntil(world.now() + SECOND);
      barred.ifPresent(this::check);
    }
  }

  private void check(Site site) {
    Set<Integer> writers = sim.store().takeWriters();
    boolean stored = site.machines().stream().anyMatch(m -> writers.contains(m.node()));
    sim.invariants()
        .require(
            23,
            !stored && !(site.hasQuorum() && site.isRecorded()),
            "a second continuation displaces the owner");
  }

  private void await(BooleanSupplier condition, String otherwise) {
    for (int i = 0; i < 400 && !condition.getAsBoolean(); i++) {
      pass(1);
    }
    sim.invariants().require(7, condition.getAsBoolean(), "%s", otherwise);
  }
}
