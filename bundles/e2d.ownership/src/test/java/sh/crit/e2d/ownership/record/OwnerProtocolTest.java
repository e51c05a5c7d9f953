package sh.crit.e2d.ownership.record;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Finding;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.RestoreTrace;
import sh.crit.e2d.ownership.node.EtcdStart;
import sh.crit.e2d.ownership.node.OwnerState;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Intent;
import sh.crit.e2d.ownership.node.Participant.Mark;
import sh.crit.e2d.ownership.node.Participant.Past;
import sh.crit.e2d.ownership.node.Participant.Role;

/** Cluster c1 owns the store at address a, unless a test says otherwise. */
class OwnerProtocolTest {
  private static final long RECOVERED = 1 + RestoreTime.TERM_BUMP;
  private static final long DAY = 86_400_000;

  private final Store store = new Store();
  private final Node original = new Node(0xc1, "a");
  private long millis = 10 * DAY;

  private static final class Store implements OwnerProtocol.Ledger {
    boolean readOnly;
    Optional<OwnerRecord> record = Optional.empty();
    OwnerRecord.History history =
        new OwnerRecord.History(ClusterInstance.of(0xc1, 1, ""), 2, List.of());

    @Override
    public Optional<OwnerRecord> read() {
      return record;
    }

    @Override
    public Optional<OwnerRecord.History> history() {
      return Optional.of(history);
    }

