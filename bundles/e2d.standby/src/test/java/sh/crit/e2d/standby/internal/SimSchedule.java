package sh.crit.e2d.standby.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.standby.internal.follow.FollowedBackups;
import sh.crit.e2d.standby.internal.state.ClusterRole;

/** One schedule of faults and operations, and the invariants. */
final class SimSchedule {

  private static final Pattern NAMED = Pattern.compile("after its revision (\\d+)");
  private static final Pattern LIST = Pattern.compile("(\\S+\\.jsonl) lists");

  private static final List<Duration> SKEWS =
      List.of(Duration.ZERO, Duration.ofSeconds(15), Duration.ofMinutes(20), Duration.ofDays(9));

  /** A primary that was well for so long has been heard, or has answered. */
  private static final Duration WELL = Duration.ofSeconds(18);

  private final SimRegions world;
  private final Random random;
  private final Map<String, Integer> played;

  /** By the cluster that was ordered to take over: up to which revision no write may be lost. */
  private final Map<SimEtcd, Long> promised = new HashMap<>();

  private final Map<SimEtcd, Integer> compared = new HashMap<>();
  private final Set<SimEtcd> clusters = new LinkedHashSet<>();

  /** Clusters that have stopped for a successor that acknowledges writes. */
  private final Set<SimEtcd> replaced = new HashSet<>();

  /** Clusters that an operator has chosen although they were fenced. */
  private final Set<SimEtcd> chosen = new HashSet<>();

  /** Those of them whose plan left it to the operator to keep the other cluster off. */
  private final Set<SimEtcd> unguarded = new HashSet<>();

  private boolean quiet;
  private boolean lost;

  /**
   * Creates it.
   *
   * @param played counts what has happened
   */
  SimSchedule(long seed, Path dir, Map<String, Integer> played, SimMutant mutant) {
    this.world = new SimRegions(seed, dir);
    world.mutant = mutant;
    this.random = world.random;
    this.played = played;
  }

  void play() throws E2dException {
    SimRegion first = new SimRegion(world, "a", "");
    boolean skewed = random.nextBoolean();
    setClocks(first, skewed);
    first.found();
    world.pass(2000);
    for (String name : random.nextInt(3) == 0 ? List.of("b", "c") : List.of("b")) {
      SimRegion standby = new SimRegion(world, name, first.url());
      setClocks(standby, skewed);
      SimMachine node = standby.any();
      standby.restore(FollowedBackups.newest(node.parts(), first.url()).id(), node);
    }
    world.regions.forEach(region -> region.acknowledges = this::acknowledged);
    begin(first, world.regions.get(1));
    world.every(this::fault);
    world.every(this::operation);
    world.every(this::operation);
    world.pass(random.nextInt(30_000, 120_000));
    quiet = true;
    world.regions.forEach(this::heal);
    world.pass(150_000);
    checkTheEnd();
  }

  /** Some schedules begin with a failover before the first heartbeat, or from a lost primary. */
  private void begin(SimRegion primary, SimRegion standby) {
    boolean early = random.nextInt(3) == 0;
    world.pass(early ? random.nextInt(1000, 4000) : 15_000);
    boolean gone = random.nextInt(6) == 0;
    if (gone && random.nextBoolean()) {
      primary.machines.forEach(machine -> machine.power(false));
    } else if (gone) {
      primary.store.cutFrom.add(primary);
    }
    if (early || gone) {
      operation(standby, () -> takeOver(standby, standby.any(), false));
      count(early ? "early" : "primary lost at first");
    }
  }

  /** A region's clocks may be wrong together, and each one on its own. */
  private void setClocks(SimRegion region, boolean skewed) {
    if (skewed) {
      Duration common = skew();
      region.machines.forEach(m -> m.skew = random.nextInt(4) == 0 ? skew() : common);
      world.log(region.name + " has clocks " + region.machines.stream().map(m -> m.skew).toList());
      count("skewed");
    }
  }

