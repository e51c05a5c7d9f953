package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.spi.storage.Condition;

/** The newest keys can be had only with users that have been changed since. */
@ExtendWith(Quiet.class)
class PreviousUsersTest {
  private static final String PREVIOUS = "outdated users and roles";

  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private Recorder recorder;
  private BackupView first;
  private long before;

  @BeforeEach
  void record() throws Exception {
    world = new World(dir, EveryStepTest.forms().get(0));
    first = world.backup();
    recorder = world.recorder();
    write();
    before = world.etcd.revision;
  }

  private void write() {
    world.change();
    recorder.turn(true);
  }

  /** Makes a backup and records changes after it. */
  private String backUp() throws E2dException {
    world.timing.pass(Duration.ofSeconds(30));
    String id = world.node().service().make(false, line -> {}).id();
    recorder.noteNewBackup();
    write();
    write();
    return id;
  }

  private void delete(String part) {
    world.store.objects.keySet().removeIf(name -> name.contains(part));
  }

  private void damage(String part) throws E2dException {
    for (String name : List.copyOf(world.store.objects.keySet())) {
      if (name.contains(part) || name.equals("etcd.snapshot")) {
        byte[] bytes = world.bytes(world.store.folder + name);
        bytes[bytes.length * 2 / 3] ^= 1;
        world.store.put(name, bytes, Condition.NONE);
      }
    }
  }

  private void describe(String backup, UnaryOperator<Entry> change) throws E2dException {
    new Catalog(new MemoryStore(world.store), new CatalogCache()).update(backup, change);
  }

  /** Restores as core does, and returns the state; throws why nothing is offered. */
  private String restore(BackupNode node) throws Exception {
    for (int attempt = 0; attempt < 6; attempt++) {
      String id = node.offers().newest().orElseThrow().id();
      try {
        assertFalse(world.fetched(node, id).keys().isEmpty());
        return id;
      } catch (E2dException e) {
        world.problems.add(e.getMessage());
      }
    }
    throw new AssertionError(world.problems);
  }

  private String question(BackupNode node) {
    String asked = assertThrows(E2dException.class, () -> restore(node)).getMessage();
    assertTrue(asked.contains(PREVIOUS) && asked.lines().count() == 1, asked);
    assertEquals(asked, node.offers().choice().orElseThrow().why());
    return asked;
  }

  private String state(long revision) {
    return first.id() + "@" + revision;
  }

  @Test
  void theOperatorChoosesIfTheClusterIsLostBeforeTheNextBackup() throws Exception {
    world.etcd.authVersion++;
    write();
    BackupNode node = world.node();
    String newest = state(world.etcd.revision);

    assertEquals(
        "backup %s has authentication disabled and outdated users and roles, so anybody can read its keys: they were changed after revision %s; to restore the newest keys anyway: e2d restore %s; to restore the state of revision %s, without the later writes: e2d restore %s"
            .formatted(newest, before, newest, before, state(before)),
        question(node));
    assertEquals(Optional.of(newest), node.offers().withheld());

    for (String chosen : List.of(state(before), newest, first.id())) {
      node.offers().release(chosen);
      assertEquals(chosen, restore(node));
      assertTrue(node.offers().choice().orElseThrow().made());
    }
    assertTrue(node.warnings().toString().contains(PREVIOUS));
  }

  @Test
  void theNoteIsStoredBeforeTheChunk() {
    world.etcd.authVersion++;
    write();
    List<String> inOrder =
        world.store.objects.values().stream()
            .map(MemoryStore.Kept::object)
            .sorted(Comparator.comparingLong(object -> -Long.parseLong(object.version())))
            .map(object -> object.name().replaceAll(".*\\.", ""))
            .filter(List.of("users", "delta")::contains)
            .toList();
    assertEquals(List.of("delta", "users", "delta"), inOrder);
  }

  @Test
  void aChangeWithoutLaterWritesLeavesOneChoice() {
    world.etcd.authVersion += 2;
    recorder.turn(true);
    assertTrue(question(world.node()).endsWith("it anyway: e2d restore " + state(before)));
  }

  @Test
  void aChoiceDoesNotHoldForLaterWritesOrBackups() throws Exception {
    world.etcd.authVersion++;
    write();
    BackupNode node = world.node();
    question(node);
    node.offers().release(state(before));
    write();
    question(node);
    node.offers().release(state(before));
    String later = backUp();

    assertEquals(later + "@" + world.etcd.revision, restore(node));
    assertEquals(Optional.empty(), node.offers().choice());
    assertEquals(Optional.empty(), node.offers().withheld());
  }

  @ParameterizedTest
  @ValueSource(strings = {"damaged", "contradicted", "deleted", "undescribed", "missing"})
  void theLaterBackupIsOfNoUse(String why) throws Exception {
    world.etcd.authVersion++;
    String later = backUp();
    switch (why) {
      case "damaged" -> damage(later + ".db");
      case "contradicted" -> describe(later, entry -> entry.contradicted("n1"));
      case "deleted" -> delete(later);
      case "undescribed" -> damage(later + ".");
      default -> {
        delete(later + ".db");
        world.store.objects.remove("etcd.snapshot");
      }
    }
    assertTrue(question(world.node()).contains("e2d restore " + state(before)));

    // An earlier version writes no notes, so only a description tells.
    delete(".users");
    if (!List.of("deleted", "undescribed").contains(why)) {
      assertTrue(question(world.node()).endsWith("e2d restore " + first.id()));
    }
  }