    @Override
    public void write(OwnerRecord next) throws E2dException {
      if (readOnly) {
        throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "test", "store", "is read-only");
      }
      record = Optional.of(next);
    }
  }

  private final class Node {
    final long cluster;
    final String address;
    final Map<String, String> members = new HashMap<>();
    final OwnerProtocol protocol = new OwnerProtocol(() -> millis * 1_000_000, this::clock);
    String boot = "boot";
    long term = 1;
    long left;
    long clockError;
    Role role;
    Intent intent = Intent.CLAIM;
    Past past = Past.NONE;
    Set<String> nearby = Set.of();

    Node(long cluster, String address) {
      this.cluster = cluster;
      this.address = address;
      role = cluster == 0 ? Role.EMPTY : Role.SERVING;
      members.put(address, "machine");
    }

    long clock() {
      return millis + clockError;
    }

    Participant participant() {
      Map<String, String> machines = new HashMap<>(members);
      machines.replaceAll((at, fingerprint) -> "");
      ClusterInstance instance =
          ClusterInstance.of(cluster, term, address).on(machines).leaving(left);
      return new Participant(
          instance,
          role,
          intent,
          new Participant.Place(
              address,
              members.get(address),
              Map.of(address, instance.cluster()),
              Set.of(),
              Duration.ZERO,
              boot,
              members,
              nearby,
              Set.of()),
          past);
    }

    Ownership turn() {
      return assertDoesNotThrow(() -> protocol.turn(store, participant(), Partner.NONE));
    }

    /** Asks for up to a minute, while these nodes take their turns. */
    Ownership ask(Node... awake) {
      Ownership ownership = turn();
      for (int i = 0; i < 60 && ownership.verdict() == Verdict.ASKING; i++) {
        millis += 1000;
        Stream.of(awake).forEach(Node::turn);
        ownership = turn();
      }
      return ownership;
    }
  }

  @BeforeEach
  void own() {
    assertEquals(Verdict.OWNER, original.turn().verdict());
  }

  private static Past past(OwnerState state, EtcdStart start) {
    return new Past(false, false, "", state, start, Set.of(), Optional.empty());
  }

  private static Past uncheckedAt(long millis) {
    return past(new OwnerState.Current(), new EtcdStart.Unchecked(millis));
  }

  private Node successor() {
    assertEquals(Verdict.OWNER, new Node(0, "y").ask().verdict());
    Node next = new Node(0xc2, "y");
    next.past = Past.NONE.withRestore(true, true, "");
    assertEquals(Verdict.OWNER, next.turn().verdict());
    millis += 60_000;
    return next;
  }

  @Test
  void aCloneAtTheSameAddressStartsAndIsKeptApart() {
    Node clone = new Node(0xc1, "a");
    clone.members.put("a", "another machine");
    clone.role = Role.DOWN;
    assertEquals(Verdict.APART, clone.turn().verdict());
    clone.role = Role.SERVING;
    assertEquals(Finding.CLONE, clone.ask(original).finding());
    assertEquals(Map.of("a", "machine"), store.record.orElseThrow().fingerprints());
  }

  @Test
  void aMovedClusterDoesNotAnswerItself() {
    Node down = new Node(0xc1, "c");
    down.role = Role.DOWN;
    assertEquals(Verdict.TAKEN, new Node(0, "y").ask(down).verdict());
    assertEquals(Verdict.OWNER, new Node(0xc1, "b").ask(down).verdict());
  }

  @Test
  void anAnswerOfAnUnseenMemberDoesNotMakeACopy() {
    Node joined = new Node(0xc1, "b");
    joined.members.put("a", "");
    assertEquals(Verdict.ASKING, joined.ask(original).verdict());
    joined.members.put("a", "machine");
    assertEquals(Verdict.OWNER, joined.turn().verdict());
  }

  @Test
  void aCloneThatFindsNoRecordAsks() {
    store.record = Optional.empty();
    Node clone = new Node(0xc1, "b");
    clone.past = Past.NONE.with(Mark.MOVED);
    assertEquals(Finding.CLONE, clone.ask(original).finding());
  }

  @Test
  void onlyACommandGivesAKnownCopyTheStore() {
    Node clone = new Node(0xc1, "b");
    clone.left = 1;
    clone.term = RECOVERED;
    assertEquals(Finding.CLONE, clone.ask().finding());
    assertEquals("cluster c1 (node b)", original.turn().rival().orElseThrow().describe());
    clone.intent = Intent.ORDER;
    clone.turn();
    clone.intent = Intent.CLAIM;
    assertEquals(Verdict.OWNER, clone.turn().verdict());
  }

  @Test
  void aRestoreInPlaceIsProofOnlyOnTheOwnersMachines() {
    Node clone = new Node(0xc2, "b");
    clone.past = Past.NONE.withRestore(true, true, "c1");
    assertEquals(Finding.CLONE, clone.ask(original).finding());
    Node restored = new Node(0xc3, "a");
    restored.past = clone.past;
    assertEquals(Verdict.OWNER, restored.turn().verdict());
  }

  @Test
  void emptyNodesAskOnAnotherKernel() {
    Node empty = new Node(0, "a");
    empty.boot = "another host";
    assertEquals(Verdict.TAKEN, empty.ask(original).verdict());
    assertEquals(Verdict.OWNER, new Node(0, "a").turn().verdict());
  }

  @ParameterizedTest
  @CsvSource({"z, TAKEN", "a, TAKEN", "c1, OWNER"})
  void anOutsiderRestoresOnlyAfterItHasFoundTheOwnersId(String found, Verdict expected) {
    Node test = new Node(0, "y");
    assertEquals(Finding.OUTSIDER, test.ask(original).finding());
    Node restarted = new Node(0, "y");
    restarted.past = past(new OwnerState.Outsider("c1"), new EtcdStart.Confirmed());
    restarted.nearby = Set.of(found);
    assertEquals(expected, restarted.ask().verdict());
  }

  @Test
  void aBareClaimYieldsToTheOldCluster() {
    new Node(0, "y").ask();
    original.role = Role.DOWN;
    assertEquals(Verdict.OWNER, original.ask().verdict());
  }

  @Test
  void aSuccessorThatHasServedCountsEvenWhenItIsLost() {
    successor();
    original.role = Role.DOWN;
    assertEquals(Verdict.TAKEN, original.ask().verdict());
    new Node(0, "z").ask();
    assertEquals(Verdict.TAKEN, original.ask().verdict());
    store.record = Optional.empty();
    original.past = past(new OwnerState.Replaced("cluster c2", false), new EtcdStart.Confirmed());
    assertNotEquals(Verdict.OWNER, original.ask().verdict());
  }

  @Test
  void theRecordShowsHowFarASuccessorHasCome() {
    original.role = Role.DOWN;
    assertEquals(RestoreTrace.NONE, original.turn().trace());
    successor();
    assertEquals(RestoreTrace.BEGUN, original.turn().trace());
    store.history = new OwnerRecord.History(ClusterInstance.of(0xc2, 1, ""), 3, List.of());
    assertEquals(RestoreTrace.BACKED_UP, original.turn().trace());
  }

  @Test
  void aCopyDoesNotReplaceItsOriginal() {
    store.record = Optional.empty();
    store.history =
        new OwnerRecord.History(
            ClusterInstance.of(0xc2, 1, ""), 2, List.of(ClusterInstance.of(0xc1, 0, "")));
    original.role = Role.DOWN;
    assertEquals(Verdict.OWNER, original.ask().verdict());
  }

  @ParameterizedTest
  @CsvSource({
    "-1, 30, OUTDATED",
    "1, 30, OUTDATED",
    "-1, 90, SERVED_THROUGH",
    "1, 90, SERVED_THROUGH"
  })
  void aWrongClockDoesNotDecideWhichCameFirst(long daysWrong, long secondsUp, Finding expected) {
    Node next = successor();
    original.clockError = daysWrong * DAY;
    original.past = uncheckedAt(original.clock() - secondsUp * 1000);
    assertEquals(Finding.NONE, original.turn().finding());
    next.turn();
    assertEquals(expected, original.turn().finding());
  }

  @ParameterizedTest
  @CsvSource({"590, false, NONE", "610, false, OUTDATED", "590, true, NONE", "610, true, OUTDATED"})
  void withoutAnAnswerOnlyAMuchLaterStartIsOutdated(
      long seconds, boolean readOnly, Finding expected) {
    successor();
    store.readOnly = readOnly;
    original.past = uncheckedAt(store.record.orElseThrow().millis() + seconds * 1000);
    assertEquals(expected, original.ask().finding());
  }

  @Test
  void aStartSecondsAfterTheClaimIsFoundByAskingAtShortIntervals() {
    Node next = successor();
    long claimed = store.record.orElseThrow().millis();
    original.past = uncheckedAt(claimed + 5000);
    assertEquals(Verdict.ASKING, original.turn().verdict());
    next.turn();
    millis += StoreOwnership.ASKING_INTERVAL.toMillis();
    assertEquals(Finding.OUTDATED, original.turn().finding());
  }

  @Test
  void anUndatedSuccessorStopsOnlyAStartOnTheRecordAlone() {
    store.history =
        new OwnerRecord.History(
            ClusterInstance.of(0xc2, 1, ""), 3, List.of(ClusterInstance.of(0xc1, 0, "")));
    original.past = uncheckedAt(millis);
    original.turn();
    new Node(0xc2, "y").turn();
    assertEquals(Finding.NONE, original.turn().finding());
    original.past = original.past.with(Mark.UNLISTED);
    assertEquals(Finding.OUTDATED, original.turn().finding());
  }

  @ParameterizedTest
  @CsvSource({"SERVING, TAKEN, APART", "DOWN, FREE, OWNER"})
  void onlyAQuorumAnswersARecovery(Role others, Verdict probed, Verdict recovered) {
    original.members.put("b", "machine");
    original.turn();
    original.role = others;
    Node alone = new Node(0xc1, "b");
    alone.role = Role.DOWN;
    alone.intent = Intent.PROBE;
    assertEquals(probed, alone.ask(original).verdict());
    assertEquals(Verdict.ASKING, alone.turn().verdict());
    alone.role = Role.SERVING;
    alone.intent = Intent.CLAIM;
    alone.term = RECOVERED;
    assertEquals(recovered, alone.ask(original).verdict());
  }

  @ParameterizedTest
  @CsvSource({"SERVING, false, APART", "EMPTY, false, APART", "EMPTY, true, OWNER"})
  void anAnswerWithoutAQuorumCountsUnlessItsNodeJoins(Role later, boolean joins, Verdict expected) {
    original.role = Role.DOWN;
    Node survivor = new Node(0xc1, "b");
    survivor.term = RECOVERED;
    assertEquals(Verdict.ASKING, survivor.ask(original).verdict());

    original.role = later;
    if (joins) {
      survivor.members.put("a", "machine");
    }
    assertEquals(
        expected, (later == Role.SERVING ? survivor.ask(original) : survivor.ask()).verdict());
  }

  /** The second node never sees the unreadable record, because the first one replaces it. */
  @ParameterizedTest
  @CsvSource({"10", "60"})
  void anOwnerWithAnotherKeyIsNotUnresponsive(int secondsToRewrite) {
    List<Node> clones = List.of(new Node(0xc1, "b"), new Node(0xc1, "c"));
    clones.forEach(node -> node.past = Past.NONE.with(Mark.MOVED));
    for (int second = 0; second < 6 * secondsToRewrite; second++, millis += 1000) {
      if (second % secondsToRewrite == 0) {
        store.record = Optional.empty();
      }
      clones.forEach(node -> assertNotEquals(Verdict.OWNER, node.turn().verdict()));
    }
    clones.forEach(node -> assertEquals(Finding.CLONE, node.turn().finding()));

    store.record = Optional.empty();
    clones.get(0).left = 2;
    millis += 60_000;
    clones.get(0).turn();
    assertEquals(Optional.empty(), store.record);
  }

  @ParameterizedTest
  @CsvSource({"true, SERVED_THROUGH", "false, NONE"})
  void anUnreachableSuccessorSettlesOnlyAStartThatTheStoreAllowed(
      boolean checked, Finding expected) {
    millis += 60_000;
    Past started =
        past(
            new OwnerState.Current(),
            checked ? new EtcdStart.OnDirectory(millis) : new EtcdStart.Unchecked(millis));
    successor();
    original.intent = Intent.ASK;
    original.past = started;
    for (int second = 0; second < 60 && original.turn().finding() == Finding.NONE; second++) {
      millis += 1000;
    }
    assertEquals(expected, original.turn().finding());
  }

  @Test
  void aLaterClaimOfTheSuccessorDoesNotHideWhenItBegan() {
    Node next = successor();
    original.past = uncheckedAt(millis);
    millis += 60_000;
    next.term = RECOVERED;
    assertEquals(Verdict.OWNER, next.ask().verdict());

    original.turn();
    next.turn();
    assertEquals(Finding.OUTDATED, original.turn().finding());
  }

  @ParameterizedTest
  @CsvSource({"60, OWNER", "120, APART"})
  void aPreviousOwnerThatWasStoppedBesideItsSuccessorDoesNotReturn(
      long secondsOff, Verdict expected) {
    Node next = successor();
    store.history =
        new OwnerRecord.History(
            ClusterInstance.of(0xc2, 1, ""), 3, List.of(ClusterInstance.of(0xc1, 0, "")));
    assertEquals(Finding.SERVED_THROUGH, original.ask(next).finding());
    millis += secondsOff * 1000;
    next.turn();

    assertEquals(expected, new Node(0xc1, "a").ask().verdict());
  }

  @Test
  void theOwnerAnswersWithoutAListing() throws E2dException {
    Node clone = new Node(0xc1, "b");
    clone.turn();
    store.history = null;
    assertEquals(Optional.empty(), clone.protocol.answer(store, clone.participant()));
    assertEquals(
        Finding.UNLISTED,
        original.protocol.answer(store, original.participant()).orElseThrow().finding());
    assertFalse(store.record.orElseThrow().exchange().isOpen());
  }

  @Test
  void anOldAnswerWithoutAQuorumDoesNotCountForASurvivor() {
    original.role = Role.DOWN;
    assertEquals(Verdict.TAKEN, new Node(0, "y").ask(original).verdict());
    Node survivor = new Node(0xc1, "b");
    survivor.term = RECOVERED;
    assertEquals(Verdict.OWNER, survivor.ask().verdict());
  }
}
