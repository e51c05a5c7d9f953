package sh.crit.e2d.brain.scenario;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.HealthHistory;
import sh.crit.e2d.brain.LocalNode;
import sh.crit.e2d.brain.MemberFailures;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Observation.Heartbeat;
import sh.crit.e2d.brain.Observation.StepReport;
import sh.crit.e2d.brain.QuorumLossState;
import sh.crit.e2d.brain.SuccessorSigns;
import sh.crit.e2d.brain.SuccessorSigns.Occupant;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.cluster.RecoveryRecord;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.RestoreTrace;

/**
 * The situation of one case, built line by line. Defaults: node n1 of size 3, no data, no etcd, no
 * promise, no peer heard, discovery names the nodes n1 to n&lt;size&gt;, no cluster answered, no
 * backup is configured.
 */
final class Facts {
  private static final long NOW = Duration.ofDays(1).toNanos();

  private final Machines machines = new Machines();
  private String zone = "";
  private boolean keepsVolume;
  private boolean sizeUndecided;
  private int size = 3;
  private boolean operatorRecovers;

  private String token = "t";
  private int node = 1;
  private String name = "n1";
  private Fact<DataDescriptor> data = known(DataDescriptor.absent(), Duration.ZERO);
  private EtcdProcessState process =
      new EtcdProcessState(false, 0, false, before(Duration.ofMinutes(1)), Optional.empty());
  private final List<Ballot> votes = new ArrayList<>();
  private Measurements.Progress progress = Measurements.Progress.NONE;
  private boolean committed;
  private Stance stance = Stance.ACTIVE;
  private boolean heldData;
  private long removedBy;
  private boolean ofAnotherMachine;
  private final List<RecoveryRecord> recoveries = new ArrayList<>();
  private Optional<Fact<List<HostPort>>> discovered = Optional.empty();
  private final List<PeerSighting> sightings = new ArrayList<>();
  private Fact<ClusterReading> cluster = unknown("no member answered", Duration.ZERO);
  private final List<Heartbeat> heartbeats = new ArrayList<>();
  private Fact<BackupState> backup = known(BackupState.NOT_CONFIGURED, Duration.ZERO);
  private final Map<HostPort, Occupant> occupants = new HashMap<>();
  private Fact<Ownership> restored = known(Ownership.VACANT, Duration.ZERO);
  private Set<Long> outranked = Set.of();
  private boolean startedFirst;
  private long lookingSince = Long.MIN_VALUE;
  private Optional<StepReport> lastStep = Optional.empty();
  private Optional<InPlaceRestoreRecord> inPlaceRestore = Optional.empty();
  private Memory memory =
      Memory.fresh(before(Duration.ofMinutes(1)))
          .withMemberFailures(
              MemberFailures.begun(before(Duration.ofSeconds(1)), before(Duration.ofMinutes(1))));

  static long before(Duration age) {
    return NOW - age.toNanos();
  }

  private static <T> Fact<T> known(T what, Duration age) {
    return new Fact.Known<>(what, "scenario", before(age));
  }

  private static <T> Fact<T> unknown(String why, Duration age) {
    return Fact.Unknown.failed(why, "scenario", before(age));
  }

  private ClusterSpec spec() {
    return ClusterSpec.of(size, token, Duration.ofMinutes(30), Duration.ofMinutes(5))
        .withOperatorRecovering(operatorRecovers)
        .withSizeUndecided(sizeUndecided)
        .withMachine(zone, keepsVolume)
        .withDataOfAnotherMachine(ofAnotherMachine);
  }

