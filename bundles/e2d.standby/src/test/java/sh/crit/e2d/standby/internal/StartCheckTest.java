package sh.crit.e2d.standby.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.standby.internal.state.StandbyMemory;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbyStore;
import sh.crit.e2d.standby.internal.state.Succession;

/** A primary starts again after a standby has taken over, and has not heard of that yet. */
class StartCheckTest {

  private static final long NEVER = Duration.ofDays(1).toSeconds();

  private final SimRegions world;
  private final StandbyParts parts;
  private final StandbyMemory memory;

  StartCheckTest(@TempDir Path dir) throws E2dException {
    world = new SimRegions(1, dir);
    SimRegion region = new SimRegion(world, "a", "");
    parts = region.machines.get(0).parts();
    memory = new StandbyMemory(new StandbyMemory.FileDisk(dir.resolve("standby.json")));
    Succession followed = Succession.NONE.followedAt(world.now()).numbered(world.now());
    assertTrue(memory.see(followed));
    var _ =
        parts
            .store()
            .replace(
                parts.store().read(region.url()),
                followed.at(Succession.Stage.SUCCEEDED, 7, "sim://b", "b"));
  }

  /** The bundle for backups, and the store, are there after these times. */
  private boolean startsReadOnly(long bundleSeconds, long storeSeconds) throws E2dException {
    StandbyStore.Timer late =
        new StandbyStore.Timer() {
          @Override
          public <T> T within(Duration limit, String url, StandbyStore.Call<T> call)
              throws E2dException {
            if (seconds() < storeSeconds) {
              throw SimRegions.failure(ErrorCode.STORAGE_UNUSABLE, "no plugin serves " + url);
            }
            return call.run();
          }
        };
    StandbyStore store =
        new StandbyStore(
            () -> seconds() < bundleSeconds ? Optional.empty() : parts.store().service().get(),
            late,
            world::now,
            Duration.ZERO);
    return new Standby(StandbyParts.of(parts.node(), parts.etcd(), store, memory))
        .isReadOnlyAtStart(EtcdLaunch.Mode.RESTART, List.of(), false);
  }

  private long seconds() {
    return world.millis() / 1000;
  }

  @Test
  void waitsForTheBundlesOnABusyMachine() throws E2dException {
    assertTrue(startsReadOnly(40, 0));
  }

  @Test
  void waitsForAStoreThatComesAfterTheBundle() throws E2dException {
    assertTrue(startsReadOnly(2, 8));
  }

  /** The store has not failed then, so the node has no excuse for serving without its record. */
  @Test
  void doesNotStartWhenThisBundleStopsMeanwhile() {
    StandbyThreads threads = new StandbyThreads();
    threads.close();
    StandbyStore store =
        new StandbyStore(parts.store().service(), threads, world::now, Duration.ZERO);
    Standby standby = new Standby(StandbyParts.of(parts.node(), parts.etcd(), store, memory));

    E2dException e =
        assertThrows(
            E2dException.class,
            () -> standby.isReadOnlyAtStart(EtcdLaunch.Mode.RESTART, List.of(), false));

    assertEquals(ErrorCode.CANCELLED, e.code());
  }

  @Test
  void servesWithoutItsStore() throws E2dException {
    assertFalse(startsReadOnly(0, NEVER));
    assertTrue(seconds() <= 10, seconds() + " s");
  }

  @Test
  void servesWithoutTheBundle() throws E2dException {
    assertFalse(startsReadOnly(NEVER, 0));
    assertTrue(seconds() <= 70, seconds() + " s");
  }
}
