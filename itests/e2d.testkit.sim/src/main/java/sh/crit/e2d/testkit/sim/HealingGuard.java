package sh.crit.e2d.testkit.sim;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.testkit.sim.HealthRecord.State;
import sh.crit.e2d.testkit.sim.etcd.MemberData;
import sh.crit.e2d.testkit.sim.etcd.RaftCommand;
import sh.crit.e2d.testkit.sim.etcd.RaftMembership;

/**
 * Checks each action on an unhealthy member against what was really the case: that it makes nothing
 * worse (invariant 15), and that values which the majority contradicts do not spread (invariant
 * 14).
 */
final class HealingGuard {
  private static final long SECOND = 1_000_000_000L;
  private static final long KEPT_AWAY = 45 * SECOND;

  private final Simulation sim;
  private final Map<Integer, HealthRecord> records = new HashMap<>();
  private final Map<Situation, Integer> cures = new EnumMap<>(Situation.class);

  /** The members that a quorum of voters has contradicted at some time. */
  private final Set<Long> contradicted = new HashSet<>();

  /** The versions of all members by their IDs, with the time at which they last held together. */
  private final Map<Map<Long, Long>, Long> versionsAt = new HashMap<>();

  /** The members whose removal was decided, with the reason. */
  private final Map<Long, Situation> replaced = new HashMap<>();

  /** The nodes whose last step was to take the leadership. */
  private final Set<Integer> taking = new HashSet<>();

  private final Map<Integer, Long> deposedAt = new HashMap<>();

  /** The node whose unhealthy member was removed last, until another voter is promoted. */
  private Optional<Machine> vacated = Optional.empty();

  HealingGuard(Simulation sim) {
    this.sim = sim;
  }

  /** Keeps the records up to date from now on. */
  void watch() {
    for (Machine machine : sim.machines()) {
      of(machine).update();
      machine
          .host()
          .disk()
          .data()
          .filter(this::isContradicted)
          .ifPresent(d -> contradicted.add(d.memberId()));
    }
    versionsAt.put(versions(), sim.world().now());
    sim.world().after(SECOND / 5, this::watch);
  }

  private HealthRecord of(Machine machine) {
    return records.computeIfAbsent(machine.node(), node -> new HealthRecord(sim, machine));
  }

  Map<Situation, Integer> cures() {
    return Map.copyOf(cures);
  }

  boolean isReplaced(long memberId) {
    return replaced.containsKey(memberId);
  }

  /** Whether a quorum of voters agrees on other values. */
  boolean isContradicted(MemberData data) {
    RaftMembership membership = sim.invariants().clusters().get(data.clusterId()).membership();
    return contradicts(membership, versions(), data.version());
  }

  private Map<Long, Long> versions() {
    Map<Long, Long> versions = new HashMap<>();
    sim.machines()
        .forEach(
            m -> m.host().disk().data().ifPresent(d -> versions.put(d.memberId(), d.version())));
    return versions;
  }

  /** A removal can make a majority of voters that were none when the values were compared. */
  private boolean wasJustContradicted(Step.Leave leave) {
    RaftMembership now = sim.invariants().clusters().get(leave.basis().clusterId()).membership();
    long id = leave.member().id();
    return versionsAt.entrySet().stream()
        .filter(at -> sim.world().now() - at.getValue() <= HealthRecord.DELAY)
        .map(Map.Entry::getKey)
        .anyMatch(then -> then.containsKey(id) && contradicts(now, then, then.get(id)));
  }

  private static boolean contradicts(
      RaftMembership membership, Map<Long, Long> versions, long own) {
    Map<Long, Integer> votes = new HashMap<>();
    versions.forEach((id, version) -> {
      if (version != own && membership.isVoter(id)) {
        votes.merge(version, 1, Integer::sum);
      }
    });
    return votes.values().stream().anyMatch(count -> count >= membership.quorum());
  }

  private Optional<Machine> holder(long memberId) {
    return sim.machines().stream()
        .filter(m -> m.host().disk().data().filter(d -> d.memberId() == memberId).isPresent())
        .findFirst();
  }

  /** Checks a step when it is decided; a suspended node may carry it out much later. */
  void decided(Machine by, ClusterSpec spec, Observation seen, Situation situation, Step step) {
    taking.remove(by.node());
    if (step instanceof Step.AddLearner add) {
      joining(by, seen, add.basis());
    }
    if (situation.compareTo(Situation.SICK_LEADER) < 0
        || situation.compareTo(Situation.DATA_DIFFERS) > 0) {
      return;
    }
    require(
        spec.heals() && seen.state().stance() != Stance.PAUSED,
        by,
        "heals against its operator's will");
    sim.machines().forEach(machine -> of(machine).update());
    treating(by, situation, step);
  }

