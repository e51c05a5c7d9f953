package sh.crit.e2d.ownership.check;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.history.DivergedSource;
import sh.crit.e2d.ownership.history.HistoryRelation;
import sh.crit.e2d.ownership.history.HistoryRule;
import sh.crit.e2d.ownership.history.HistoryRule.Head;
import sh.crit.e2d.ownership.history.HistoryRule.Identity;
import sh.crit.e2d.ownership.history.TimelineChoice;
import sh.crit.e2d.ownership.node.HomeMachine;
import sh.crit.e2d.ownership.node.MemberStates;
import sh.crit.e2d.ownership.node.NodeEvent;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Intent;
import sh.crit.e2d.ownership.record.OwnerBookmark;
import sh.crit.e2d.ownership.record.OwnerProtocol;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.ownership.start.EarlyStart;
import sh.crit.e2d.ownership.start.StartVerdict;

/**
 * A machine with etcd and e2d, which stands for a whole cluster. It does what the launcher, the
 * engine and the backup bundle do around the module, and leaves every decision to the module.
 */
final class Node {
  private static final Duration HEALTH_CHECK_TIMEOUT = Duration.ofMinutes(1);

  final World world;
  final String name;
  Store store;
  Truth truth = new Truth();
  boolean gone;
  boolean on;
  boolean linked = true;

  /** Whether e2d runs. */
  boolean runs;

  boolean serves;

  /** Whether this member is cut off from the majority, so that it never gets a quorum. */
  boolean minority;

  // The disk.
  Data data;
  Disk oldDisk;
  NodeOwnership known = NodeOwnership.NONE;
  Optional<OwnerRecord> bookmark = Optional.empty();
  Identity identity = Identity.PENDING;

  boolean backedUp;

  /** The machine on which the node last owned the first store, until it has marked that store. */
  Optional<HomeMachine> ownedFirst = Optional.empty();

  // The process.
  OwnerProtocol protocol;
  Optional<Ownership> answer = Optional.empty();
  StartVerdict verdict = StartVerdict.PROCEED;
  boolean probes;
  boolean chosen;

  /**
   * @param writes one letter per write
   * @param restoredFrom the clusters from whose backups this one was restored
   */
  record Data(
      long cluster,
      long term,
      List<String> members,
      String writes,
      List<ClusterInstance> restoredFrom) {}

  record Disk(
      Data data,
      NodeOwnership known,
      Optional<OwnerRecord> bookmark,
      Identity identity,
      Optional<HomeMachine> ownedFirst) {}

  /** A clock of the protocol. It is no lambda, so that a copy of a world has its own. */
  static final class Clock implements LongSupplier {
    private final World world;
    private final boolean wall;

    Clock(World world, boolean wall) {
      this.world = world;
      this.wall = wall;
    }

    @Override
    public long getAsLong() {
      return wall ? world.millis : world.nanos;
    }
  }

  Node(World world, String name) {
    this.world = world;
    this.name = name;
    this.store = world == null ? null : world.first;
  }

  void bootstrap(List<String> members) {
    data = new Data(1, 1, members, "a", List.of());
    minority = !name.equals("a");
    inspect();
    oldDisk = minority ? null : disk();
    boot(true);
  }

  private Disk disk() {
    return new Disk(data, known.saved(), bookmark, identity, ownedFirst);
  }

  private void bootWith(Disk disk) {
    powerOff();
    data = disk.data();
    known = disk.known();
    bookmark = disk.bookmark();
    identity = disk.identity();
    ownedFirst = disk.ownedFirst();
    minority = false;
    oldDisk = null;
    store = world.first;
    boot(true);
  }

