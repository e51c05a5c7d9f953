package sh.crit.e2d.testkit.sim;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.ownership.Ownership;

/**
 * Plays two sites with one store, which are switched on and off and lose their data at random
 * moments. Odd seeds also cut them off from the store, and damage the record of its owner. Two
 * seeds of seven play {@link Forks} instead, and one plays {@link PowerOutages}. Any schedule may
 * have wrong clocks and slow listings.
 */
public final class TwoSites {
  private static final long SECOND = 1_000_000_000L;
  private static final int EVENTS = 7;

  private final long seed;
  private final Simulation sim;
  private final List<Site> sites;
  private final List<SuccessionGuard> guards;
  private final Set<Site> withData = new HashSet<>();
  private boolean disturbed;

  /** How a schedule has ended. */
  public enum End {
    /** One site served, and the other waited until it was ordered to take its place. */
    ONE_CLUSTER,
    /** The store had failed, so both served, and both said so. */
    BOTH_ALERT,
    /** A replaced site started without its store, and stopped when the store was back. */
    STOPPED,
    /** A clone or a recovered node serves, and the original has kept the store. */
    COPY_APART,
    /** The disks were moved, and the cluster owns its store at the new site. */
    MOVED,
    /** A recovered node owns the store, and the old majority waits. */
    RECOVERED,
    /** The launchers have met one of the {@link PowerOutages}. */
    RESUMED,
    /** A site lost its power while it bootstrapped its cluster, and waits for its operator. */
    INTERRUPTED
  }

  public TwoSites(long seed, Variant variant) {
    this.seed = seed;
    Plan plan =
        RestoreElsewhere.planFor(
            Plan.of(seed, seed % 5 == 0 || recovers() || seed % 14 == 2 ? 3 : 1));
    sim = new Simulation(new FaultSchedule(plan, FaultKind.MIXED, List.of(), false, 0), variant);
    sites = List.of(new Site(sim, 0), new Site(sim, 1));
    guards = sites.stream().map(site -> new SuccessionGuard(sim, site, other(site))).toList();
    sim.invariants().consent().useTwoSites();
    sim.store().shareBetweenSites();
    for (SimNetwork.Channel channel : SimNetwork.Channel.values()) {
      sim.network().split(channel, sim.machines().stream().mapToInt(Machine::site).toArray());
    }
  }

  private boolean recovers() {
    return seed % 7 == 1;
  }

  private boolean resumes() {
    return seed % 7 == 2;
  }

  private void drawSetUp() {
    if (seed % 3 == 0) {
      sim.store().useDirectory();
    }
    if (sim.world().chance(0.5)) {
      sites.forEach(Site::setClocks);
    }
    if (sim.world().chance(0.2)) {
      sim.store().listingTime(sim.world().between(0, 50 * SECOND));
    }
    if (sim.plan().size() > 1 && !resumes()) {
      // The draw keeps the seeds in TwoSitesSimTest on their schedules.
      sim.world().chance(0.3);
    }
  }

  /** Runs the schedule, and throws a {@link Violation} with its last events. */
  public End run() {
    try {
      drawSetUp();
      sim.writeLater();
      sites.get(0).switchOn();
      await(sim.store()::holds, "the first cluster makes no backup");
      if (recovers()) {
        return new Forks(sim).recover(sites.get(0));
      }
      if (resumes()) {
        return new PowerOutages(sim, sites.get(0), sites.get(1)).play();
      }
      if (seed % 7 == 5) {
        return new Forks(sim).cloneDisks(sites.get(0), sites.get(1));
      }
      if (seed % 2 == 1 && sim.world().chance(0.4)) {
        bootBeforeUplink(sites.get(0));
      } else if (seed % 4 == 3) {
        restoreBeside(sites.get(0));
      }
      for (int i = 0; i < EVENTS; i++) {
        disturb(sites.get(sim.world().below(2)));
        pass(1 + sim.world().below(sim.world().chance(0.5) ? 15 : 80));
      }
      return finish();
    } catch (Violation e) {
      throw new Violation(
          e.invariant(),
          e.getMessage()
              + "\nThe last events of two sites with seed "
              + seed
              + ":\n"
              + sim.world().trace().last(80)
              + new FinalChecks(sim).states(),
          e);
    }
  }

  /**
   * A site is replaced, and returns on slow machines.
   *
   * @param bundleSeconds the time until the bundles have started
   * @param clientSeconds the time until the store's client is loaded
   */
  public void returnSlowly(int bundleSeconds, int clientSeconds) {
    sim.writeLater();
    sites.get(0).switchOn();
    await(sim.store()::holds, "the first cluster makes no backup");
    sites.get(0).switchOff();
    sites.get(1).switchOn();
    await(sites.get(1)::serves, "the lost site is not restored");
    sim.store().bundleDelay(bundleSeconds * SECOND);
    sim.store().loading(true);
    sites.get(0).link(false);
    sites.get(0).switchOn();
    pass(clientSeconds);
    sim.store().loading(false);
    sites.get(0).link(true);
    await(sites.get(0)::waitsForOperation, "the former site does not name its successor");
  }

