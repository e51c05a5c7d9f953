package sh.crit.e2d.snapshot.internal.owner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.ownership.node.Participant.Role.DOWN;
import static sh.crit.e2d.ownership.node.Participant.Role.EMPTY;
import static sh.crit.e2d.ownership.node.Participant.Role.SERVING;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.EtcdStart;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.OwnerState;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.OwnerBookmark;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.testing.Bench;

class StoreOwnerTest {
  @TempDir Path dir;
  private Bench first;
  private BackupNode owner;
  private Path record;

  @BeforeEach
  void found() throws Exception {
    first = new Bench(dir);
    owner = first.node();
    first.backup(owner, 100);
    assertEquals(Verdict.OWNER, first.turn(owner, SERVING));
    record = first.history().resolve("owner.json");
  }

  private String newest() throws Exception {
    return first.node().offers().newest().orElseThrow().id();
  }

  /** Restores the cluster on another machine, which answers from now on. */
  private Bench successor() throws Exception {
    Bench next = first.beside("n2", 0xc2);
    BackupNode node = next.node();
    assertEquals(Verdict.OWNER, next.settle(node, EMPTY));
    next.etcd.keys.put("/_e2d/snapshot", "{\"backup\":\"" + newest() + "\"}");
    first.timing.duringPause = () -> next.turn(node, SERVING);
    first.timing.duringPause.run();
    return next;
  }

  @Test
  void aCompanionWhoseEtcdHasItsDataBackIsNoRivalOfItself() throws Exception {
    first.companion = true;
    BackupNode node = first.node();
    assertEquals(Verdict.OWNER, first.turn(node, SERVING));
    first.etcd.clusterId = 0xc2;
    assertEquals(Verdict.APART, first.turn(node, SERVING));

    first.etcd.clusterId = 0xc1;

    assertEquals(Verdict.OWNER, first.turn(node, SERVING));
    assertEquals("", node.service().state().problem());
  }

  @ParameterizedTest
  @CsvSource({"n1, 330", "n9, 1000"})
  void anOwnerThatHasAnsweredIsReplacedOnlyByNodesThatDiscoverIt(String discovered, int waits) {
    Bench second = first.beside("n2", 0);
    second.nearby = Set.of(discovered);
    BackupNode empty = second.node();
    assertEquals(Verdict.ASKING, second.turn(empty, EMPTY));
    first.turn(owner, DOWN);
    int seconds = 0;
    for (; seconds < 1000 && second.turn(empty, EMPTY) == Verdict.TAKEN; seconds += 10) {
      first.timing.pause(Duration.ofSeconds(10));
    }
    assertEquals(waits, seconds);
  }

  @Test
  void nobodyIsAskedIfTheOwnersMachinesAreBackEmpty() {
    assertEquals(Verdict.OWNER, first.turn(first.node(), EMPTY));
  }

  @Test
  void aCopyOfTheNetworkIsNotTakenForTheOwnersMachines() {
    Bench twin = first.beside("n1", 0);
    twin.fingerprint = "another machine";
    BackupNode empty = twin.node();
    assertEquals(Verdict.ASKING, twin.turn(empty, EMPTY));
    first.turn(owner, SERVING);
    assertEquals(Verdict.TAKEN, twin.turn(empty, EMPTY));
  }

  @Test
  void theFirstBackupRecordsItsMachine(@TempDir Path other) throws Exception {
    Bench fresh = new Bench(other);
    BackupNode node = fresh.node();
    assertEquals(Verdict.VACANT, fresh.turn(node, SERVING));
    fresh.backup(node, 100);

    Bench twin = fresh.beside("n1", 0);
    twin.fingerprint = "another machine";
    assertEquals(Verdict.ASKING, twin.turn(twin.node(), EMPTY));
  }

  @Test
  void aRecordWithoutFingerprintsIsRead() throws Exception {
    String text = Files.readString(record);
    String previous = text.replace("\"fingerprints\":{\"n1\":\"machine\"},", "");
    assertTrue(previous.length() < text.length(), text);
    Files.writeString(record, previous);
    assertEquals(Verdict.OWNER, first.turn(first.node(), EMPTY));
  }

  @Test
  void thePreviousHistoryCountsUntilTheNewOwnerHasABackup() throws Exception {
    Bench next = successor();
    assertEquals(first.backup(owner, 101).id(), newest());
    String restored = next.backup(next.node(), 5000).id();
    first.backup(owner, 102);
    assertEquals(restored, newest());
    assertTrue(owner.service().state().problem().contains("belongs to cluster c2"));
  }

