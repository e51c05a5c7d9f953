package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.spi.storage.Condition;

/** Whatever the store is like, a restore succeeds or names a command that ends its attempts. */
@ExtendWith(Quiet.class)
class RestoreEndsTest {
  private static final String PUBLISHED = "etcd.snapshot";

  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private BackupNode node;
  private BackupView first;
  private BackupView second;
  private String failure = "";

  @BeforeEach
  void record() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    first = world.backup();
    world.record(1);
    second = world.node().service().make(false, line -> {});
    world.record(3);
    node = world.node();
  }

  /** Tries as core does, and returns what is restored; empty if it keeps failing. */
  private Optional<ModelEtcd.State> restore() throws Exception {
    for (int attempt = 0; attempt < 5; attempt++) {
      try {
        return Optional.of(world.fetched(node, node.offers().newest().orElseThrow().id()));
      } catch (E2dException e) {
        failure = e.getMessage();
      }
    }
    return Optional.empty();
  }

  private void expectRestored(long revision) throws Exception {
    assertEquals(Optional.of(world.etcd.at(revision)), restore(), failure);
  }

  private void expectRestoredByTheNamedCommand(long revision) throws Exception {
    assertEquals(Optional.empty(), restore());
    assertTrue(failure.contains("is archived") && failure.contains(": e2d restore "), failure);
    assertFalse(node.offers().choice().orElseThrow().required());
    node.offers().release(failure.substring(failure.lastIndexOf(' ') + 1));
    expectRestored(revision);
  }

  private void deleteButList(String part) {
    for (String name : List.copyOf(world.store.objects.keySet())) {
      if (name.contains(part)) {
        world.store.stillListed.add(world.store.objects.remove(name).object());
      }
    }
  }

  @Test
  void aBackupHasMoreThanAllChangesAfterIt() throws Exception {
    world.etcd.beforeSnapshot = world::change;
    BackupView ahead = world.backup();
    ModelEtcd.State all = world.etcd.at(world.etcd.revision);
    world.etcd.backTo(ahead.revision() + 1);
    world.recorder().turn(true);
    String between = ahead.id() + "@" + (ahead.revision() + 1);
    assertThrows(E2dException.class, () -> world.fetched(world.node(), between));

    assertEquals(between, node.offers().newest().orElseThrow().id());
    assertEquals(Optional.of(all), restore(), failure);
    assertEquals(all.revision(), node.service().testRestore("", line -> {}).revision());
    node.service().unpack("", null, dir.resolve("to"), line -> {});
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDeletedBackupIsStillListed(boolean published) throws Exception {
    deleteButList(second.id() + ".db");
    if (!published) {
      world.store.objects.remove(PUBLISHED);
    }
    expectRestored(world.etcd.revision);
  }

  @Test
  void theChangesAfterADeletedObjectAreRestored() throws Exception {
    world
        .store
        .objects
        .keySet()
        .removeIf(n -> n.contains(second.id() + ".db") || n.equals(PUBLISHED));
    expectRestored(world.etcd.revision);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDeletedChunkIsStillListed(boolean readBefore) throws Exception {
    if (readBefore) {
      node.service().find("", null);
    }
    deleteButList(second.id() + "/00000003-");
    expectRestored(world.etcd.revision - 3);
    assertTrue(node.warnings().toString().contains("has been deleted"));
  }

  @Test
  void anArchivedBackupIsReadFromItsPublishedCopy() throws Exception {
    world.store.archived = name -> name.contains(".db") || name.endsWith("newest.json");
    expectRestored(world.etcd.revision);
  }

  @Test
  void theOperatorMayPassOverABackupThatIsNotServed() throws Exception {
    world.store.archived = name -> name.contains(second.id() + ".db") || name.equals(PUBLISHED);
    expectRestoredByTheNamedCommand(world.etcd.revision);
    assertTrue(failure.contains("e2d restore " + first.id() + "@"), failure);
  }

  @Test
  void orTheChangesThatAreNotServed() throws Exception {
    world.store.archived = name -> name.contains(second.id() + "/00000002-");
    expectRestoredByTheNamedCommand(second.revision());
  }

  @Test
  void orFixTheStore() throws Exception {
    world.store.archived = name -> name.contains(second.id() + "/00000002-");
    assertEquals(Optional.empty(), restore());
    world.store.archived = name -> false;
    expectRestored(world.etcd.revision);
    assertEquals(Optional.empty(), node.offers().choice());
  }

  @Test
  void changesAreNotGivenUpForABackupWhoseDatabaseAloneIsIntact() throws Exception {
    world.form =
        BackupFormat.unpadded(
            BackupFormat.Family.OWN, false, new CompressionSettings(Compression.GZIP, 1));
    world.store.objects.clear();
    world.backup();
    world.record(1);
    BackupView packed = world.node().service().make(false, line -> {});
    world.record(1);
    byte[] bytes = world.bytes(packed.url());
    bytes[5] ^= 1; // the time in the header of gzip
    world.store.put(packed.url().substring(world.store.folder.length()), bytes, Condition.NONE);
    world.store.objects.remove(PUBLISHED);
    node = world.node();
    expectRestored(world.etcd.revision);
  }
}
