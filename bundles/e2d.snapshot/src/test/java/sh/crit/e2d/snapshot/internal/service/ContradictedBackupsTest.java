package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.measurements.DataComparison;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** What becomes of the backups of a member whose data differs. */
class ContradictedBackupsTest {
  private static final Set<Long> ALL = Set.of(1L, 2L, 3L);
  private static final Duration MOMENT = Duration.ofSeconds(2);

  private final Members members = new Members();
  private Bench bench;
  private BackupNode node;

  private static final class Members implements DataComparison {
    Set<Long> agreeing = ALL;
    boolean damaged;
    boolean found;
    boolean differs;
    Runnable meanwhile = () -> {};
    int comparisons;
    Listener listener;
    CompletableFuture<Set<Long>> slow;

    @Override
    public CompletableFuture<Set<Long>> compare() {
      comparisons++;
      meanwhile.run();
      found = damaged;
      return slow != null ? slow : CompletableFuture.completedFuture(damaged ? Set.of() : agreeing);
    }

    @Override
    public boolean isContradicted() {
      return found;
    }

    @Override
    public boolean differs() {
      return differs;
    }

    @Override
    public void addListener(Listener added) {
      listener = added;
    }

    @Override
    public void removeListener(Listener removed) {}
  }

  @BeforeEach
  void create(@TempDir Path dir) throws IOException {
    bench = new Bench(dir);
    Files.createDirectories(new NodeFiles(bench.temporary).home());
    node = bench.node();
    node.bind(members);
  }

  private String backup(long revision) throws E2dException {
    String id = bench.backup(node, revision).id();
    bench.timing.pass(MOMENT);
    return id;
  }

  private String uncompared(long revision) throws E2dException {
    members.agreeing = Set.of();
    return backup(revision);
  }

  private void contradict(long memberId) {
    members.found = true;
    Future<?> marked =
        members.listener.confirmed(
            new DataComparison.Contradiction(bench.etcd.clusterId, memberId, bench.name));
    bench.timing.pass(MOMENT);
    assertTrue(marked.isDone());
  }

  private List<String> marked() throws E2dException {
    return node.service().list().stream()
        .filter(each -> each.verified().isEmpty() && each.problem().contains("wrong data"))
        .map(BackupView::id)
        .toList();
  }

  private Backups.Offer offer() throws E2dException {
    return bench.node().offers().newest().orElseThrow();
  }

  @Test
  void contradictedDataLeavesNoTraceInTheStore() throws Exception {
    backup(7);
    Map<String, String> before = bench.files();
    members.damaged = true;
    assertThrows(E2dException.class, () -> backup(8));
    assertEquals(before, bench.files());
  }

  /** Backs up a member that has other keys than the last backup, and returns what is said. */
  private String backUpOtherData(long memberId) throws E2dException {
    bench.etcd.memberId = memberId;
    bench.etcd.line++;
    bench.etcd.term++;
    List<String> said = new ArrayList<>();
    assertEquals(node.service().make(false, said::add).id(), offer().id());
    bench.timing.pass(MOMENT);
    return said.toString();
  }

  @Test
  void aDisputeIsNamedAndIsNoReturnToOlderData() throws Exception {
    String good = backup(7);
    members.agreeing = Set.of();
    members.meanwhile = () -> members.differs = true;
    String said = backUpOtherData(2);
    assertFalse(said.contains("older data"), said);
    assertTrue(said.contains("may hold wrong data"), said);
    contradict(2);
    assertEquals(good, offer().id());
  }

  @Test
  void theUnconfirmedBackupOfAPreviousMemberShowsNoReturnToOlderData() throws Exception {
    uncompared(7);
    assertFalse(backUpOtherData(2).contains("older data"));
  }

  @Test
  void membersThatAgreeOnOtherDataHaveReturnedToOlderData() throws Exception {
    String good = backup(7);
    bench.etcd.memberId = 2;
    bench.etcd.line++;
    bench.etcd.term++;
    node.service().make(false, line -> {});
    assertEquals(good, offer().id());
    assertTrue(node.service().state().problem().contains("was rolled back"));
  }

  @Test
  void aDisputeThatEndsDuringABackupIsFollowedByAnother() throws Exception {
    backup(7);
    bench.etcd.revision = 8;
    members.meanwhile =
        () -> {
          members.meanwhile = () -> {};
          bench.etcd.revision = 9;
          members.listener.reported();
        };
    members.listener.reported();
    bench.timing.pass(MOMENT.multipliedBy(2));
    assertEquals(9, offer().revision());
  }