  private Duration skew() {
    return SKEWS.get(random.nextInt(SKEWS.size())).multipliedBy(random.nextBoolean() ? 1 : -1);
  }

  private SimRegion any() {
    return world.regions.get(random.nextInt(world.regions.size()));
  }

  private void count(String what) {
    played.merge(what, 1, Integer::sum);
  }

  private Duration fault() {
    if (!quiet) {
      SimRegion region = any();
      world.log(region.name + ": " + fault(region));
      world.regions.forEach(SimRegion::noteTrouble);
    }
    return Duration.ofMillis(random.nextInt(12_000));
  }

  private String fault(SimRegion region) {
    switch (random.nextInt(14)) {
      case 0 -> region.any().power(false);
      case 1 -> region.machines.forEach(machine -> machine.power(false));
      case 2 -> region.leader = random.nextInt(3);
      case 3 -> region.store.slow = true;
      case 4 -> region.store.stale = true;
      case 5 -> region.store.cutFrom.add(any());
      case 6 -> {
        for (SimRegion other : world.regions) {
          if (!other.equals(region)) {
            region.store.cutFrom.add(other);
            other.store.cutFrom.add(region);
          }
        }
      }
      case 7 -> {
        // With the record goes all that keeps a second standby from taking over too.
        if (world.regions.size() == 2 && !lost) {
          lost = true;
          region.store.lose();
          return "store lost";
        }
      }
      case 8 -> {
        if (region.etcd.role().filter(ClusterRole::isStandby).isPresent()) {
          region.fill();
          return "database filled";
        }
      }
      default -> heal(region);
    }
    return "on %s, slow %s, stale %s, cut from %s"
        .formatted(
            region.machines.stream().map(SimMachine::isOn).toList(),
            region.store.slow,
            region.store.stale,
            region.store.cutFrom.stream().map(other -> other.name).sorted().toList());
  }

  private void heal(SimRegion region) {
    region.machines.forEach(machine -> machine.power(true));
    region.etcd.ballast = 0;
    region.store.slow = false;
    region.store.stale = false;
    region.store.cutFrom.clear();
  }

  private Duration operation() {
    SimRegion region = any();
    SimMachine node = region.any();
    if (!quiet && node.runs()) {
      boolean isStandby = node.standby().isStandby();
      if (isStandby ? random.nextInt(6) > 0 : random.nextInt(6) == 0) {
        operation(region, () -> takeOver(region, node, random.nextInt(3) == 0));
      } else if (isStandby || !region.takesWrites()) {
        operation(region, () -> follow(region, node.standby()));
      }
    }
    return Duration.ofMillis(random.nextInt(20_000));
  }

  private interface Operation {
    void give() throws E2dException;
  }

  private void operation(SimRegion region, Operation operation) {
    try {
      operation.give();
    } catch (E2dException e) {
      world.log(region.name + ": " + e.getMessage());
      count(e.getMessage().contains("database is full") ? "refused as full" : "refused or failed");
    }
  }

  private void takeOver(SimRegion region, SimMachine node, boolean force) throws E2dException {
    SimEtcd etcd = region.etcd;
    Optional<ClusterRole> standby = etcd.role().filter(ClusterRole::isStandby);
    boolean full = standby.isPresent() && etcd.full;
    long begun = world.millis();
    PreparedOperation plan = node.planFailover(force);
    // The answer of etcd is older than the plan, if that took any time.
    world.require(!full || world.millis() > begun, "a full standby plans to take writes");
    String loss = plan.effects().get(0);
    Matcher named = NAMED.matcher(loss);
    world.log(region.name + " is ordered to take over: " + plan.effects());
    if (loss.startsWith("no write is lost")) {
      promised.putIfAbsent(etcd, Long.MAX_VALUE);
    } else if (named.find()) {
      world.require(
          force || !isWell(standby.orElseThrow()), "a primary that answers counts as lost");
      count(force ? "forced" : "unanswered");
      promised.merge(etcd, Long.parseLong(named.group(1)), Math::min);
    } else {
      chosen.add(etcd);
      if (loss.contains("keep that cluster stopped")) {
        unguarded.add(etcd);
      }
    }
    world.log(region.name + ": " + plan.action().run());
    count(
        loss.startsWith("no write")
            ? "planned"
            : chosen.contains(etcd) ? "taken back" : "unplanned");
  }