  void undergo(Action action) {
    switch (action) {
      case POWER_OFF -> powerOff();
      case POWER_ON, BOOT_WITHOUT_STORE -> boot(action == Action.POWER_ON);
      case CUT_OFF_STORE, RECONNECT -> linked = action == Action.RECONNECT;
      case KILL_E2D -> runs = false;
      case REVERT_DISK -> {
        truth.reverted = true;
        bootWith(oldDisk);
      }
      case CLONE_PRODUCTION -> {
        truth = new Truth();
        truth.cloned = true;
        truth.servedBeside = world.production().truth.servedBeside;
        truth.replaced = world.production().truth.replaced;
        truth.replacedMillis = world.production().truth.replacedMillis;
        bootWith(world.production().disk());
      }
      case WIPE, TERMINATE -> lose(action == Action.TERMINATE);
      case CHANGE_STORE -> changeStore();
      case LOSE_RECORD -> store.loseRecord();
      case IGNORE_CONDITIONAL_WRITES -> store.conditional = false;
      case TAKEOVER, REPLACE_NEWER -> takeOver();
      case CHOOSE_BACKUP -> chosen = true;
      case RECOVER -> {
        probes = true;
        truth.askedMillis = world.millis;
      }
    }
  }

  private void lose(boolean machine) {
    // A command still counts while the record has its claim.
    boolean ordered =
        truth.ordered && store.record.filter(r -> r.owner().cluster().isEmpty()).isPresent();
    truth = new Truth();
    truth.ordered = ordered;
    bootWith(
        new Disk(null, NodeOwnership.NONE, Optional.empty(), Identity.PENDING, Optional.empty()));
    if (machine) {
      powerOff();
      gone = true;
    }
  }

  private void changeStore() {
    store = world.second;
    truth.ownedFirst &= !truth.replaced;
    truth.replaced = false;
    identity = Identity.PENDING;
    bookmark = Optional.empty();
    startProcess();
    inspect();
    write();
  }

  private void powerOff() {
    on = runs = serves = probes = chosen = false;
    linked = true;
    known = known.saved();
    identity = identity == Identity.CLONE ? identity : Identity.PENDING;
    protocol = null;
    answer = Optional.empty();
    verdict = StartVerdict.PROCEED;
    truth.unreachableFor = 0;
  }

  private void startProcess() {
    protocol = new OwnerProtocol(new Clock(world, false), new Clock(world, true));
    answer = Optional.empty();
  }

  private void boot(boolean withStore) {
    on = runs = true;
    linked = withStore;
    startProcess();
    boolean unchanged =
        linked
            && bookmark.isPresent()
            && (bookmark.equals(store.record) || world.mistake == Mistake.SKIPS_COMPARISON);
    EarlyStart.Evidence evidence =
        unchanged ? EarlyStart.Evidence.REMOTE_STORE : EarlyStart.Evidence.NONE;
    if (EarlyStart.decide(List.of(), Duration.ZERO, () -> evidence, () -> true).starts()) {
      serve();
      known = known.next(new NodeEvent.StartedEarly());
    }
    // The backup bundle deletes the bookmark when it starts.
    bookmark = Optional.empty();
  }

  private void takeOver() {
    // The command counts for the whole cluster.
    for (Node node : world.nodes) {
      if (node == this
          || (data != null
              && !truth.cloned
              && node.data != null
              && node.data.cluster() == data.cluster())) {
        node.truth.ordered = true;
        node.truth.replaced = false;
      }
    }
    HistoryRelation before = relation();
    Optional<Ownership> result = turn(participant().with(Intent.ORDER), store.record);
    if (serves) {
      identity = HistoryRule.identity(identity, result.orElseThrow(), true);
      answer = result;
      backUp(before, true);
    } else {
      known = known.next(new NodeEvent.Ordered());
    }
  }

