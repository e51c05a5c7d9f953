package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.spi.storage.Condition;

/** What came after a backup goes to the other store with it. */
@ExtendWith(Quiet.class)
class CopiedChainTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private BackupView base;
  private final Map<Instant, Long> times = new TreeMap<>();

  static List<BackupFormat> forms() {
    return EveryStepTest.forms();
  }

  private void prepare(BackupFormat form) throws Exception {
    world = new World(dir, form);
    world.backup();
    base = world.backup();
    for (int i = 0; i < 3; i++) {
      record();
    }
  }

  private void record() {
    world.record(1);
    times.put(world.timing.instant(), world.etcd.revision);
    world.timing.pass(Duration.ofSeconds(1));
  }

  private List<String> copy(String id) throws E2dException {
    List<String> told = new ArrayList<>();
    world.node().service().copy(id, World.OTHER, told::add);
    return told;
  }

  private BackupNode there() {
    return world.node(World.OTHER);
  }

  private void assertReaches(long revision) throws Exception {
    assertEquals(base.id() + "@" + revision, there().offers().newest().orElseThrow().id());
    for (long r = base.revision() + 1; r <= revision; r++) {
      assertEquals(world.etcd.at(r), world.fetched(there(), base.id() + "@" + r));
    }
  }

  private List<String> chunks() {
    return world.other.objects.keySet().stream().filter(n -> n.endsWith(".delta")).toList();
  }

  @ParameterizedTest
  @MethodSource("forms")
  void theCopyHasEveryRevisionAndTime(BackupFormat form) throws Exception {
    prepare(form);
    List<String> told = new ArrayList<>();
    long reported = world.node().service().copy("", World.OTHER, told::add).revision();

    assertEquals(world.etcd.revision, reported);
    assertReaches(world.etcd.revision);
    for (Map.Entry<Instant, Long> time : times.entrySet()) {
      String id = there().service().find("", time.getKey()).id();
      assertEquals(base.id() + "@" + time.getValue(), id);
    }
    assertTrue(
        told.contains(
            "the changes after backup "
                + base.id()
                + " exist there up to revision "
                + world.etcd.revision),
        told::toString);
  }

  /**
   * Changes name their backup by the hash of its object, so the database alone proves too little.
   */
  @Test
  void changesAreOnlyReplayedOnTheVeryObject() throws Exception {
    prepare(forms().get(2));
    copy("");
    String url = there().service().list().get(0).url();
    byte[] bytes = world.bytes(url);
    bytes[4] ^= 1; // the time in the header of gzip
    world.other.put(url.substring(world.other.folder.length()), bytes, Condition.NONE);
    world.other.objects.remove("etcd.snapshot");

    String id = base.id() + "@" + world.etcd.revision;
    E2dException thrown = assertThrows(E2dException.class, () -> world.fetched(there(), id));

    assertTrue(thrown.getMessage().contains("was altered"), thrown::getMessage);
  }

  @Test
  void aSecondCopyAddsTheChangesSince() throws Exception {
    prepare(forms().get(1));
    copy("");
    record();
    List<String> told = copy(base.id());

    assertTrue(told.contains("backup " + base.id() + " already exists there"), told::toString);
    assertReaches(world.etcd.revision);
    assertEquals(List.of(), copy("").stream().filter(line -> line.contains("written")).toList());
  }

  /** The newest has no changes after it yet, and those after the previous go further. */
  @Test
  void theNewestStateIsCopiedWhicheverBackupItFollows() throws Exception {
    prepare(forms().get(0));
    sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder recorder = world.recorder();
    recorder.turn(true);
    BackupView fresh = world.backup();
    world.change();
    recorder.turn(true);
    world.store.objects.keySet().removeIf(name -> name.contains(".deltas/" + fresh.id()));
    long reached = world.etcd.revision;

    copy("");

    String newest = there().offers().newest().orElseThrow().id();
    assertEquals(fresh.id() + "@" + reached, newest);
    assertEquals(world.etcd.at(reached), world.fetched(there(), newest));
    assertEquals(2, there().service().list().size());
  }

  @Test
  void aDamagedChunkEndsTheCopyAndIsReported() throws Exception {
    prepare(forms().get(0));
    String second =
        world.store.objects.keySet().stream()
            .filter(n -> n.contains(base.id() + "/00000002-"))
            .findFirst()
            .orElseThrow();
    byte[] bytes = world.bytes(world.store.folder + second);
    bytes[bytes.length / 2] ^= 1;
    world.store.put(second, bytes, Condition.NONE);

    List<String> told = copy("");

    assertTrue(told.stream().anyMatch(line -> line.contains("are usable up to")), told::toString);
    assertEquals(1, chunks().size());
    assertReaches(base.revision() + 3);
  }

  @Test
  void aDamagedChunkInTheTargetIsKeptAsideAndReplaced() throws Exception {
    prepare(forms().get(1));
    copy("");
    String second = chunks().get(1);
    byte[] bytes = world.bytes(world.other.folder + second);
    bytes[bytes.length / 2] ^= 1;
    world.other.put(second, bytes, Condition.NONE);

    copy("");

    assertReaches(world.etcd.revision);
    assertTrue(world.other.objects.containsKey(second + ".damaged"));
  }

  @Test
  void otherChangesInTheTargetAreNotReplaced() throws Exception {
    prepare(forms().get(0));
    copy("");
    Map<String, MemoryStore.Kept> before = world.other.copy();
    for (String chunk : world.store.objects.keySet().stream().toList()) {
      if (chunk.contains(base.id() + "/0000000")) {
        world.store.objects.remove(chunk);
      }
    }
    world.etcd.backTo(base.revision());
    world.etcd.set("another", "history");
    world.record(1);

    E2dException thrown = assertThrows(E2dException.class, () -> copy(base.id()));

    assertEquals(ErrorCode.PRECONDITION_FAILED, thrown.code());
    assertTrue(thrown.getMessage().contains("different changes follow"), thrown.getMessage());
    assertEquals(before, world.other.copy());
  }

  /** Without its description it still is what the changes say. */
  @Test
  void aBackupWithoutASidecarIsCopiedWithItsChanges() throws Exception {
    prepare(forms().get(2));
    world.store.put(World.FOLDER + base.id() + ".json", new byte[] {'{'}, Condition.NONE);

    copy("");

    assertReaches(world.etcd.revision);
    assertFalse(there().service().list().get(0).clusterId().isEmpty());
  }

  @Test
  void aStoreIsNotCopiedToItself() throws Exception {
    prepare(forms().get(0));
    E2dException thrown =
        assertThrows(
            E2dException.class, () -> world.node().service().copy("", World.URL, line -> {}));
    assertEquals(ErrorCode.BAD_USAGE, thrown.code());
    assertTrue(thrown.getMessage().contains("already has the backup"), thrown.getMessage());
  }
}
