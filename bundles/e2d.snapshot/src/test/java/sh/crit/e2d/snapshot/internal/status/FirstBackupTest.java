package sh.crit.e2d.snapshot.internal.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.snapshot.BackupView;

/** What a new cluster says before and just after its first backup. */
class FirstBackupTest {

  @Test
  void theWaitIsNoWarningUntilChangesAreOverdue() {
    BackupStatus status =
        new BackupStatus(
            "file:///b", Duration.ofHours(1), false, InstantSource.fixed(Instant.EPOCH));
    status.recorded("", BackupState.FIRST_BACKUP_AWAITED);
    assertEquals(List.of(), Notice.messages(status.notices(Instant.EPOCH, false)));

    status.changesOverdue("revision 2 is late");
    assertEquals(
        List.of("changes between backups are not stored: " + BackupState.FIRST_BACKUP_AWAITED),
        Notice.messages(status.notices(Instant.EPOCH, false)));
  }

  @Test
  void theAgeOfARecentBackupIsNotRoundedToZero() {
    Instant now = Instant.EPOCH.plusSeconds(53);
    BackupStatus status =
        new BackupStatus("file:///b", Duration.ofHours(1), false, InstantSource.fixed(now));
    String made = Instant.EPOCH.toString();
    BackupView first =
        new BackupView("1", "", made, 1, 1, 1, "", "", "", "", "", "", "", "", "", "", false);
    status.recordListing(first, Optional.empty(), List.of());
    status.recordResult(BackupStatus.Topic.BACKUP, "no space");

    assertEquals(
        List.of("the last backup failed: no space; the newest is less than a minute old"),
        Notice.messages(status.notices(now, false)));
  }
}