  /** Runs one turn of the protocol, and one round of the engine. */
  void tick(Optional<OwnerRecord> read) {
    truth.unreachableFor = serves && !(runs && linked) ? 2 : Math.max(0, truth.unreachableFor - 1);
    if (!runs) {
      return;
    }
    inspect();
    Participant me = participant();
    boolean owned = answer.filter(Ownership::isOwner).isPresent();
    answer = turn(me, read);
    if (answer.isPresent()) {
      known = known.next(new NodeEvent.Answered(answer.get(), owned));
      identity = HistoryRule.identity(identity, answer.get(), serves);
      bookmark =
          read.filter(r -> read.equals(store.record) && OwnerBookmark.fits(r, me))
              .or(() -> bookmark)
              .filter(_ -> owns());
      Invariants.afterAnswer(this, read);
    }
    known = known.next(new NodeEvent.Gossiped(members(), answer));
    if (serves && answer.isPresent()) {
      known = known.next(new NodeEvent.Served(me.place().machine(), Set.of(), answer.get()));
    }
    act(known.overriding().or(() -> answer));
    if (serves && store == world.first && owns()) {
      ownedFirst = Optional.of(me.place().machine());
    } else if (linked
        && store == world.second
        && store.head.isPresent()
        && me.hasLeft(world.first.url)) {
      Store old = world.first;
      OwnerRecord record = OwnerRecord.inForce(old.record, old.history().orElseThrow());
      old.record = ownedFirst.flatMap(at -> record.leftBy(me, at, store.url)).or(() -> old.record);
      ownedFirst = Optional.empty();
    }
  }

  private void inspect() {
    known =
        known.next(
            new NodeEvent.Inspected(
                store.url, data == null ? 0 : data.cluster(), HomeMachine.of(name, name)));
  }

  private Optional<Ownership> turn(Participant me, Optional<OwnerRecord> read) {
    try {
      boolean mute = world.mistake == Mistake.NEVER_ANSWERS && owns();
      return linked ? Optional.of(protocol.turn(store.open(read, mute), me)) : Optional.empty();
    } catch (E2dException e) {
      throw new AssertionError("a turn fails although the store works", e);
    }
  }

  private void act(Optional<Ownership> ownership) {
    verdict = ownership.map(StartVerdict::of).orElse(StartVerdict.PROCEED);
    if (data == null) {
      restore();
    } else if (probes) {
      recover();
    } else if (!serves && !minority && verdict == StartVerdict.PROCEED) {
      start(ownership);
    } else if (serves && verdict == StartVerdict.STOP) {
      Invariants.beforeStop(this);
      serves = false;
    } else if (serves
        && linked
        && verdict != StartVerdict.AWAIT_OWNER
        && !store.has(data.writes())) {
      backUp(relation(), false);
    }
  }

  boolean awaitsChoice() {
    return !chosen
        && (store.hasLaterData() || store.record.filter(r -> !r.movedTo().isEmpty()).isPresent());
  }

  private void restore() {
    boolean claimed =
        verdict == StartVerdict.PROCEED
            || (verdict == StartVerdict.CLAIM && world.mistake == Mistake.RESTORES_WITHOUT_CLAIM);
    if (awaitsChoice()) {
      verdict = StartVerdict.PROCEED;
    } else if (linked && claimed) {
      Store.Backup backup = store.head.orElseThrow();
      Invariants.beforeRestore(this, backup);
      List<ClusterInstance> ancestors =
          Stream.concat(
                  Stream.of(backup.history().cluster()), backup.history().ancestors().stream())
              .map(ancestor -> ClusterInstance.of(HexId.parse(ancestor.cluster()), 0, ""))
              .toList();
      backedUp = false;
      data = new Data(++world.lastClusterId, 1, List.of(name), backup.writes(), ancestors);
      inspect();
      serve();
    }
  }

  private void recover() {
    Optional<Verdict> others =
        turn(participant().with(Intent.PROBE), store.record).map(Ownership::verdict);
    probes = others.equals(Optional.of(Verdict.ASKING));
    if (!probes && !others.equals(Optional.of(Verdict.TAKEN)) && verdict == StartVerdict.PROCEED) {
      minority = false;
      truth.recovered = true;
      data =
          new Data(
              data.cluster(),
              data.term() + RestoreTime.TERM_BUMP,
              List.of(name),
              data.writes(),
              List.of());
      start(answer);
    }
  }

  private void start(Optional<Ownership> ownership) {
    if (known.tracksStart() && world.mistake != Mistake.FORGETS_START) {
      known = known.next(new NodeEvent.Started(world.millis, ownership, false));
    }
    serve();
  }

  private void serve() {
    Invariants.beforeServing(this);
    serves = true;
    write();
  }

