package sh.crit.e2d.etcd.data.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.data.internal.wal.LogBuilder;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.DataDescriptor.State;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.etcd.ProtoMessage;

/** A log that the test builds, before etcd has written anything to its database. */
class LogWithoutDatabaseTest {
  @TempDir Path dir;
  private LogBuilder log;

  @BeforeEach
  void begin() throws Exception {
    log = new LogBuilder(Files.createDirectories(dir.resolve("member/wal"))).begin();
  }

  private DataDescriptor inspect() {
    return new EtcdDataDirectory(new NodeFiles(dir), Clock.systemUTC()).inspect();
  }

  private void addition(long index, long id, String context) {
    byte[] change = new ProtoMessage().number(2, 0).number(3, id).text(4, context).build();
    log.entry(1, 3, index, new ProtoMessage().bytes(4, change).build());
  }

  private static String json(long id, String name) {
    return "{\"id\":"
        + id
        + ",\"peerURLs\":[\"http://"
        + name
        + ":2380\"],\"name\":\""
        + name
        + "\"}";
  }

  @Test
  void onlyCommittedChangesCount() throws Exception {
    addition(1, LogBuilder.MEMBER, json(LogBuilder.MEMBER, "a"));
    addition(2, 7, json(7, "b"));
    addition(3, 8, json(8, "c"));
    log.state(4, 2).segment(0, 0);

    DataDescriptor found = inspect();

    assertEquals(State.INTACT, found.state(), found.detail());
    assertEquals(List.of("b", "a"), found.members().stream().map(Member::name).toList());
    assertEquals("a", found.memberName());
    assertEquals(LogBuilder.MEMBER, found.memberId());
    assertEquals(LogBuilder.CLUSTER, found.clusterId());
    assertEquals(4, found.term());
    assertEquals(3, found.index());
    assertEquals(0, found.revision());
  }

  @Test
  void aLogWithoutEntriesIsIntactAndHasNoMembers() throws Exception {
    log.segment(0, 0);

    DataDescriptor found = inspect();

    assertEquals(State.INTACT, found.state(), found.detail());
    assertEquals(0, found.index());
    assertEquals(0, found.term());
    assertEquals(List.of(), found.members());
  }

  @Test
  void anUnreadableCommittedChangeIsCorrupt() throws Exception {
    addition(1, 7, "{");
    log.state(1, 1).segment(0, 0);

    DataDescriptor found = inspect();

    assertEquals(State.CORRUPT, found.state());
    assertTrue(found.detail().contains("entry 1"), found.detail());
  }

  @Test
  void aPurgedLogCannotReplaceTheDatabase() throws Exception {
    log.snapshot(99, 1).entry(1, 100, "x").state(1, 100).segment(3, 100);

    DataDescriptor found = inspect();

    assertEquals(State.CORRUPT, found.state());
    assertTrue(found.detail().contains("snap/db: is missing or empty"), found.detail());
  }

  @Test
  void anUnfinishedLogIsAbsentUnlessItHasEntries() throws Exception {
    Path unfinished = Files.createDirectories(dir.resolve("member/wal.tmp"));

    new LogBuilder(unfinished).begin().segment(0, 0);
    assertEquals(State.ABSENT, inspect().state());

    new LogBuilder(unfinished).begin().entry(1, 1, "x").segment(0, 0);
    assertEquals(State.CORRUPT, inspect().state());
  }
}