  @Test
  void theFirstBackupIsComparedAfterwards() throws Exception {
    bench.backup(node, 7);
    assertEquals(0, members.comparisons);
    bench.timing.pass(MOMENT);
    contradict(1);
    assertEquals(List.of(), marked());
  }

  @Test
  void anAgreementCountsAlsoIfTheBackupCouldNotWaitForIt() throws Exception {
    backup(7);
    members.slow =
        new CompletableFuture<>() {
          @Override
          public Set<Long> get(long timeout, TimeUnit unit) throws TimeoutException {
            throw new TimeoutException();
          }
        };
    String good = backup(8);
    members.slow.complete(ALL);
    bench.timing.pass(MOMENT);
    contradict(1);
    assertEquals(good, offer().id());
  }

  @Test
  void backupsSinceTheLastAgreementAreMarkedForGood() throws Exception {
    uncompared(6);
    members.agreeing = ALL;
    String good = backup(7);
    String bad = uncompared(8);
    contradict(2);
    assertEquals(List.of(), marked());

    contradict(1);
    node.service().verify(bad, line -> {});
    assertEquals(List.of(bad), marked());
    assertEquals(good, offer().id());
    assertEquals(-1, Files.mismatch(bench.newest(), bench.history(good, ".db")));
  }

  @Test
  void retentionKeepsTheLastBackupAtWhichTheMembersAgreed() throws Exception {
    bench.retention = new RetentionPolicy(Duration.ZERO, Duration.ZERO, Duration.ZERO, 1);
    node = bench.node();
    node.bind(members);
    String good = backup(7);
    uncompared(8);
    uncompared(9);
    contradict(1);
    node.service().prune(false);
    assertEquals(good, offer().id());
  }

  @Test
  void aMarkedBackupIsRestoredIfNothingElseIsLeft() throws Exception {
    String bad = uncompared(8);
    contradict(1);
    assertEquals(bad, offer().id());
    assertTrue(offer().term() < bench.etcd.term);
    node.offers().fetch(bad, bench.temporary.resolve("restored"));
    assertTrue(node.warnings().toString().contains("is restored, but may hold wrong data"));
  }

  @Test
  void aMarkedBackupIsNeitherHealthyNorTested() throws Exception {
    uncompared(8);
    node.service().testRestore("", line -> {});
    contradict(1);
    assertEquals("", node.service().list().get(0).drilled());
    assertTrue(node.service().state().problem().contains("may hold wrong data"));
    E2dException failure =
        assertThrows(E2dException.class, () -> node.service().testRestore("", line -> {}));
    assertTrue(failure.getMessage().contains("but may hold wrong data"), failure.getMessage());
    members.found = false;
    backup(9);
    assertEquals("", node.service().state().problem());
  }

  @Test
  void aClusterFromAMarkedBackupSaysSoForADayInSpiteOfNewBackups() throws Exception {
    String bad = uncompared(8);
    contradict(1);
    Path marker = new NodeFiles(bench.temporary).restoreMarker();
    Files.createDirectories(marker.getParent());
    Files.writeString(
        marker, "{\"backup\":\"%s\",\"time\":\"%s\"}".formatted(bad, bench.timing.instant()));
    bench.etcd.clusterId++;
    node = bench.node();
    backup(20);
    assertTrue(node.service().state().problem().contains("was restored from backup " + bad));
    bench.timing.pass(Duration.ofDays(1));
    backup(21);
    assertEquals("", node.service().state().problem());
  }

  @Test
  void marksSurviveACrashWhileTheStoreIsDown() throws Exception {
    String good = backup(7);
    String bad = uncompared(8);
    Path away = Files.move(bench.folder, bench.folder.resolveSibling("away"));
    Files.createFile(bench.folder);
    contradict(1);
    Files.delete(bench.folder);
    Files.move(away, bench.folder);

    bench = new Bench(away.getParent());
    bench.leads = false;
    assertEquals(good, offer().id());
    assertEquals(List.of(), marked());
    node = bench.node();
    node.start();
    bench.timing.pass(MOMENT);
    node.close();
    assertEquals(List.of(bad), marked());
  }

  @Test
  void theNextLeaderBacksUpAtOnceOrElseAnyNode() throws Exception {
    uncompared(8);
    contradict(1);
    members.found = false;
    bench.leads = false;
    members.listener.reported();
    bench.timing.pass(MOMENT);
    assertFalse(offer().verified());
    bench.leads = true;
    bench.timing.pass(MOMENT);
    assertTrue(offer().verified());

    bench.leads = false;
    bench.etcd.revision = 9;
    members.listener.reported();
    bench.timing.pass(Duration.ofMinutes(1));
    assertEquals(9, offer().revision());
  }
}