  Decision decide() {
    Fact<List<HostPort>> named =
        discovered.orElseGet(() ->
            known(IntStream.rangeClosed(1, size).mapToObj(Terms::gossip).toList(), Duration.ZERO));
    LocalNode self =
        new LocalNode(
            name, "i" + node, Terms.peerUrl(node), Terms.clientUrl(node), Terms.gossip(node));
    Observation seen =
        new Observation(
            self,
            new Observation.LocalEtcd(process, data, measurements(), 0),
            new NodeState(
                name,
                stance,
                new BootstrapRecord(votes, committed),
                heldData,
                removedBy,
                false,
                recoveries,
                inPlaceRestore,
                "",
                "",
                machines.saved()),
            new Observation.Peers(
                named,
                sightings,
                heartbeats,
                new SuccessorSigns(occupants, restored, lookingSince, outranked, startedFirst),
                machines.report()),
            cluster,
            backup,
            lastStep,
            Terms.WALL);
    return Brain.decide(spec(), seen, memory, NOW);
  }

  private Measurements measurements() {
    Measurements none = Measurements.NONE;
    return new Measurements(
        none.timers(),
        none.disk(),
        none.processor(),
        none.ram(),
        progress,
        none.crashes(),
        none.links(),
        none.comparison());
  }

  void add(Words words) {
    String verb = words.take("a fact");
    switch (verb) {
      case "size" -> {
        sizeUndecided = words.accept("unset");
        size = sizeUndecided ? 1 : words.number("a size");
      }
      case "token" -> token = words.take("a token");
      case "operator-recovers" -> operatorRecovers = true;

      case "data-of-another-machine" -> ofAnotherMachine = true;
      case "platform" -> machines.add(words);
      case "zone" -> zone = words.take("a zone");
      case "keeps-volumes" -> keepsVolume = true;
      case "held" ->
          memory =
              memory.withTurnover(
                  memory
                      .turnover()
                      .with(
                          words.oneOf(Turnover.Condition.class),
                          true,
                          before(Terms.duration(words))));
      case "self" -> self(words);
      case "data" -> data(words);
      case "etcd" -> etcd(words);
      case "promised" -> votes.add(Terms.ballot(words));
      case "committed" -> committed = true;
      case "paused" -> stance = Stance.PAUSED;
      case "left" -> stance = Stance.LEFT;
      case "held-data" -> heldData = true;
      case "removed-by" -> removedBy = Terms.cluster(words);
      case "recovered" -> recoveries.add(Terms.recovered(words));
      case "rewind" -> inPlaceRestore = Optional.of(Terms.inPlaceRestore(words));
      case "discovery" -> discovery(words);
      case "signs" -> signs(words);
      case "heard" -> sightings.add(Peers.reachable(words, size, token));
      case "cluster" -> cluster(words);
      case "answered" -> answered(words);
      case "backup" -> backup(words);
      case "did" -> did(words);
      case "memory" -> memory(words);
      default -> throw words.unknown(verb);
    }
    words.end();
  }

  private void self(Words words) {
    node = Terms.node(words);
    name = words.accept("named") ? words.take("a name") : "n" + node;
  }

  private void data(Words words) {
    data =
        words.accept("not-seen")
            ? unknown(words.take("why"), Duration.ZERO)
            : known(
                Terms.data(words, node, name),
                words.accept("seen") ? Terms.ago(words) : Duration.ZERO);
  }

  private void etcd(Words words) {
    String state = words.take("runs or ended");
    switch (state) {
      case "runs" -> {
        Duration since = words.accept("for") ? Terms.duration(words) : Duration.ofMinutes(1);
        process =
            new EtcdProcessState(
                true, 4711, words.accept("adopted"), before(since), Optional.empty());
      }
      case "awaits-peers" ->
          progress = new Measurements.Progress(4711, 60_000, 60_000, false, true, -1, -1, 0);
      case "loads" ->
          progress = new Measurements.Progress(4711, 60_000, 0, false, false, -1, -1, 0);
      case "hangs" ->
          progress = new Measurements.Progress(4711, 60_000, 60_000, true, true, -1, -1, 0);
      case "answers" -> progress = new Measurements.Progress(4711, 0, 0, true, true, 0, 0, 0);
      case "ended" -> {
        EtcdExit.Reason reason = words.oneOf(EtcdExit.Reason.class);
        String detail = words.accept("saying") ? words.take("what it said") : "";
        Duration age = words.more() ? Terms.ago(words) : Duration.ofMinutes(1);
        process =
            new EtcdProcessState(
                false, 0, false, before(age), Optional.of(new EtcdExit(reason, 1, detail)));
      }
      default -> throw words.unknown(state);
    }
  }