  private void write() {
    String letter = truth.reverted ? "r" : name;
    data =
        new Data(
            data.cluster(),
            data.term(),
            data.members(),
            data.writes() + letter,
            data.restoredFrom());
  }

  private void backUp(HistoryRelation before, boolean ordered) {
    HistoryRelation after = relation();
    TimelineChoice choice = TimelineChoice.of(head(), before, after, owns(), ordered);
    boolean begins = choice == TimelineChoice.BEGINS || choice == TimelineChoice.FORKS;
    List<ClusterInstance> ancestors =
        begins
            ? (ordered ? List.of() : data.restoredFrom())
            : store.history().orElseThrow().ancestors();
    OwnerRecord.History history =
        new OwnerRecord.History(
            ClusterInstance.of(data.cluster(), data.term(), ""),
            store.timeline() + (begins ? 1 : 0),
            ancestors);
    Store.Backup backup =
        new Store.Backup(
            history,
            data.writes(),
            new DivergedSource(name, name, after.is(HistoryRelation.Reason.ROLLED_BACK)),
            world.millis);
    Invariants.beforeBackup(this, choice);
    backedUp = true;
    if (choice == TimelineChoice.DIVERGED) {
      store.addDiverged(backup);
    } else {
      store.head = Optional.of(backup);
    }
  }

  private Head head() {
    return Head.of(store.history().map(OwnerRecord.History::cluster), instance());
  }

  private HistoryRelation relation() {
    boolean contradicts =
        head() == Head.SAME_ID
            && world.mistake != Mistake.OVERLOOKS_ROLLBACK
            && !minority
            && !data.writes().startsWith(store.head.orElseThrow().writes());
    return HistoryRule.decide(
        identity, head(), contradicts ? Set.of(HistoryRule.Evidence.CONTRADICTS_STORE) : Set.of());
  }

  /**
   * Whether the store recorded a successor before the current tick, so that this node can know it.
   */
  boolean wasReplaced() {
    return truth.replaced && truth.replacedMillis < world.millis;
  }

  /** Returns the addresses in this node's discovery. */
  Set<String> discovered() {
    return name.equals("b") ? Set.of() : Set.of("a", "m");
  }

  boolean owns() {
    return answer.filter(Ownership::isOwner).isPresent();
  }

  boolean isApart() {
    return answer.isPresent() && !(owns() && relation() instanceof HistoryRelation.Continues);
  }

  /** Whether the node has served and been able to answer for the last ticks. */
  boolean hasBeenReachable() {
    return serves && runs && linked && truth.unreachableFor == 0;
  }

  private MemberStates members() {
    return new MemberStates(serves, 1, true, List.of(), false);
  }

  /** Maps each member's address to its machine's ID and fingerprint, which are the same name. */
  private Map<String, String> machines() {
    List<String> members = data == null || truth.cloned ? List.of(name) : data.members();
    return members.stream().collect(Collectors.toMap(member -> member, member -> member));
  }

  ClusterInstance instance() {
    ClusterInstance cluster =
        data == null
            ? ClusterInstance.of(0, 0, "")
            : ClusterInstance.of(data.cluster(), data.term(), "");
    return cluster.on(machines()).leaving(identity == Identity.CLONE ? store.timeline() : 0);
  }

  private Participant participant() {
    ClusterInstance instance = instance();
    Set<String> terminated =
        Stream.of(world.nodes)
            .filter(node -> node.gone)
            .map(node -> node.name)
            .collect(Collectors.toSet());
    Participant.Place place =
        new Participant.Place(
            name,
            name,
            Map.of(name, instance.cluster()),
            terminated,
            HEALTH_CHECK_TIMEOUT,
            data == null ? "rebooted" : "boot",
            machines(),
            discovered(),
            Set.of());
    Participant me =
        known.participant(
            instance,
            world.mistake == Mistake.TRUSTS_CLUSTER_ID ? Participant.Place.UNKNOWN : place,
            members(),
            verdict);
    boolean restored =
        serves && !data.restoredFrom().isEmpty() && head() == Head.OTHER_ID && !backedUp;
    return me.with(me.past().withRestore(restored, restored, ""));
  }
}
