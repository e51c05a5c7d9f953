package sh.crit.e2d.keyspace.internal.companion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.TemporaryFile;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.KeyRecord;

class ChangeLogTest {

  @TempDir Path dir;

  @Test
  void aRevisionInSeveralBlocksIsReadWhole() throws IOException {
    Bytes large = Bytes.of(new byte[200 << 10]);
    List<EtcdChanges.Change> changes = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      changes.add(new EtcdChanges.Put(Bytes.of("key" + i), large, 7, 3, i + 1));
    }
    changes.add(new EtcdChanges.Put(Bytes.of("empty"), Bytes.of(""), 0, 11, 1));
    changes.add(new EtcdChanges.Delete(Bytes.of("gone")));
    try (ChangeLog log =
        new ChangeLog(new TemporaryFile.Disk(DiskReserve.forRepair(dir), false).unnamed())) {
      for (long revision = 10; revision <= 12; revision++) {
        log.append(new EtcdChanges.Revision(revision, Instant.EPOCH, changes));
      }
      List<EtcdChanges.Change> read = new ArrayList<>();
      for (ChangeLog.Block block : log.blocks(11, 11)) {
        log.read(block).stream()
            .filter(each -> each.record().revision() == 11)
            .forEach(each -> read.add(change(each)));
      }
      assertEquals(changes, read);
      assertTrue(log.blocks(11, 11).size() < log.blocks(0, 12).size());
    }
  }

  private static EtcdChanges.Change change(ChangeLog.Logged logged) {
    KeyRecord record = logged.record();
    return record.deletion()
        ? new EtcdChanges.Delete(record.key())
        : new EtcdChanges.Put(
            record.key(), logged.value(), record.lease(), record.created(), record.version());
  }
}
