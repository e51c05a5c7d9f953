package sh.crit.e2d.itests.chaos.fault;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.ChaosStore;
import sh.crit.e2d.itests.chaos.cluster.EtcdOwner;
import sh.crit.e2d.itests.chaos.cluster.StatusAnswer;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Repeater;
import sh.crit.e2d.itests.harness.Waits;

/** One round, as the scripts of its faults see it: the victims, the time, and the verdicts. */
public final class Scene {
  private static final int MIN_SECONDS = 2;
  private static final int MAX_SECONDS = 11;
  private static final Duration BETWEEN_QUESTIONS = Duration.ofSeconds(1);

  private final Stage stage;
  private final Excuses excuses;
  private final Random random;
  private final Deque<Fault> waiting;
  private final boolean alone;
  private final List<ChaosNode> victims = new ArrayList<>();
  private final Set<ChaosNode> silenced = new HashSet<>();
  private final Deque<Runnable> repairs = new ArrayDeque<>();
  private List<ChaosNode> members;
  private long clock = System.nanoTime();

  /** Waits until the cluster is whole. */
  public Scene(Stage stage, List<Fault> faults, Excuses excuses, long seed) {
    this.stage = stage;
    this.excuses = excuses;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.waiting = new ArrayDeque<>(faults);
    this.alone = faults.size() == 1;
    this.members = stage.cluster().awaitMembers();
  }

  /** Plays the next fault, and repairs what it has done. */
  public void play() {
    int earlier = repairs.size();
    try {
      waiting.remove().script().accept(this);
    } finally {
      while (repairs.size() > earlier) {
        repairs.pop().run();
      }
    }
  }

  Stage stage() {
    return stage;
  }

  ChaosCluster cluster() {
    return stage.cluster();
  }

  Excuses excuses() {
    return excuses;
  }

  Random random() {
    return random;
  }

  /** Whether the round has no other fault. */
  boolean isAlone() {
    return alone;
  }

  List<ChaosNode> members() {
    return members;
  }

  /** Returns the members that no fault has chosen. */
  List<ChaosNode> others() {
    return members.stream().filter(member -> !victims.contains(member)).toList();
  }

  /**
   * Chooses a victim, which is the leader every other time. With companions, it is mostly the
   * recorder.
   */
  ChaosNode victim() {
    if (stage.hasCompanions() && victims.isEmpty() && random.nextInt(4) > 0) {
      return recorder();
    }
    boolean leaderIsFree = others().contains(currentLeader());
    return (random.nextBoolean() && leaderIsFree) || members.size() == 1 ? leader() : follower();
  }

  /** Chooses the leader as a victim. */
  ChaosNode leader() {
    return choose(currentLeader(), "leads");
  }

  /** Chooses the node that makes the backups as a victim. */
  ChaosNode recorder() {
    return stage.hasCompanions()
        ? choose(new CompanionVerdict(stage).awaitRecorder(), "records")
        : leader();
  }

  /** Chooses one of the backup stores. */
  ChaosStore store() {
    List<ChaosStore> stores = cluster().stores();
    if (stores.size() == 1) {
      return stores.get(0);
    }
    ChaosStore store = stores.get(random.nextInt(stores.size()));
    say(store.label() + " is chosen");
    return store;
  }

  /** Chooses a follower as a victim. */
  ChaosNode follower() {
    List<ChaosNode> followers = new ArrayList<>(others());
    followers.remove(currentLeader());
    return choose(followers.get(random.nextInt(followers.size())), "follows");
  }

  /** An earlier victim stands in if no other member leads. */
  ChaosNode currentLeader() {
    if (victims.isEmpty()) {
      Waits.until("a leader", () -> ChaosCluster.leader(members).isPresent());
    }
    return ChaosCluster.leader(others())
        .orElseGet(() -> victims.isEmpty() ? members.get(0) : victims.get(0));
  }

  private ChaosNode choose(ChaosNode victim, String role) {
    victims.add(victim);
    say(victim.name() + " is a victim, and " + role);
    if (!alone) {
      silence(victim);
    }
    return victim;
  }

  /** Records that a member may not vote. Without a majority, the outage is explained. */
  void silence(ChaosNode member) {
    silenced.add(member);
    if (2 * silenced.size() >= members.size()) {
      excuses.explainOutage();
    }
  }

