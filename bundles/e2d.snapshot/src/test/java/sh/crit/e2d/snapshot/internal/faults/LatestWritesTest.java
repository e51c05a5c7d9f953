package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.Snapshots;

/** What is taken from the store as the newest state has the latest writes, or says that not. */
@ExtendWith(Quiet.class)
class LatestWritesTest {
  private final List<String> told = new ArrayList<>();

  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private Snapshots service;

  @BeforeEach
  void record() throws E2dException {
    world = new World(dir, EveryStepTest.forms().get(0));
    world.backup();
    world.record(1);
    service = world.node().service();
  }

  @Test
  void writesThatTheStoreLacksAreBackedUp() throws Exception {
    world.change();
    service.catchUp(told::add);

    assertEquals(world.etcd.revision, service.find("", null).revision());
  }

  @Test
  void aTimeAfterTheEndOfTheStoreIsRefusedUntilTheStoreHasCaughtUp() throws Exception {
    world.deltaInterval = Duration.ofSeconds(10);
    Snapshots follower = world.node().service();
    world.change();
    Instant time = world.timing.instant();
    long written = world.etcd.revision;

    String why = assertThrows(E2dException.class, () -> follower.find("", time)).getMessage();
    assertTrue(why.contains("is not known yet, because the store ends at revision"), why);

    world.record(1);
    assertTrue(follower.find("", time).revision() >= written);
  }

  @Test
  void theRevisionOfABackupIsReplayedFromTheBackupBefore() throws Exception {
    String first = service.list().get(0).id();
    long revision = world.etcd.revision;
    world.backup();
    assertEquals(2, service.list().size());
    assertEquals(first + "@" + revision, service.find(service.stateAt(revision), null).id());
  }

  @Test
  void recordedChangesNeedNoBackup() throws Exception {
    service.catchUp(told::add);

    assertEquals(1, world.list().size());
    assertEquals(List.of(), told);
  }

  @Test
  void withoutAQuorumTheStoreIsTakenAsItIs() throws Exception {
    world.change();
    world.etcd.quorum = false;
    service.catchUp(told::add);

    assertTrue(told.get(0).startsWith("the cluster does not answer"), told::toString);
  }

  @Test
  void aStoreThatTakesNothingIsRefused() {
    world.change();
    world.steps.plan(Fault.FULL, 1);

    String why = assertThrows(E2dException.class, () -> service.catchUp(told::add)).getMessage();
    assertTrue(why.startsWith("the store lacks the latest writes, and a backup"), why);
  }

  @Test
  void theStateOfAnotherClusterIsRefused() {
    world.etcd.clusterId++;

    String why = assertThrows(E2dException.class, () -> service.catchUp(told::add)).getMessage();
    assertTrue(why.contains("its newest backup is from another cluster"), why);
  }

  @Test
  void aCopyAndAnUnpackedStateSayWhatTheyLack() throws Exception {
    world.change();
    service.copy("", World.OTHER, told::add);
    service.unpack("", null, dir.resolve("unpacked"), told::add);

    assertEquals(2, told.stream().filter(line -> line.contains("run e2d snapshot first")).count());
  }
}