  @Test
  void aBackupNotesTheChangeWhereNothingIsRecorded() throws Exception {
    world.etcd.authVersion++;
    delete(world.backup().id());
    question(world.node());
  }

  @ParameterizedTest
  @ValueSource(strings = {"damaged", "unlisted", "without a description"})
  void aNoteCountsAlsoIfItIs(String how) throws Exception {
    world.etcd.authVersion++;
    write();
    switch (how) {
      case "damaged" -> damage(".users");
      case "unlisted" -> world.store.unlisted = name -> name.endsWith(".users");
      default -> damage(".json");
    }
    question(world.node());
  }

  @Test
  void aChangeCountsThatIsNotedBesideThePreviousBackup() throws Exception {
    world.etcd.authVersion++;
    write();
    world.timing.pass(Duration.ofSeconds(5));
    String later = world.node().service().make(false, line -> {}).id();
    assertTrue(restore(world.node()).startsWith(later));

    world.etcd.authVersion += 2;
    write();
    assertFalse(world.store.objects.containsKey(World.FOLDER + later + ".users"));
    assertTrue(question(world.node()).endsWith("e2d restore " + later));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aPreviousTimelineIsUsedOnlyWithTheSameUsers(int changes) throws Exception {
    world.etcd.restored(world.etcd.at(before));
    world.etcd.authVersion += changes;
    world.timing.pass(Duration.ofMinutes(1));
    damage(world.node().service().make(true, line -> {}).id() + ".db");
    delete(".users");
    if (changes == 0) {
      assertEquals(state(before), restore(world.node()));
    } else {
      assertTrue(question(world.node()).endsWith("it anyway: e2d restore " + state(before)));
    }
  }

  @Test
  void nothingWaitsIfUsersChangedOnlyBeforeTheBackupThatIsUsed() throws Exception {
    world.etcd.authVersion++;
    String second = backUp();
    damage(backUp() + ".db");
    assertEquals(second + "@" + world.etcd.revision, restore(world.node()));
  }

  @Test
  void aBackupWhoseUsersAreUnknownIsRestored() throws Exception {
    world.etcd.authVersion = 0;
    world.store.objects.clear();
    String old = world.backup().id();
    world.etcd.authVersion = 4;
    damage(world.backup().id() + ".db");
    assertEquals(old, restore(world.node()));

    world.etcd.authVersion = 6;
    damage(world.backup().id() + ".db");
    question(world.node());
  }

  @Test
  void ordersSaySoAlsoIfOnlyTheMemberKnows() throws Exception {
    Instant then = world.timing.instant();
    assertEquals("", world.node().service().find("", then).base().problem());
    world.etcd.authVersion++;

    assertTrue(world.node().service().find("", then).base().problem().contains(PREVIOUS));
    assertTrue(world.node().service().find(first.id(), null).base().problem().contains(PREVIOUS));
    List<String> lines = new ArrayList<>();
    world.node().service().unpack("", null, dir.resolve("to"), lines::add);
    assertTrue(lines.toString().contains(PREVIOUS), lines.toString());
  }

  @Test
  void aCopyOfAPreviousBackupWaitsToo() throws Exception {
    world.etcd.authVersion++;
    backUp();
    delete(".users");
    List<String> lines = new ArrayList<>();
    world.node().service().copy(first.id(), World.OTHER, lines::add);
    assertTrue(lines.toString().contains(PREVIOUS), lines.toString());
    question(world.node(World.OTHER));

    assertEquals("", world.node().service().copy("", World.OTHER, line -> {}).problem());
    assertEquals(
        world.etcd.revision, world.node(World.OTHER).offers().newest().orElseThrow().revision());
  }

  @Test
  void aRecoveryBundleGetsABackupWithTheNewUsers() throws Exception {
    world.etcd.authVersion++;
    world.node().service().catchUp(line -> {});
    assertEquals("", world.node().service().find("", null).base().problem());
  }

  @Test
  void aStandbyLearnsOfNewUsersWithTheFirstWriteAfterThem() throws Exception {
    Replication standby = world.node().replication();
    long previous = standby.ownUsers();
    Replication.Tail tail = standby.tail(World.URL, standby.history(World.URL, first.id()));
    write();
    assertTrue(tail.after(world.etcd.revision - 1, true).isPresent());
    assertEquals(previous, tail.users());

    long before = world.etcd.revision;
    world.etcd.authVersion++;
    write();
    assertTrue(tail.after(before, true).isPresent());
    assertEquals(previous + 1, tail.users());
    assertEquals(new Replication.Users(previous, previous + 1), standby.users(World.URL));
    assertEquals(world.etcd.revision, standby.backups(World.URL).newest().orElseThrow().revision());

    backUp();
    assertEquals(new Replication.Users(previous + 1, previous + 1), standby.users(World.URL));
  }

  @Test
  void theNoteOfADeletedBackupIsPruned() throws Exception {
    world.etcd.authVersion++;
    backUp();
    delete(first.id() + ".json");
    world.timing.pass(Duration.ofHours(25));
    world.backup();
    world.timing.pass(Duration.ofHours(1));
    world.node().service().prune(false);
    assertFalse(world.store.objects.containsKey(World.FOLDER + first.id() + ".users"));
  }
}
