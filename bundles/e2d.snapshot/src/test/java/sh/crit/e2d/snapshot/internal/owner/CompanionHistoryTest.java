package sh.crit.e2d.snapshot.internal.owner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.ownership.node.Participant.Role.SERVING;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.ownership.history.DivergedSource;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.Timeline;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.TestChunks;

class CompanionHistoryTest {
  private static final long EXPORTED = 31_000_000_000_000L;

  @TempDir Path dir;
  private Bench production;
  private String stored;

  @BeforeEach
  void backUp() throws Exception {
    production = new Bench(dir);
    production.companion = true;
    // As with a database that is too large to be hashed.
    production.etcd.proves = false;
    Files.createDirectories(production.settings().files().home());
    stored = production.backup(production.node(), 100).id();
  }

  private String newest() throws Exception {
    return production.node().offers().newest().orElseThrow().id();
  }

  private Bench restoredFromExport(long clusterId) throws Exception {
    try (Catalog catalog =
        new Catalog(production.stores.open(production.url()), new CatalogCache())) {
      ChunkStore chunks = TestChunks.store(SampleSnapshots.CIPHER, SampleSnapshots.KEY, false);
      assertEquals(
          Optional.empty(),
          new ExportMarks(chunks, catalog).add(catalog.listing().best().orElseThrow(), EXPORTED));
    }
    Bench restored = production.beside("n2", clusterId);
    restored.etcd.term = 2;
    return restored;
  }

  @ParameterizedTest
  @ValueSource(longs = {0xc1, 0xc2})
  void anEmptiedClusterStaysApartUntilAnOrder(long id) throws Exception {
    production.etcd.clusterId = id;
    production.backup(production.node(), 1);
    BackupNode restarted = production.node();
    production.backup(restarted, 500);
    assertEquals(stored, newest());
    assertTrue(restarted.service().state().problem().contains("lost its data"));
    assertEquals(restarted.service().make(true, line -> {}).id(), newest());
    assertEquals("", restarted.service().state().problem());
  }

  @Test
  void theLivingClusterGoesOnBesideAWipedMemberWithItsId() throws Exception {
    Bench wiped = production.beside("n2", 0xc1);
    BackupNode node = wiped.node();
    wiped.backup(node, 1);
    wiped.backup(node, 150);
    String next = production.backup(production.node(), 200).id();
    wiped.backup(node, 900);
    assertEquals(next, newest());
    assertEquals(next, production.node().service().find("", production.timing.instant()).id());
  }

  @ParameterizedTest
  @ValueSource(longs = {0xc1, 0xc2})
  void anExportTakesTheStoreOfAnUnresponsiveOwner(long id) throws Exception {
    Bench restored = restoredFromExport(id);
    assertEquals(restored.backup(restored.node(), EXPORTED + 5).id(), newest());
  }

  @ParameterizedTest
  @ValueSource(longs = {0xc1, 0xc2})
  void aRehearsalNeverTakesItOnceTheOwnerHasAnswered(long id) throws Exception {
    Bench rehearsal = restoredFromExport(id);
    BackupNode owner = production.node();
    production.timing.duringPause = () -> production.turn(owner, SERVING);
    rehearsal.backup(rehearsal.node(), EXPORTED + 5);
    assertTrue(owner.service().state().problem().contains("(node n2) also uses it"));
    production.timing.duringPause = () -> {};
    String own = rehearsal.backup(rehearsal.node(), EXPORTED + 6).id();
    assertEquals(stored, newest());
    String refusal =
        assertThrows(
                E2dException.class,
                () ->
                    rehearsal.node().service().export("", "", dir.resolve("export.db"), line -> {}))
            .getMessage();
    assertTrue(refusal.contains(stored + " for the owner's") && refusal.contains(own), refusal);
  }

  @Test
  void aHighRevisionAloneGivesNoRight() throws Exception {
    Bench other = production.beside("n2", 0xc2);
    other.backup(other.node(), EXPORTED);
    assertEquals(stored, newest());
  }

  @ParameterizedTest
  @CsvSource({
    "some writes, 1010, 2, 5020, true",
    "millions of writes, 9001000, 3, 9005000, true",
    "a new log, 1010, 2, 4, false",
    "a raised revision, 31000000000000, 2, 6000, false",
    "a restore half a minute after another, 34001000, 2, 5001, false"
  })
  void recognisesARestoreThatKeepsTheId(
      String what, long revision, long term, long index, boolean goesOn) {
    assertEquals(
        goesOn,
        CompanionHistory.isContinuation(origin(1000, 2, 5000), origin(revision, term, index)),
        what);
  }

  private static Origin origin(long revision, long term, long index) {
    return new Origin(7, revision, term, index, "", "", Timeline.FIRST, 0, DivergedSource.UNKNOWN);
  }

  @Test
  void anEmptiedClusterWithTheIdOfAPreviousOwnerDoesNotReturn() throws Exception {
    Bench restored = restoredFromExport(0xc2);
    String last = restored.backup(restored.node(), EXPORTED + 5).id();
    production.backup(production.node(), 1);
    production.backup(production.node(), 500);
    assertEquals(last, newest());
  }

  @Test
  void anElectionDoesNotProveThatTheRightDiskIsBack() throws Exception {
    BackupNode node = production.node();
    production.etcd.term = 2;
    production.backup(node, 1);
    production.etcd.term = 4;
    production.backup(node, 101);
    assertEquals(stored, newest());
  }
}
