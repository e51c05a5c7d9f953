package sh.crit.e2d.standby.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.standby.internal.follow.FollowedBackups;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbyStore;

class FollowedBackupsTest {

  private static final StandbyStore.Timer ANSWERS_AFTER_FIVE_MINUTES =
      new StandbyStore.Timer() {
        @Override
        public <T> T within(Duration limit, String url, StandbyStore.Call<T> call)
            throws E2dException {
          if (limit.toMinutes() < 5) {
            throw SimRegions.failure(ErrorCode.UNREACHABLE, url + " does not answer in time");
          }
          return call.run();
        }
      };

  @Test
  void aSlowStoreIsWaitedFor(@TempDir Path dir) throws E2dException {
    SimRegions world = new SimRegions(1, dir);
    SimRegion region = new SimRegion(world, "a", "");
    region.found();
    world.pass(2000);
    StandbyParts parts = region.machines.get(0).parts();
    StandbyStore slow =
        new StandbyStore(
            parts.store().service(),
            ANSWERS_AFTER_FIVE_MINUTES,
            world::now,
            Duration.ofSeconds(20));
    Backups own = slow.replication().backups(region.url());

    Backups backups =
        new FollowedBackups(StandbyParts.of(parts.node(), parts.etcd(), slow, parts.memory()), own);

    assertTrue(backups.newest().isPresent());
  }
}
