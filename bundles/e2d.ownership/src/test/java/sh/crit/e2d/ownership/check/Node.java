package sh.crit.e2d.ownership.check;

import java.time.Duration;
import java.util.Collections;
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
import sh.crit.e2d.ownership.history.PairChoice;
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
import sh.crit.e2d.ownership.record.PairVerdict;
import sh.crit.e2d.ownership.record.Partner;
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

  /** The first store, and perhaps a second. */
  Link[] links;

  Truth truth = new Truth();
  boolean gone;
  boolean on;

  /** Whether e2d runs. */
  boolean runs;

  boolean serves;

  /** Whether this member is cut off from the majority, so that it never gets a quorum. */
  boolean minority;

  // The disk.
  Data data;
  Disk oldDisk;
  NodeOwnership known = NodeOwnership.NONE;

  /** The machine on which the node last owned the first store, until it has marked that store. */
  Optional<HomeMachine> ownedFirst = Optional.empty();

  // The process.
  Optional<Ownership> answer = Optional.empty();
  StartVerdict verdict = StartVerdict.PROCEED;
  boolean probes;

  /** The URL of the store from which the operator has chosen a backup; or empty. */
  String chosen = "";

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
      List<Optional<OwnerRecord>> bookmarks,
      List<Identity> identities,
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
  }

  void configure(List<Store> stores) {
    links = stores.stream().map(Link::new).toArray(Link[]::new);
  }

  Store store() {
    return links[0].store;
  }

  boolean isPaired() {
    return links.length == 2;
  }

  /** Whether the node reaches all its stores. */
  boolean linked() {
    return Stream.of(links).allMatch(link -> link.up);
  }

  Optional<Link> linkTo(Store store) {
    return Stream.of(links).filter(link -> link.store == store).findFirst();
  }

  private Partner partner(Link link) {
    Link other = links[link == links[0] ? links.length - 1 : 0];
    return other == link
        ? Partner.NONE
        : new Partner(other.store.url, other == links[0], other.protocol.seen());
  }

  void bootstrap(List<String> members) {
    data = new Data(1, 1, members, "a", List.of());
    minority = !name.equals("a");
    inspect();
    oldDisk = minority ? null : disk();
    boot(-1);
  }

  private Disk disk() {
    return new Disk(
        data,
        known.saved(),
        Stream.of(links).map(link -> link.bookmark).toList(),
        Stream.of(links).map(link -> link.identity).toList(),
        ownedFirst);
  }

  private void bootWith(Disk disk) {
    powerOff();
    data = disk.data();
    known = disk.known();
    for (int i = 0; i < links.length; i++) {
      links[i].bookmark = disk.bookmarks().get(i);
      links[i].identity = disk.identities().get(i);
    }
    ownedFirst = disk.ownedFirst();
    minority = false;
    oldDisk = null;
    links[0].store = world.isPaired() ? store() : world.first;
    boot(-1);
  }

  void undergo(Action action) {
    switch (action) {
      case POWER_OFF -> powerOff();
      case POWER_ON -> boot(-1);
      case BOOT_WITHOUT_STORE -> boot(0);
      case BOOT_WITHOUT_SECONDARY -> boot(1);
      case CUT_OFF_STORE -> cutOff(links[0]);
      case CUT_OFF_SECONDARY -> cutOff(links[1]);
      case RECONNECT -> Stream.of(links).forEach(link -> link.up = true);
      case LOSE_FIRST_STORE -> world.loseFirstStore();
      case BOOTSTRAP_NEW -> {
        data = new Data(++world.lastClusterId, 1, List.of(name), "", List.of());
        inspect();
        serve();
      }
      case KILL_E2D -> runs = false;
      case REVERT_DISK -> {
        truth.reverted = true;
        bootWith(oldDisk);
      }
      case CLONE_PRODUCTION -> {
        renewTruth();
        truth.cloned = true;
        truth.servedBeside = world.production().truth.servedBeside;
        truth.replaced = world.production().truth.replaced;
        truth.replacedMillis = world.production().truth.replacedMillis;
        bootWith(world.production().disk());
      }
      case WIPE, TERMINATE -> lose(action == Action.TERMINATE);
      case CHANGE_STORE -> changeStore();
      case LOSE_RECORD -> links[links.length - 1].store.loseRecord();
      case IGNORE_CONDITIONAL_WRITES -> store().conditional = false;
      case TAKEOVER, REPLACE_NEWER -> takeOver();
      case CHOOSE_BACKUP -> chosen = store().url;
      case CHOOSE_SECONDARY -> chosen = links[1].store.url;
      case RECOVER -> {
        probes = true;
        truth.askedMillis = world.millis;
      }
    }
  }

  /** With two stores, a write follows, so that they differ. */
  private void cutOff(Link link) {
    link.up = false;
    if (isPaired() && serves) {
      write();
    }
  }

  private void renewTruth() {
    boolean staging = truth.staging;
    truth = new Truth();
    truth.staging = staging;
  }

  private void lose(boolean machine) {
    // A command still counts while the record has its claim.
    boolean ordered =
        truth.ordered
            && Stream.of(links)
                .flatMap(link -> link.store.record.stream())
                .anyMatch(r -> r.owner().cluster().isEmpty());
    renewTruth();
    truth.ordered = ordered;
    bootWith(
        new Disk(
            null,
            NodeOwnership.NONE,
            Collections.nCopies(2, Optional.empty()),
            Collections.nCopies(2, Identity.PENDING),
            Optional.empty()));
    if (machine) {
      powerOff();
      gone = true;
    }
  }

  private void changeStore() {
    links[0].store = world.second;
    truth.ownedFirst &= !truth.replaced;
    truth.replaced = false;
    links[0].identity = Identity.PENDING;
    links[0].bookmark = Optional.empty();
    startProcess();
    inspect();
    write();
  }

  private void powerOff() {
    on = runs = serves = probes = false;
    chosen = "";
    known = known.saved();
    answer = Optional.empty();
    verdict = StartVerdict.PROCEED;
    for (Link link : links) {
      link.up = true;
      link.identity = link.identity == Identity.CLONE ? link.identity : Identity.PENDING;
      link.protocol = null;
      link.answer = Optional.empty();
      link.unreachableFor = 0;
    }
  }

  private void startProcess() {
    answer = Optional.empty();
    for (Link link : links) {
      link.protocol = new OwnerProtocol(new Clock(world, false), new Clock(world, true));
      link.answer = Optional.empty();
    }
  }

  /** Boots without the store with the given index. */
  private void boot(int without) {
    on = runs = true;
    for (int i = 0; i < links.length; i++) {
      links[i].up = i != without;
    }
    startProcess();
    boolean unchanged =
        Stream.of(links)
            .limit(world.mistake == Mistake.STARTS_ON_ONE_RECORD ? 1 : 2)
            .allMatch(link ->
                link.up
                    && link.bookmark.isPresent()
                    && (link.bookmark.equals(link.store.record)
                        || world.mistake == Mistake.SKIPS_COMPARISON));
    EarlyStart.Evidence evidence =
        unchanged ? EarlyStart.Evidence.REMOTE_STORE : EarlyStart.Evidence.NONE;
    if (EarlyStart.decide(List.of(), Duration.ZERO, () -> evidence, () -> true).starts()) {
      serve();
      known = known.next(new NodeEvent.StartedEarly());
    }
    // The backup bundle deletes the bookmark when it starts.
    Stream.of(links).forEach(link -> link.bookmark = Optional.empty());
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
    for (Link link : links) {
      HistoryRelation before = relation(link);
      Participant me = participant(link).with(Intent.ORDER);
      Optional<Ownership> result = turn(link, me, link.store.record);
      if (serves && link.up) {
        note(link, me, result);
        backUp(link, before, true);
      }
    }
    if (serves) {
      answer = combined(Stream.of(links).map(link -> link.answer).toList(), Intent.ORDER);
    } else {
      known = known.next(new NodeEvent.Ordered());
    }
  }

  private void note(Link link, Participant me, Optional<Ownership> result) {
    link.answer = result;
    result.ifPresent(found ->
        link.identity =
            isPaired()
                ? HistoryRule.identityInPair(link.identity, found, me)
                : HistoryRule.identity(link.identity, found, serves));
  }

  private Optional<Ownership> combined(List<Optional<Ownership>> answers, Intent intent) {
    return !isPaired() || world.mistake == Mistake.HEEDS_ONE_STORE
        ? answers.getFirst()
        : PairVerdict.of(participant(links[0]).with(intent), answers.get(0), answers.get(1));
  }

  /** Runs one turn of the protocol in a store. */
  private void tick(Link link, Optional<OwnerRecord> read) {
    Participant me = participant(link);
    Optional<OwnerRecord> before = link.store.record;
    note(link, me, turn(link, me, read));
    if (link.answer.isPresent()) {
      link.bookmark =
          read.filter(r -> read.equals(link.store.record) && OwnerBookmark.fits(r, me))
              .or(() -> link.bookmark)
              .filter(_ -> link.owns());
      Invariants.afterTurn(this, link, before);
    }
  }

  /**
   * Runs one turn of the protocol in each store, and one round of the engine.
   *
   * @param stale what the node reads first in each store; empty for the current records
   */
  void tick(List<Optional<OwnerRecord>> stale) {
    for (Link link : links) {
      link.unreachableFor = serves && !(runs && link.up) ? 2 : Math.max(0, link.unreachableFor - 1);
    }
    if (!runs) {
      return;
    }
    inspect();
    Participant me = participant(links[0]);
    boolean owned = owns();
    List<Optional<OwnerRecord>> read = stale.isEmpty() ? records() : stale;
    for (int i = 0; i < links.length; i++) {
      int next = stale.isEmpty() ? i : links.length - 1 - i;
      tick(links[next], read.get(next));
    }
    answer = combined(Stream.of(links).map(link -> link.answer).toList(), me.intent());
    answer.ifPresent(found -> known = known.next(new NodeEvent.Answered(found, owned)));
    for (int i = 0; i < links.length; i++) {
      if (links[i].answer.isPresent()) {
        Invariants.afterAnswer(this, links[i], read.get(i));
      }
    }
    known = known.next(new NodeEvent.Gossiped(members(), answer));
    if (serves && answer.isPresent()) {
      known = known.next(new NodeEvent.Served(me.place().machine(), Set.of(), answer.get()));
    }
    act(known.overriding().or(() -> answer));
    markPreviousStore(me);
  }

  List<Optional<OwnerRecord>> records() {
    return Stream.of(links).map(link -> link.store.record).toList();
  }

  private void markPreviousStore(Participant me) {
    if (serves && store() == world.first && owns()) {
      ownedFirst = Optional.of(me.place().machine());
    } else if (linked()
        && !world.isPaired()
        && store() == world.second
        && store().head.isPresent()
        && me.hasLeft(world.first.url)) {
      Store old = world.first;
      OwnerRecord record = OwnerRecord.inForce(old.record, old.history().orElseThrow());
      old.record =
          ownedFirst.flatMap(at -> record.leftBy(me, at, store().url)).or(() -> old.record);
      ownedFirst = Optional.empty();
    }
  }

  private void inspect() {
    known =
        known.next(
            new NodeEvent.Inspected(
                store().url, data == null ? 0 : data.cluster(), HomeMachine.of(name, name)));
  }

  private Optional<Ownership> turn(Link link, Participant me, Optional<OwnerRecord> read) {
    boolean mute = world.mistake == Mistake.NEVER_ANSWERS && link.owns();
    Partner partner = world.mistake == Mistake.IGNORES_PARTNER ? Partner.NONE : partner(link);
    try {
      return Optional.of(link.protocol.turn(link.store.open(read, mute, link.up), me, partner));
    } catch (E2dException e) {
      if (link.up) {
        throw new AssertionError("a turn fails although the store works", e);
      }
      return Optional.empty();
    }
  }

  private void act(Optional<Ownership> ownership) {
    // Empty nodes that cannot read the owner keep asking for it.
    StartVerdict unanswered =
        data == null && isPaired() ? StartVerdict.AWAIT_OWNER : StartVerdict.PROCEED;
    verdict = ownership.map(StartVerdict::of).orElse(unanswered);
    if (data == null) {
      restore();
    } else if (probes) {
      recover();
    } else if (!serves && !minority && verdict == StartVerdict.PROCEED) {
      start(ownership);
    } else if (serves && verdict == StartVerdict.STOP) {
      Invariants.beforeStop(this);
      serves = false;
    } else if (serves) {
      for (Link link : links) {
        boolean asks = link.answer.filter(found -> found.verdict() == Verdict.ASKING).isPresent();
        if (link.up && !asks && !link.isOfOtherPair() && !link.store.has(data.writes())) {
          backUp(link, relation(link), false);
        }
      }
    }
  }

  private PairChoice.Stock stock(Link link) {
    Store store = link.store;
    if (!link.up || store.head.isEmpty()) {
      return link.up ? PairChoice.Lack.EMPTY : PairChoice.Lack.FAILS;
    }
    Store.Backup head = store.head.get();
    OwnerRecord record = OwnerRecord.inForce(store.record, head.history());
    return new PairChoice.Latest(
        head.history().cluster(),
        head.history().ancestors(),
        head.writes().length(),
        head.millis(),
        head.millis(),
        0,
        0,
        store.hasLaterData() || !record.movedTo().isEmpty() || !partner(link).isNamedIn(record));
  }

  /** Returns the store from which the node restores. */
  private Optional<Link> source() {
    if (!chosen.isEmpty()) {
      return Stream.of(links).filter(link -> link.store.url.equals(chosen)).findFirst();
    }
    boolean alone = !isPaired() || world.mistake == Mistake.RESTORES_FROM_FIRST_STORE;
    return switch (PairChoice.of(
        stock(links[0]), alone ? PairChoice.Lack.EMPTY : stock(links[1]))) {
      case FIRST -> Optional.of(links[0]);
      case SECOND -> Optional.of(links[1]);
      case NOTHING, UNUSABLE, DOUBTED, DIFFERENT -> Optional.empty();
    };
  }

  boolean awaitsChoice() {
    return source().isEmpty() && (isPaired() || linked());
  }

  boolean mayChoose(int store) {
    return data == null && awaitsChoice() && links[store].up && links[store].store.head.isPresent();
  }

  private void restore() {
    boolean claimed =
        (verdict == StartVerdict.PROCEED && (answer.isPresent() || known.isTakenOver()))
            || (verdict == StartVerdict.CLAIM && world.mistake == Mistake.RESTORES_WITHOUT_CLAIM);
    Optional<Store.Backup> state =
        source().filter(link -> link.up).flatMap(link -> link.store.head);
    if (awaitsChoice()) {
      verdict = StartVerdict.PROCEED;
    } else if (state.isPresent() && claimed) {
      Store.Backup backup = state.get();
      Invariants.beforeRestore(this, backup);
      List<ClusterInstance> ancestors =
          Stream.concat(
                  Stream.of(backup.history().cluster()), backup.history().ancestors().stream())
              .map(ancestor -> ClusterInstance.of(HexId.parse(ancestor.cluster()), 0, ""))
              .toList();
      Stream.of(links).forEach(link -> link.backedUp = false);
      data = new Data(++world.lastClusterId, 1, List.of(name), backup.writes(), ancestors);
      inspect();
      serve();
    }
  }

  private void recover() {
    Optional<Verdict> others =
        turn(links[0], participant(links[0]).with(Intent.PROBE), store().record)
            .map(Ownership::verdict);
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

  private void backUp(Link link, HistoryRelation before, boolean ordered) {
    Store store = link.store;
    HistoryRelation after = relation(link);
    TimelineChoice choice = TimelineChoice.of(head(link), before, after, link.owns(), ordered);
    boolean begins = choice == TimelineChoice.BEGINS || choice == TimelineChoice.FORKS;
    List<ClusterInstance> ancestors =
        begins
            ? (ordered ? List.of() : data.restoredFrom())
            : store.history().map(OwnerRecord.History::ancestors).orElse(List.of());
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
    Invariants.beforeBackup(this, link, choice);
    link.backedUp = true;
    if (choice == TimelineChoice.DIVERGED) {
      store.addDiverged(backup);
    } else {
      store.head = Optional.of(backup);
    }
  }

  private Head head(Link link) {
    return Head.of(link.store.history().map(OwnerRecord.History::cluster), instance(link));
  }

  private HistoryRelation relation(Link link) {
    boolean contradicts =
        head(link) == Head.SAME_ID
            && world.mistake != Mistake.OVERLOOKS_ROLLBACK
            && !minority
            && !data.writes().startsWith(link.store.head.orElseThrow().writes());
    return HistoryRule.decide(
        link.identity,
        head(link),
        contradicts ? Set.of(HistoryRule.Evidence.CONTRADICTS_STORE) : Set.of());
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
    return Stream.of(links)
        .anyMatch(link ->
            link.answer.isPresent()
                && !(link.owns() && relation(link) instanceof HistoryRelation.Continues));
  }

  /** Whether the node has served and been able to answer in a store for the last ticks. */
  boolean hasBeenReachable(Store store) {
    return serves
        && runs
        && linkTo(store).filter(link -> link.up && link.unreachableFor == 0).isPresent();
  }

  private MemberStates members() {
    return new MemberStates(serves, 1, true, List.of(), false);
  }

  /** Maps each member's address to its machine's ID and fingerprint, which are the same name. */
  private Map<String, String> machines() {
    List<String> members = data == null || truth.cloned ? List.of(name) : data.members();
    return members.stream().collect(Collectors.toMap(member -> member, member -> member));
  }

  ClusterInstance instance(Link link) {
    ClusterInstance cluster =
        data == null
            ? ClusterInstance.of(0, 0, "")
            : ClusterInstance.of(data.cluster(), data.term(), "");
    return cluster
        .on(machines())
        .leaving(link.identity == Identity.CLONE ? link.store.timeline() : 0);
  }

  private Participant participant(Link link) {
    ClusterInstance instance = instance(link);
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
        serves && !data.restoredFrom().isEmpty() && head(link) == Head.OTHER_ID && !link.backedUp;
    Optional<String> cluster =
        source()
            .filter(_ -> data == null && !chosen.isEmpty())
            .flatMap(from -> from.store.history())
            .map(history -> history.cluster().cluster());
    return me.with(me.past().withRestore(restored, restored, "").withChosen(cluster));
  }
}