  /** Records that a member is alive, but worse off than the others. */
  void sicken(ChaosNode member) {
    if (stage.hasCompanions()) {
      // Nobody relieves a plain etcd.
      excuses.explainOutage();
    }
    excuses.justify(member.name(), Excuses.UNHEALTHY_LEADER);
    if (stage.setUp().has(Factor.SPARES)) {
      excuses.justify(member.name(), Excuses.USELESS_MEMBER);
    }
  }

  /** Registers a repair for the end of the fault. The last one runs first. */
  void atEnd(Runnable repair) {
    repairs.push(repair);
  }

  /** Repeats an action until the end of the fault. */
  void repeat(Duration pause, Runnable action) {
    atEnd(new Repeater(pause, action)::close);
  }

  /**
   * Lets a brief fault last: for the second fault if there is one, or for a few seconds. With
   * companions, it lasts until they have shown that they go on.
   */
  void last() {
    if (waiting.isEmpty()) {
      int seconds = random.nextInt(MIN_SECONDS, MAX_SECONDS + 1);
      Waits.pass(Duration.ofSeconds(seconds));
    }
    begun();
    if (stage.hasCompanions()) {
      requireRecording();
    }
  }

  /**
   * Demands that writes are stored, if a machine without a fault takes them and has a companion.
   */
  private void requireRecording() {
    List<ChaosNode> asked =
        cluster().appliances().stream().filter(node -> !excuses.isMute(node.name())).toList();
    others().stream()
        .filter(node -> node.hasAppliance() && node.isOn())
        .findFirst()
        .ifPresent(healthy -> new CompanionVerdict(stage).duringFault(healthy, asked));
  }

  EtcdOwner owner() {
    return stage.owner().orElseThrow();
  }

  /** Plays the second fault, if there is one, and then starts the clock of the verdicts. */
  void begun() {
    if (!waiting.isEmpty()) {
      Waits.pass(Duration.ofSeconds(random.nextInt(MIN_SECONDS + 1)));
      long start = System.nanoTime();
      play();
      if (!victims.isEmpty()) {
        // The second fault may have kept a node from helping the first victim.
        excuses.allowOutage(Waits.since(start));
      }
    }
    clock = System.nanoTime();
  }

  /** Runs a step of a scenario, after which the cluster has to become whole. */
  void step(String what, Runnable action) {
    long start = System.nanoTime();
    action.run();
    members = cluster().awaitMembers();
    say(what + ": whole after " + Waits.seconds(Waits.since(start)));
  }

  /**
   * Demands that something comes true so many seconds after {@link #begun}, or twice as many if
   * there are two faults.
   *
   * @return whether it did
   */
  boolean within(int seconds, String what, BooleanSupplier condition) {
    Duration bound = stage.bound(alone ? seconds : 2 * seconds);
    boolean met = Waits.within(bound.minus(Waits.since(clock)), condition);
    if (met) {
      say(what + " after " + Waits.seconds(Waits.since(clock)));
    } else {
      violate("not within " + bound.toSeconds() + " s: " + what);
    }
    return met;
  }

  /**
   * Demands that another node names a victim's health problem, unless a spare has replaced the
   * victim. Companions only have to go on recording.
   *
   * @param cause matches the start of "CAUSE: SUMMARY"
   */
  void named(ChaosNode victim, String cause) {
    if (stage.hasCompanions()) {
      Waits.pass(Duration.ofSeconds(MAX_SECONDS));
      requireRecording();
      return;
    }
    Pattern expected = Pattern.compile("^" + victim.name() + "/" + cause);
    ChaosNode asked = others().isEmpty() ? victim : others().get(0);
    within(
        90,
        asked.name() + " says " + expected + ", or the member is replaced",
        () -> says(asked, expected) || cluster().isRemoved(victim));
  }

  /**
   * Whether the status has such a health problem. Then it must not blame a member without a fault.
   */
  boolean says(ChaosNode asked, Pattern expected) {
    StatusAnswer answer = StatusAnswer.of(asked, stage.bound(10));
    Optional<String> found =
        answer.healthProblems().stream().filter(expected.asPredicate()).findAny();
    if (found.isEmpty()) {
      Waits.pass(BETWEEN_QUESTIONS);
      return false;
    }
    say(found.get());
    for (String healthProblem : answer.significant()) {
      if (alone
          && others().stream().anyMatch(other -> healthProblem.startsWith(other.name() + "/"))) {
        violate(asked.name() + " blames a member without a fault: " + healthProblem);
      }
    }
    return true;
  }

  /** Adds a line to the report. */
  void say(String line) {
    stage.report().accept(line);
  }

  void violate(String what) {
    stage.clients().history().violate(what);
  }
}
