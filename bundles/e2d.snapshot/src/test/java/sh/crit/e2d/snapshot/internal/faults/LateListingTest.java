package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.merge.ChunkMerger;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.spi.storage.StoredObject;

/** A store has objects that its listings do not show yet, as Swift may for minutes. */
@ExtendWith(Quiet.class)
class LateListingTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private String first;

  @BeforeEach
  void record() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    first = world.backup().id();
    world.record(3);
  }

  private void expectEverythingRestored() throws Exception {
    BackupNode node = world.node();
    String newest = node.offers().newest().orElseThrow().id();
    assertEquals(world.etcd.at(world.etcd.revision), world.fetched(node, newest));
    assertEquals(List.of(), node.warnings());
    assertEquals(newest, world.node().service().find("", null).id());
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2", "3", "[23]", "[123]"})
  void chunksAreAskedForByName(String numbers) throws Exception {
    world.store.unlisted = name -> name.matches(".*/0000000" + numbers + "-.*");
    expectEverythingRestored();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5, 16})
  void aMergedChunkIsAskedForToo(int originalsUnlisted) throws Exception {
    world.record(15);
    List<StoredObject> before = new MemoryStore(world.store).list("etcd.snapshot.deltas/");
    ChunkStore chunks = new ChunkStore(SampleSnapshots.keys(), world.form, dir);
    ChunkMerger merger = new ChunkMerger(new Chains(chunks), chunks, world.timing);
    for (int round = 0; round < 3; round++) {
      world.timing.pass(Duration.ofMinutes(10));
      merger.run(
          new Catalog(new MemoryStore(world.store), new CatalogCache()), world.etcd.clusterId);
    }
    List<StoredObject> deleted =
        before.stream().filter(chunk -> !world.store.objects.containsKey(chunk.name())).toList();
    assertEquals(16, deleted.size());
    world.store.stillListed.addAll(deleted.subList(originalsUnlisted, 16));
    world.store.unlisted = name -> name.endsWith(".merged");
    expectEverythingRestored();
  }

  @Test
  void aCopyHasThemToo() throws Exception {
    world.store.unlisted = name -> name.contains("/00000003-");
    world.node().service().copy("", World.OTHER, line -> {});
    assertEquals(
        world.etcd.revision, world.node(World.OTHER).offers().newest().orElseThrow().revision());
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  void theChangesAfterALaterBackupAreFound(String firstUnlisted) throws Exception {
    String later = world.node().service().make(false, line -> {}).id();
    world.record(2);
    new Catalog(new MemoryStore(world.store), new CatalogCache())
        .update(later, entry -> entry.failed("is damaged"));
    world.store.unlisted = name -> name.matches(".*" + later + "/0+[2" + firstUnlisted + "]-.*");
    expectEverythingRestored();
  }

  @Test
  void theChangesThatWentOnAfterThePreviousBackupAreFound() throws Exception {
    Recorder unaware = world.recorder();
    unaware.turn(true);
    world.timing.pass(Duration.ofSeconds(5));
    world.node().service().make(false, line -> {});
    world.change();
    unaware.turn(true);
    unaware.end();
    assertTrue(world.store.objects.keySet().toString().contains(first + "/00000004-"));
    world.store.unlisted = name -> name.contains("/00000004-");
    expectEverythingRestored();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".json", ".db"})
  void theBackupThatWasPublishedLastIsFound(String unlisted) throws Exception {
    String later = world.backup().id();
    world.record(1);
    world.store.objects.keySet().removeIf(name -> name.contains(first + "/"));
    world.store.unlisted = name -> name.contains(later + unlisted);
    expectEverythingRestored();
  }

  @Test
  void aRestoreSaysThatThisBackupIsGone() throws Exception {
    String later = world.backup().id();
    world.store.objects.keySet().removeIf(name -> name.contains(later));
    BackupNode node = world.node();
    assertTrue(node.offers().newest().orElseThrow().id().startsWith(first));
    assertTrue(node.warnings().toString().contains(later), node.warnings().toString());
  }
}
