package sh.crit.e2d.snapshot.internal.recording;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.snapshot.internal.testing.FaultyStore;
import sh.crit.e2d.snapshot.internal.testing.ManualTiming;

/** Three companions of one cluster, each with a member and a way to the store of its own. */
class RecorderElectionTest {
  private static final Duration TURN = Duration.ofSeconds(10);

  /** What the manual promises. */
  private static final Duration FAILOVER = Duration.ofSeconds(45);

  private static final Duration LONG = Duration.ofMinutes(3);

  @TempDir Path dir;
  private final ManualTiming timing = new ManualTiming();
  private final Random random = new Random(1);
  private final List<Companion> all = new ArrayList<>();
  private Companion first;

  private record Companion(Bench bench, RecorderElection election) {}

  @BeforeEach
  void startThree() {
    first = start("a");
    start("b");
    start("c");
  }

  @AfterEach
  void close() {
    all.forEach(each -> each.election().close());
  }

  private Companion start(String name) {
    Bench bench = new Bench(dir, timing);
    bench.name = name;
    BackupSettings settings = bench.settings();
    RecorderElection election =
        new RecorderElection(
            KnownStore.of(bench.url(), bench.stores, settings, timing)::open,
            new OwnMember(bench.etcd, bench.etcd, () -> FakeEtcd.ENDPOINT, () -> name),
            timing,
            random);
    Companion companion = new Companion(bench, election);
    all.add(companion);
    election.start();
    timing.pass(Duration.ofSeconds(1));
    return companion;
  }

  private List<String> recordersAfter(Duration time) {
    timing.pass(time);
    return all.stream()
        .filter(each -> each.election().leads())
        .map(each -> each.bench().name)
        .toList();
  }

  private void assertOnlyRecorderThroughout(String name) {
    for (int i = 0; i < LONG.toSeconds(); i++) {
      assertEquals(List.of(name), recordersAfter(Duration.ofSeconds(1)), "second " + i);
    }
  }

  @Test
  void theFirstRecordsAndTheOthersNameIt() {
    assertOnlyRecorderThroughout("a");
    assertEquals(new CompanionView(true, "a"), first.election().view());
    assertEquals(new CompanionView(false, "a"), all.get(2).election().view());
  }

  @Test
  void aRecorderWithoutAMemberIsRelievedForGood() {
    first.bench().etcd.down = true;
    assertEquals(List.of("b"), recordersAfter(FAILOVER));
    first.bench().etcd.down = false;
    assertOnlyRecorderThroughout("b");
  }

  /** A member whose disk is stalled goes on naming its leader. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aRecorderWhoseMemberIsCutOffIsRelieved(long leader) {
    first.bench().etcd.quorum = false;
    first.bench().etcd.leaderId = leader;
    assertEquals(List.of("b"), recordersAfter(FAILOVER));
    assertOnlyRecorderThroughout("b");
  }

  @Test
  void aCompanionWhoseMemberIsCutOffLeavesTheClaimToAnother() {
    all.get(1).bench().etcd.quorum = false;
    first.bench().etcd.down = true;
    assertEquals(List.of("c"), recordersAfter(FAILOVER));
  }

  @Test
  void withoutAnyQuorumAllAreInDoubtUntilItReturns() {
    all.forEach(each -> each.bench().etcd.quorum = false);
    assertEquals(List.of("a", "b", "c"), recordersAfter(LONG));
    all.forEach(each -> each.bench().etcd.quorum = true);
    assertEquals(List.of("a"), recordersAfter(TURN));
  }

  @Test
  void aRecorderWithoutItsStoreIsRelievedAndFindsOutLater() {
    first.bench().faults.failsAt = 0;
    first.bench().faults.forGood = true;
    assertEquals(List.of("a", "b"), recordersAfter(FAILOVER));
    first.bench().faults.forGood = false;
    assertEquals(List.of("b"), recordersAfter(TURN));
  }

  @Test
  void aRecorderThatStopsIsRelievedInTheNextTurn() {
    all.remove(0).election().close();
    assertEquals(List.of("b"), recordersAfter(TURN));
  }

  @Test
  void aRecorderThatHasCrashedDoesNotWaitForItself() {
    first.bench().faults.readOnly = true;
    all.remove(0).election().close();
    start("a");
    assertOnlyRecorderThroughout("a");
  }

  @Test
  void aRenewalWhoseAnswerIsLostDoesNotStopTheRecorder() {
    FaultyStore.Plan faults = first.bench().faults;
    faults.calls.clear();
    timing.pass(TURN);
    faults.failsAt = 2 * faults.calls.size();
    faults.afterwards = true;
    assertOnlyRecorderThroughout("a");
  }

  @Test
  void ofTwoMachinesWithOneNameOnlyOneRecords() {
    start("a");
    timing.pass(TURN);
    assertOnlyRecorderThroughout("a");
  }

  @Test
  void aRecorderThatReturnsToItsPreviousClaimDoesNotWaitForItself() {
    all.forEach(each -> each.bench().etcd.clusterId++);
    timing.pass(LONG);
    all.forEach(each -> each.bench().etcd.clusterId--);
    assertOnlyRecorderThroughout("a");
  }

  @Test
  void eachClusterHasARecorder() {
    all.get(2).bench().etcd.clusterId++;
    assertEquals(List.of("a", "c"), recordersAfter(TURN));
  }
}