  private void signs(Words words) {
    String sign = words.take("a sign");
    switch (sign) {
      case "since" -> lookingSince = before(Terms.ago(words));
      case "restored" -> standing(Ownership.Verdict.FREE, words.oneOf(RestoreTrace.class));
      case "store" -> standing(words.oneOf(Ownership.Verdict.class), RestoreTrace.NONE);
      case "record" -> restored = known(Machines.recorded(words), Duration.ZERO);
      case "started-first" -> startedFirst = true;
      case "outranked" -> outranked = Set.of(Terms.cluster(words));
      case "finding" ->
          restored =
              known(
                  restored.value().orElseThrow().with(words.oneOf(Ownership.Finding.class)),
                  Duration.ZERO);
      case "store-pending" -> restored = new Fact.Unknown<>("being read", "scenario", NOW, true);
      case "store-failed" -> restored = unknown("timeout", Duration.ZERO);
      case "nothing-at" -> Terms.addresses(words).forEach(a -> occupants.put(a, Occupant.NOTHING));
      case "etcd-at" -> Terms.addresses(words).forEach(a -> occupants.put(a, Occupant.ETCD));
      default -> throw words.unknown(sign);
    }
  }

  private void standing(Ownership.Verdict verdict, RestoreTrace trace) {
    restored =
        known(
            new Ownership(
                verdict,
                "cluster c9",
                "c9",
                trace,
                Set.of(),
                Set.of(),
                true,
                Optional.empty(),
                Ownership.Finding.NONE),
            Duration.ZERO);
  }

  private void discovery(Words words) {
    discovered =
        Optional.of(
            words.accept("unknown")
                ? unknown(words.take("why"), Duration.ZERO)
                : known(
                    words.accept("nobody") ? List.of() : Terms.addresses(words), Duration.ZERO));
  }

  private void cluster(Words words) {
    if (words.accept("not-checked")) {
      cluster = new Fact.Unknown<>("not checked yet", "scenario", NOW, true);
      return;
    }
    if (words.accept("unknown")) {
      cluster = unknown(words.take("why"), words.more() ? Terms.ago(words) : Duration.ZERO);
      return;
    }
    long id = Terms.cluster(words);
    Duration age = words.accept("read") ? Terms.ago(words) : Duration.ofSeconds(1);
    words.expect("through");
    String endpoint = Terms.clientUrl(Terms.node(words));
    words.expect("members");
    List<Member> members = Terms.members(words);
    long leader = words.accept("leader") ? Terms.id(words) : 0;
    cluster = known(new ClusterReading(id, members, leader, 2, 50, endpoint), age);
  }

  private void answered(Words words) {
    heartbeats.add(new Heartbeat(Terms.id(words), before(Terms.ago(words))));
  }

  private void backup(Words words) {
    BackupState state = Terms.backup(words);
    if (state.kind() == BackupState.Kind.READING) {
      backup =
          new Fact.Unknown<>("it is still being read", "scenario", before(Duration.ZERO), true);
    } else {
      backup =
          state.isUnknown()
              ? unknown(words.take("why"), Duration.ZERO)
              : known(state, Duration.ZERO);
    }
  }