  private void treating(Machine by, Situation situation, Step step) {
    if (step instanceof Step.TakeLeadership take) {
      taking.add(by.node());
      holder(take.from().id()).ifPresent(leader -> deposing(by, leader));
    } else if (step instanceof Step.GiveUpLeadership) {
      require(
          of(by).lately(State.FAILS) || of(by).lately(State.UNKNOWN),
          by,
          "gives up the leadership although it works");
    } else if (step instanceof Step.AbortEtcd) {
      require(
          of(by).lately(State.HANGS) || of(by).lately(State.UNKNOWN),
          by,
          "aborts an etcd that does not hang");
      require(
          sim.machines().size() == 1 || anyLately(State.DOES_NOT_HANG) || anyLately(State.UNKNOWN),
          by,
          "aborts its etcd although all hang alike");
    } else if (step instanceof Step.RemoveUseless useless) {
      require(anyLately(State.EMPTY), by, "removes a sick member although no spare waits");
      require(
          holder(useless.member().id()).stream().allMatch(m -> of(m).lately(State.FAILS)),
          by,
          "removes a member that is well or loads");
      removing(by, situation, useless.basis(), useless.member());
    } else if (step instanceof Step.Leave leave) {
      sim.invariants()
          .require(
              14,
              contradicted.contains(leave.member().id()) || wasJustContradicted(leave),
              "n%d gives up values that no majority contradicts",
              by.node() + 1);
      removing(by, situation, leave.basis(), leave.member());
    }
  }

  private boolean anyLately(State state) {
    return sim.machines().stream().anyMatch(m -> of(m).lately(state));
  }

  private void deposing(Machine by, Machine leader) {
    HealthRecord unhealthy = of(leader);
    require(
        unhealthy.lately(State.BROKEN_LINK)
            || unhealthy.lately(State.FAILS)
            || (unhealthy.lately(State.BAD_DISK) && of(by).lately(State.GOOD_DISK))
            || (unhealthy.lately(State.LACKS_PROCESSOR) && of(by).lately(State.HAS_PROCESSOR)),
        by,
        "deposes a leader that is no worse than itself");
  }

  private void removing(Machine by, Situation situation, ClusterReading basis, Member member) {
    replaced.put(member.id(), situation);
    if (member.learner()) {
      return;
    }
    long working =
        basis.members().stream()
            .filter(m -> !m.learner() && m.id() != member.id())
            .filter(m ->
                holder(m.id()).map(this::of).stream()
                    .allMatch(r -> r.lately(State.WORKS) || r.lately(State.UNKNOWN)))
            .count();
    require(
        working >= ClusterSpec.quorum(basis.voters() - 1), by, "heals at the cost of the quorum");
    // etcd adds no member while a voter is missing, so one that fails may have to go first.
    boolean blocksJoins = holder(member.id()).stream().allMatch(m -> of(m).lately(State.FAILS));
    boolean returns =
        vacated
            .filter(m -> !of(m).lately(State.UNKNOWN) && m.diskContent().stance() == Stance.ACTIVE)
            .isPresent();
    require(
        !returns || blocksJoins || basis.voters() >= by.smallestSize(),
        by,
        "removes a second member before the first is replaced");
  }

  /** A newcomer copies the leader's values, and would then vote for them in each comparison. */
  private void joining(Machine by, Observation seen, ClusterReading basis) {
    List<List<Long>> versions =
        seen.peers().sightings().stream()
            .filter(s ->
                s.lastSeenNanos() >= seen.cluster().atNanos()
                    && s.info().data().isOf(basis.clusterId(), basis.leaderId()))
            .flatMap(s -> s.info().vitals().stream())
            .limit(1)
            .flatMap(measurements -> measurements.comparison().versions().stream())
            .map(ids -> ids.stream().filter(id -> basis.member(id).isPresent()).toList())
            .filter(ids -> !ids.isEmpty())
            .toList();
    boolean disputed =
        versions.size() > 1
            && versions.stream()
                .anyMatch(ids ->
                    ids.contains(basis.leaderId())
                        && ids.size() < ClusterSpec.quorum(basis.voters()));
    if (disputed) {
      Optional<Long> leaders = version(basis.leaderId());
      long agreeing = basis.members().stream().filter(m -> version(m.id()).equals(leaders)).count();
      sim.invariants()
          .require(
              14,
              agreeing >= ClusterSpec.quorum(basis.voters()),
              "n%d copies a leader whose values are known to be disputed",
              by.node() + 1);
    }
  }

  private Optional<Long> version(long memberId) {
    return holder(memberId).flatMap(m -> m.host().disk().data()).map(MemberData::version);
  }

  void handedOver(int by, int from, int to) {
    if (by != to || !taking.remove(by)) {
      return;
    }
    Machine successor = sim.machines().get(to);
    long now = sim.world().now();
    require(
        now - deposedAt.getOrDefault(to, -KEPT_AWAY) >= KEPT_AWAY
            || of(successor).within(KEPT_AWAY + HealthRecord.DELAY, State.UNKNOWN),
        successor,
        "moves the leadership back and forth");
    deposedAt.put(from, now);
    cures.merge(Situation.SICK_LEADER, 1, Integer::sum);
  }

  void aborted() {
    cures.merge(Situation.HUNG_ETCD, 1, Integer::sum);
  }

  /** Records a committed change of the membership. */
  void changed(RaftCommand change) {
    if (change instanceof RaftCommand.Remove removed && isReplaced(removed.id())) {
      cures.merge(replaced.get(removed.id()), 1, Integer::sum);
      vacated = holder(removed.id());
    } else if (change instanceof RaftCommand.Promote) {
      vacated = Optional.empty();
    }
  }

  private void require(boolean holds, Machine by, String otherwise) {
    sim.invariants().require(15, holds, "n%d %s", by.node() + 1, otherwise);
  }
}