  @Test
  void aReplacedClusterDoesNotStartEvenIfItsSuccessorIsUnreachable() throws Exception {
    successor();
    first.timing.duringPause = () -> {};
    assertEquals(Verdict.TAKEN, first.settle(first.node(), DOWN));
  }

  @Test
  void theRecordIsAnsweredBeforeTheBackupsAreListed() throws Exception {
    Bench second = first.beside("n2", 0);
    BackupNode empty = second.node();
    second.turn(empty, EMPTY);
    first.backup(owner, 101);
    first.takesTurns = true;
    first.retention = new RetentionPolicy(Duration.ZERO, Duration.ZERO, Duration.ZERO, 1);
    BackupNode rebooted = first.node();

    assertEquals(Verdict.OWNER, first.turn(rebooted, DOWN));
    assertEquals(Verdict.TAKEN, second.turn(empty, EMPTY));
    assertEquals(0, rebooted.service().prune(true).size());

    first.timing.pass(Duration.ofSeconds(1));
    assertEquals(1, rebooted.service().prune(true).size());
  }

  @Test
  void withoutARecordAStartWaitsForTheListing() throws Exception {
    Files.delete(record);
    first.takesTurns = true;
    BackupNode rebooted = first.node();
    assertEquals(Verdict.ASKING, first.turn(rebooted, DOWN));
    first.timing.pass(Duration.ZERO);
    assertEquals(Verdict.OWNER, first.turn(rebooted, DOWN));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCloneGetsTheStoreOnlyByACommand(boolean emptied) throws Exception {
    String stored = newest();
    Bench clone = first.beside("n2", 0xc1);
    clone.etcd.revision = 100;
    first.timing.duringPause = () -> first.turn(owner, SERVING);
    assertEquals(Verdict.APART, clone.settle(clone.node(), SERVING));

    first.timing.duringPause = () -> {};
    BackupNode restarted = clone.node();
    assertEquals(Verdict.APART, clone.settle(restarted, SERVING));
    clone.backup(restarted, 200);
    assertEquals(stored, newest());
    assertTrue(restarted.service().state().problem().contains("is a clone"));

    if (emptied) {
      FileTree.delete(first.history());
      Files.delete(first.newest());
    }
    assertEquals(restarted.service().make(true, line -> {}).id(), newest());
    assertEquals(clone.backup(restarted, 201).id(), newest());
    assertEquals("", restarted.service().state().problem());
  }

  @Test
  void anAutomaticRestoreDoesNotPassOverTheWritesAfterARollback() throws Exception {
    String before = newest();
    first.etcd.line = 1;
    first.etcd.term++;
    String after = first.backup(owner, 50).id();
    Backups empty = first.node().offers();
    E2dException refusal = assertThrows(E2dException.class, empty::newest);
    assertEquals(ErrorCode.PRECONDITION_FAILED, refusal.code());
    assertEquals(empty.choice().orElseThrow().newest().id(), refusal.subject());
    String question = refusal.getMessage();
    assertTrue(
        question.contains("e2d restore " + before) && question.contains("e2d restore " + after),
        question);
    assertTrue(empty.choice().orElseThrow().required());
    empty.release(after);
    assertEquals(after, empty.newest().orElseThrow().id());
    assertEquals(owner.service().make(true, line -> {}).id(), newest());
  }

  /** Changes snapshot.file on a machine whose node has owned the first store. */
  private BackupNode move(Bench machine) throws Exception {
    Files.copy(
        first.settings().files().home().resolve("owned-stores.json"),
        Files.createDirectories(machine.settings().files().home()).resolve("owned-stores.json"),
        StandardCopyOption.REPLACE_EXISTING);
    machine.folder = Files.createDirectories(dir.resolve("second"));
    BackupNode moved = machine.node();
    machine.turn(moved, SERVING);
    machine.timing.pass(Duration.ZERO);
    assertFalse(isMarked(), "the new store has no backup yet");
    machine.backup(moved, 200);
    machine.timing.pass(Duration.ZERO);
    return moved;
  }

  private boolean isMarked() throws Exception {
    return Files.readString(record).contains(dir.resolve("second").toString());
  }

  @Test
  void aStoreSaysThatItWasLeftOnceAllMembersHaveMoved() throws Exception {
    first.otherStores = Set.of(NodeOwnership.digest(first.url()));
    BackupNode moved = move(first);
    assertFalse(isMarked());
    first.otherStores = Set.of(NodeOwnership.digest(first.url()));
    first.turn(moved, SERVING);
    first.timing.pass(Duration.ZERO);
    Backups outdated = first.beside("n2", 0).node().offers();
    String question = assertThrows(E2dException.class, outdated::newest).getMessage();
    assertTrue(question.contains("has moved its backups to " + first.url()), question);
    first.turn(owner, DOWN);
    first.turn(owner, SERVING);
    first.turn(owner, SERVING);
    question = assertThrows(E2dException.class, outdated::newest).getMessage();
    assertTrue(question.contains("either store may have the latest data"), question);
    assertTrue(
        owner.warnings().toString().contains("set snapshot.file here to " + first.url()),
        owner.warnings()::toString);
    first.otherStores = Set.of("");
    first.turn(owner, SERVING);
    first.turn(owner, SERVING);
    assertTrue(outdated.newest().isPresent());
    assertEquals(List.of(), owner.warnings());
  }

  @Test
  void aCopyOfALeftStoreIsPointedToTheNewSource() throws Exception {
    Bench copy = new Bench(dir.resolve("copy"));
    copy.restoreFrom = Optional.of(first.url());
    move(first);
    String question = assertThrows(E2dException.class, copy.node().backups()::newest).getMessage();
    assertTrue(question.contains("set snapshot.restoreFrom to that URL"), question);
  }

  @Test
  void anUnencryptedStoreGetsAnUnencryptedMark() throws Exception {
    first.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    move(first);
    assertTrue(isMarked());
  }

  @Test
  void aCloneThatGetsItsOwnStoreDoesNotMarkTheOriginals() throws Exception {
    move(first.beside("n2", 0xc1));
    assertFalse(isMarked());
  }

  @Test
  void aPreviousStoreThatFailsIsReportedAndMarkedLater() throws Exception {
    first.otherStores = Set.of("");
    Path old = first.folder;
    BackupNode moved = move(first);
    Files.move(old, dir.resolve("away"));
    Files.writeString(old, "not a directory");
    first.otherStores = Set.of();
    first.turn(moved, SERVING);
    first.timing.pass(Duration.ZERO);
    assertTrue(
        moved.warnings().toString().contains("cannot be marked as left"),
        moved.warnings()::toString);
    Files.delete(old);
    Files.move(dir.resolve("away"), old);
    first.timing.pass(Duration.ofMinutes(1));
    first.turn(moved, SERVING);
    first.timing.pass(Duration.ZERO);
    assertTrue(isMarked());
    assertEquals(List.of(), moved.warnings());
  }

  @Test
  void aCloneOfOlderDataRaisesNoDoubt() throws Exception {
    String stored = newest();
    Bench clone = first.beside("n2", 0xc1);
    BackupNode node = clone.node();
    first.timing.duringPause = () -> first.turn(owner, SERVING);
    clone.turn(node, SERVING);
    clone.backup(node, 50);
    assertEquals(stored, newest());
  }

  @Test
  void aMovedClusterContinuesAfterSilence() throws Exception {
    Bench moved = first.beside("n2", 0xc1);
    BackupNode node = moved.node();
    assertEquals(Verdict.ASKING, moved.turn(node, SERVING));
    assertEquals(moved.backup(node, 101).id(), newest());
  }

  @Test
  void theOwnerDeletesTheBackupsOfAnotherClusterOnlyAfterAMonth() throws Exception {
    Bench other = first.beside("n2", 0xc2);
    String id = other.backup(other.node(), 5).id();
    first.retention = new RetentionPolicy(Duration.ZERO, Duration.ZERO, Duration.ZERO, 1);
    BackupNode node = first.node();
    first.backup(node, 101);
    assertEquals(2, node.service().list().size());
    first.timing.pass(Duration.ofDays(30));
    assertEquals(id, node.service().prune(false).get(0).id());
  }

  @Test
  void aMajorityThatARecoveryGaveUpDoesNotStartBesideIt() {
    Bench recovered = first.beside("n2", 0xc1);
    recovered.etcd.term += RestoreTime.TERM_BUMP;
    BackupNode node = recovered.node();
    assertEquals(Verdict.OWNER, recovered.settle(node, SERVING));
    first.timing.duringPause = () -> recovered.turn(node, DOWN);
    assertEquals(Verdict.TAKEN, first.settle(first.node(), DOWN));
  }

  @Test
  void anUnrelatedClusterNeitherStopsTheOwnerNorReturnsWithItsData() throws Exception {
    Bench other = first.beside("n2", 0xc2);
    BackupNode node = other.node();
    assertEquals(Verdict.APART, other.turn(node, SERVING));
    assertEquals(Verdict.TAKEN, other.settle(other.node(), EMPTY));
    node.service().make(true, line -> {});
    assertEquals(Verdict.APART, first.turn(first.node(), DOWN));
  }

  @Test
  void aHigherTimelineMakesTheRecordStale() throws Exception {
    byte[] before = Files.readAllBytes(record);
    Bench next = successor();
    next.backup(next.node(), 5000);
    Files.write(record, before);
    assertEquals(Verdict.TAKEN, first.settle(first.node(), DOWN));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "{}",
        "[1]",
        "{\"owner\":{\"clu",
        "E2DSNAP\nxxxxxxxx",
        "{\"owner\":{\"cluster\":\"<b>\"}}"
      })
  void aDamagedRecordStopsNothingAndIsWrittenAgain(String content) throws Exception {
    Files.writeString(record, content);
    assertEquals(first.backup(first.node(), 101).id(), newest());
    assertEquals(Verdict.OWNER, first.turn(first.node(), DOWN));
    assertTrue(Files.readString(record).contains("\"c1\""));
  }