  private void did(Words words) {
    var step = Steps.parse(words, cluster.value());
    long at = before(Terms.ago(words));
    Optional<Member> added =
        words.accept("added")
            ? Optional.of(Terms.member(words, words.take("a member")))
            : Optional.empty();
    Optional<ErrorCode> failure =
        words.accept("failed") ? Optional.of(words.oneOf(ErrorCode.class)) : Optional.empty();
    String message = failure.isPresent() ? words.take("the failure's message") : "";
    lastStep = Optional.of(new StepReport(step, failure, message, added, at));
  }

  private void memory(Words words) {
    String what = words.take("a memory");
    memory =
        switch (what) {
          case "born" -> born(before(Terms.ago(words)), memory);
          case "joining" -> memory.withJoining(OptionalLong.of(Terms.id(words)));
          case "failures" ->
              memory.withFailures(words.number("failures"), memory.retries().notBeforeNanos());
          case "had-data" -> memory.withPast(true, memory.bootstrappedHere());
          case "absent" ->
              memory.withMemberFailures(absent(Terms.id(words), before(Terms.ago(words))));
          case "learning" ->
              memory.withMemberFailures(learning(Terms.id(words), before(Terms.ago(words))));
          case "lost" -> memory.withQuorumLoss(lost(words));
          case "slept" -> memory.withMemberFailures(slept(before(Terms.ago(words))));
          case "founded-here" -> memory.withPast(memory.hadData(), true);
          case "prepared" ->
              memory.withRestoreProgress(memory.restoreProgress().withPrepared(token(words)));
          case "proven" ->
              memory.withRestoreProgress(memory.restoreProgress().withProven(Terms.offer(words)));
          case "offered" ->
              memory.withRestoreProgress(
                  memory.restoreProgress().withOffered(OptionalLong.of(before(Terms.ago(words)))));
          case "untold" ->
              memory.withRestoreProgress(memory.restoreProgress().withUntold(untold(words)));
          case "rejected" ->
              memory.withRestoreProgress(
                  memory.restoreProgress().withRejected(words.take("a backup")));
          case "marked" ->
              memory.withRestoreProgress(memory.restoreProgress().withMarked(token(words)));
          default -> throw words.unknown(what);
        };
  }

  private long quorum() {
    return memory.memberFailures().quorumNanos();
  }

  private MemberFailures absent(long id, long since) {
    Map<Long, Long> all = new HashMap<>(memory.memberFailures().absentSince());
    all.put(id, since);
    return new MemberFailures(
        all, memory.memberFailures().learnerSince(), before(Duration.ofSeconds(1)), quorum());
  }

  private MemberFailures learning(long id, long since) {
    return new MemberFailures(
        memory.memberFailures().absentSince(),
        Map.of(id, since),
        before(Duration.ofSeconds(1)),
        quorum());
  }

  private static QuorumLossState lost(Words words) {
    OptionalLong since = OptionalLong.of(before(Terms.ago(words)));
    return new QuorumLossState(
        since,
        words.accept("recovery") ? Optional.of(Terms.recovery(words)) : Optional.empty(),
        false);
  }

  private Map<String, Long> untold(Words words) {
    List<Integer> nodes = Terms.nodes(words);
    long since = before(Terms.ago(words));
    Map<String, Long> all = new HashMap<>(memory.restoreProgress().untoldSince());
    nodes.forEach(n -> all.put("i" + n, since));
    return all;
  }

  private MemberFailures slept(long since) {
    return new MemberFailures(
        memory.memberFailures().absentSince(),
        memory.memberFailures().learnerSince(),
        since,
        quorum());
  }

  private static String token(Words words) {
    return Terms.ballot(words).token();
  }

  private static Memory born(long at, Memory m) {
    return new Memory(
        at,
        m.joining(),
        m.retries(),
        m.hadData(),
        m.bootstrappedHere(),
        new MemberFailures(
            m.memberFailures().absentSince(),
            m.memberFailures().learnerSince(),
            m.memberFailures().lookedNanos(),
            at),
        m.quorumLoss(),
        m.restoreProgress(),
        HealthHistory.NONE,
        m.turnover());
  }
}