  /** See {@link PowerOutages#loadDiscoverySlowly}. */
  public void loadDiscoverySlowly(boolean etcdFirst) {
    sim.writeLater();
    sites.get(0).switchOn();
    await(sim.store()::holds, "the first cluster makes no backup");
    new PowerOutages(sim, sites.get(0), sites.get(1)).loadDiscoverySlowly(etcdFirst);
  }

  /**
   * A site boots without its uplink, before or after its replacement, and sets its clocks when that
   * is back. Until then a shared directory is an empty mount point.
   */
  private void bootBeforeUplink(Site site) {
    disturbed = true;
    await(site::owns, "the first cluster does not own the store");
    site.switchOff();
    site.link(false);
    if (sim.store().isDirectory()) {
      site.machines().forEach(machine -> sim.store().unmount(machine.node()));
    }
    pass(30);
    List<Site> order =
        sim.world().chance(0.7) ? List.of(other(site), site) : List.of(site, other(site));
    for (Site next : order) {
      next.switchOn();
      await(next::serves, "a site does not start");
      pass(20);
    }
    site.setClocks();
    site.link(true);
    pass(30);
    awaitStops();
  }

  /** A site is cut off from the store before the other one has heard of it. */
  private void restoreBeside(Site site) {
    disturbed = true;
    site.link(false);
    other(site).switchOn();
    await(other(site)::serves, "a silent owner is not replaced");
  }

  private void awaitStops() {
    await(() -> guards.stream().noneMatch(SuccessionGuard::mustStop), "replaced data still serves");
  }

  private void disturb(Site site) {
    int event = sim.world().below(seed % 2 == 0 ? 6 : 10);
    disturbed |= event > 6;
    switch (event) {
      case 0, 1 -> site.switchOn();
      case 2 -> site.restartAppliances();
      case 3, 4 -> site.switchOff();
      case 5 -> site.loseData();
      case 6 -> site.link(true);
      case 7, 8 -> site.link(false);
      default -> {
        sim.world().note("the record is damaged");
        sim.store().damageOwner(0);
        guards.forEach(SuccessionGuard::excuse);
      }
    }
    if (sim.world().chance(0.5)) {
      other(site).switchOn();
    }
  }

  private Site other(Site site) {
    return sites.get(1 - sites.indexOf(site));
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      sim.world().runUntil(sim.world().now() + SECOND);
      sites.forEach(this::check);
      guards.forEach(SuccessionGuard::check);
    }
  }

  private void check(Site site) {
    Invariants invariants = sim.invariants();
    invariants.require(
        1,
        disturbed || !sites.stream().allMatch(Site::serves),
        "two clusters, although both reach the store");
    boolean restored = site.hasData() && withData.add(site);
    boolean ownerAnswers =
        other(site).hasAnsweredFor(60 * SECOND)
            && other(site).serves()
            && other(site).finds(s -> s.verdict() == Ownership.Verdict.OWNER);
    invariants.require(
        1,
        !(restored && ownerAnswers && site.hasAnsweredFor(60 * SECOND)),
        "a site has restored beside an owner that answers");

    withData.removeIf(each -> !each.hasData());
  }

  private void await(BooleanSupplier condition, String otherwise) {
    for (int i = 0; i < 400 && !condition.getAsBoolean(); i++) {
      pass(1);
    }
    sim.invariants().require(7, condition.getAsBoolean(), "%s", otherwise);
  }

  private End finish() {
    sites.forEach(site -> site.link(true));
    sites.forEach(Site::switchOn);
    pass(45);
    if (sim.machines().stream().anyMatch(Machine::committedWithoutData)) {
      return End.INTERRUPTED;
    }
    awaitStops();
    await(
        () ->
            doBothAlert()
                || (sites.stream().anyMatch(Site::waitsForOperation)
                    && sites.stream().allMatch(site -> site.serves() || site.waitsForOperation())),
        "a site neither serves with an alert nor names the owner");
    Optional<Site> waiting = sites.stream().filter(site -> !site.serves()).findFirst();
    if (waiting.isEmpty()) {
      return End.BOTH_ALERT;
    }
    await(
        () -> disturbed || sites.stream().anyMatch(Site::serves), "both sites wait for each other");
    Site next = waiting.get().serves() ? other(waiting.get()) : waiting.get();
    other(next).switchOff();
    guards.forEach(SuccessionGuard::excuse);
    // The command must also reach the nodes that cannot read it in the store.
    Site rest = next.part(1, sim.plan().size());
    rest.link(!next.hasAllData() || sim.world().chance(0.5));
    next.takeOver();
    await(next::serves, "the command does not count for the whole cluster");
    rest.link(true);
    await(
        () -> next.serves() && next.finds(s -> s.verdict() == Ownership.Verdict.OWNER),
        "the order does not end the wait");
    return guards.stream().anyMatch(SuccessionGuard::hasStopped) ? End.STOPPED : End.ONE_CLUSTER;
  }

  private boolean doBothAlert() {
    return sites.stream().allMatch(site -> site.serves() && site.finds(s -> !s.rival().isEmpty()));
  }
}
