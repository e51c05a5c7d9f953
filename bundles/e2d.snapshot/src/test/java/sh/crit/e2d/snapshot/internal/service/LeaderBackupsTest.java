package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;

class LeaderBackupsTest {
  @TempDir Path dir;

  private int backupsIfRequestedDuringTheFirst(Consumer<LeaderBackups> request) throws Exception {
    Bench bench = new Bench(dir);
    bench.interval = Duration.ofDays(1);
    SnapshotService service = bench.node().service();
    OwnMember member = new OwnMember(bench.etcd, bench.etcd, FakeEtcd.ENDPOINT, () -> "n1");
    LeaderBackups leader = new LeaderBackups(bench.settings(), service, member, Optional.empty());
    bench.etcd.duringSnapshot =
        () -> {
          bench.etcd.duringSnapshot = () -> {};
          request.accept(leader);
        };
    leader.start(
        job -> {
          Schedule schedule = new Schedule(job, bench.timing, () -> 0.5);
          schedule.start();
          return schedule;
        },
        () -> true,
        new BackupStatus("file:///b", bench.interval, false, bench.timing));
    for (int second = 0; second < 300; second++) {
      bench.etcd.revision++;
      bench.timing.pass(Duration.ofSeconds(1));
    }
    return service.list().size();
  }

  @Test
  void aFirstBackupThatHasBegunIsNotMadeAgain() throws Exception {
    assertEquals(1, backupsIfRequestedDuringTheFirst(LeaderBackups::first));
  }

  @Test
  void anyOtherRequestGetsALaterBackup() throws Exception {
    assertEquals(2, backupsIfRequestedDuringTheFirst(LeaderBackups::soon));
  }
}
