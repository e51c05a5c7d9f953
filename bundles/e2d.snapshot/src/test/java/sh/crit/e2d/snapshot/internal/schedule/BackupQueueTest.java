package sh.crit.e2d.snapshot.internal.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;

class BackupQueueTest {
  @ParameterizedTest
  @CsvSource({"FIRST_BACKUP, CHECK", "CHANGES_BROKEN, CHANGES_BROKEN"})
  void onlyAFirstBackupIsServedByOneThatHasBegun(BackupCause requested, BackupCause next)
      throws Exception {
    BackupQueue queue = new BackupQueue();
    List<BackupCause> served = new ArrayList<>();
    queue.request(requested);
    queue.serve(BackupCause.CHECK, cause -> queue.request(requested));
    queue.serve(BackupCause.CHECK, served::add);
    queue.serve(BackupCause.CHECK, served::add);
    assertEquals(List.of(next, BackupCause.CHECK), served);
  }
}