  private boolean isWell(ClusterRole of) {
    SimRegion primary = world.at(of.source());
    return primary.etcd.id == of.history().clusterId() && primary.wasWellFor(WELL);
  }

  /** What only the cluster had must be in the list. */
  private void follow(SimRegion region, Standby node) throws E2dException {
    SimEtcd before = region.etcd;
    PreparedOperation plan = node.follow("");
    world.log(region.name + " is ordered to follow: " + plan.effects());
    Matcher file = LIST.matcher(String.join("\n", plan.action().run()));
    String list =
        file.find() ? assertDoesNotThrow(() -> Files.readString(Path.of(file.group(1)))) : "";
    count(list.isEmpty() ? "way back" : "way back with a list");
    if (plan.effects().get(0).contains("changed")) {
      for (String key : before.acknowledged.keySet()) {
        boolean elsewhere =
            clusters.stream()
                    .anyMatch(other -> !other.equals(before) && other.keys.containsKey(key))
                || world.regions.stream().anyMatch(other -> other.etcd.keys.containsKey(key));
        world.require(
            elsewhere || list.contains('"' + key + '"'), key + " is gone, and in no list");
      }
    }
  }

  private void acknowledged(SimRegion region) {
    SimEtcd etcd = region.etcd;
    Optional<ClusterRole> role = etcd.role();
    clusters.add(etcd);
    boolean isFirst = etcd.revision < 1_000_000;
    world.require(
        isFirst || role.filter(ClusterRole::isPrimary).isPresent() || chosen.contains(etcd),
        "a standby has taken a write");
    world.require(
        !replaced.contains(etcd) || chosen.contains(etcd),
        region.name + " takes writes after it has seen its successor");
    Optional<SimEtcd> previous =
        role.map(ClusterRole::history)
            .flatMap(h -> clusters.stream().filter(other -> other.id == h.clusterId()).findAny());
    if (previous.isPresent() && !chosen.contains(previous.get())) {
      long upTo = promised.get(etcd);
      requireKept(previous.get(), etcd, upTo);
      world.require(etcd.revision > previous.get().revision, "revisions go back");
      if (previous.get().fences.contains(role.get().takeover().id())) {
        replaced.add(previous.get());
      }
    }
  }

  private void requireKept(SimEtcd previous, SimEtcd successor, long upTo) {
    // Keys are never deleted, so only new writes of the previous cluster need another look.
    Integer writes = previous.acknowledged.size();
    if (!writes.equals(compared.put(successor, writes))) {
      previous.acknowledged.forEach((key, revision) -> {
        if (revision <= upTo && !successor.keys.containsKey(key)) {
          world.require(false, key + " is lost, and no plan said so");
        }
      });
    }
  }

  /** One cluster takes writes and its standbys have them, or each says what it needs. */
  private void checkTheEnd() {
    List<SimRegion> writing = world.regions.stream().filter(SimRegion::takesWrites).toList();
    long guarded = writing.stream().filter(region -> !unguarded.contains(region.etcd)).count();
    world.require(guarded <= 1, "two clusters take writes");
    count(writing.isEmpty() ? "ends waiting for an operator" : "ends with a primary");
    for (SimRegion region : world.regions) {
      Optional<StandbyView> view = region.machines.get(region.leader).standby().view();
      boolean says = view.filter(part -> !part.problem().isEmpty()).isPresent();
      if (writing.contains(region)) {
        world.require(
            region.machines.stream().allMatch(region::takesWrites), "a node stays read-only");
      } else if (!says) {
        world.require(
            view.orElseThrow().role() == StandbyView.Role.STANDBY, region.name + " is silent");
        world.require(
            view.get().secondsBehind() < 10 || writing.isEmpty(), region.name + " is behind");
      }
    }
  }
}