  @Test
  void aRecordWithoutTheKeyCountsForNothing() throws Exception {
    successor();
    first.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    assertEquals(Verdict.OWNER, first.turn(first.node(), DOWN));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "7116d5c2-gzip",
        "7116d5c2-sealed",
        "9f2437a6-zstd",
        "9f2437a6-sealed",
        "be149ace-sealed",
        "7d19fb9d-sealed",
        "9ab1348d-sealed",
        "b18ea122-sealed"
      })
  void theStoreOfAnEarlierReleaseIsTakenOverWhole(String name) throws Exception {
    Path sample = Path.of(getClass().getResource("/stored/" + name).toURI());
    FileTree.delete(first.folder);
    try (Stream<Path> files = Files.walk(sample)) {
      for (Path file : files.toList()) {
        Files.copy(file, first.folder.resolve(sample.relativize(file)));
      }
    }
    Map<String, String> before = first.files();
    Backups.Offer stored = first.node().offers().newest().orElseThrow();
    first.etcd.clusterId = stored.clusterId();
    assertEquals(Verdict.OWNER, first.turn(first.node(), SERVING));
    Bench next = successor();
    assertEquals(stored.id(), newest());
    assertTrue(first.files().entrySet().containsAll(before.entrySet()));
    assertEquals(next.backup(next.node(), 5000).id(), newest());
    assertEquals(stored.revision(), next.node().service().find(stored.id(), null).revision());
  }

  @Test
  void aSiteThatStartedWhileItsStoreFailedDoesNotTakeItBack() throws Exception {
    Bench next = successor();
    next.backup(next.node(), 5000);
    Participant.Past late =
        new Participant.Past(
            false,
            false,
            "",
            new OwnerState.Current(),
            new EtcdStart.Unchecked(first.timing.millis()),
            Set.of(),
            Optional.empty());
    Participant stale =
        new Participant(
            ClusterInstance.of(0xc1, 3, "n1"),
            SERVING,
            Participant.Intent.CLAIM,
            Participant.Place.UNKNOWN,
            late);
    BackupNode returned = first.node();
    for (int second = 0; second < 30; second++) {
      returned.ownership().turn(stale);
      first.timing.pass(Duration.ofSeconds(1));
    }
    assertEquals(Verdict.APART, returned.ownership().turn(stale).verdict());
    assertEquals(
        Verdict.ASKING, first.node().ownership().turn(stale.with(Participant.Past.NONE)).verdict());
  }

  private Optional<OwnerBookmark> bookmark() throws Exception {
    Path file = first.settings().files().ownerBookmark();
    return Files.exists(file) ? OwnerBookmark.parse(Files.readString(file)) : Optional.empty();
  }

  @Test
  void aBookmarkLastsUntilTheStoreHasAnotherOwner() throws Exception {
    Files.createDirectories(first.settings().files().home());
    first.turn(owner, SERVING);
    first.turn(owner, DOWN);
    assertEquals(record.toUri(), bookmark().orElseThrow().link().uri());
    assertEquals(
        OwnerBookmark.encode(Files.readAllBytes(record)), bookmark().orElseThrow().content());
    successor();
    first.turn(owner, DOWN);
    assertEquals(Optional.empty(), bookmark());
  }
}
