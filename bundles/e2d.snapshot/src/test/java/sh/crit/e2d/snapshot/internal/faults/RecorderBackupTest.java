package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainTail;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.stubs.EtcdChangesStub;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.snapshot.internal.testing.TestChunks;

/** A backup does not interrupt the recording, and a standby gets every revision around it. */
@ExtendWith(Quiet.class)
class RecorderBackupTest {
  private final List<BackupCause> causes = new ArrayList<>();

  private final ChunkStore chunks =
      TestChunks.store(SampleSnapshots.CIPHER, SampleSnapshots.KEY, false);

  /** For each watch, how many past revisions etcd had to send. */
  private final List<Long> backlogs = new ArrayList<>();

  @TempDir(factory = MemoryDir.class)
  Path dir;

  private long unreadable;
  private World world;
  private Recorder recorder;

  @BeforeEach
  void create() {
    world = new World(dir, EveryStepTest.forms().get(0));
    recorder = recorder();
  }

  private Catalog open() {
    return new Catalog(new MemoryStore(world.store), new CatalogCache());
  }

  private Recorder recorder() {
    OwnMember member = new OwnMember(world.etcd, world.etcd, () -> FakeEtcd.ENDPOINT, () -> "n1");
    return new Recorder(
        Duration.ofSeconds(2),
        new Recorder.Sources(this::open, new Chains(chunks), chunks, new Watches(), member),
        world.timing,
        cause -> {
          causes.add(cause);
          world.backupWanted = true;
        },
        (reach, problem) -> world.problems.add(problem));
  }

  private final class Watches implements EtcdChangesStub {
    @Override
    public Feed watch(String endpoint, long from, Duration deadline) {
      backlogs.add(world.etcd.revision + 1 - from);
      Feed feed = world.etcd.watch(endpoint, from, deadline);
      return new Feed() {
        @Override
        public Optional<Revision> next(Duration wait) throws E2dException {
          Optional<Revision> next = feed.next(wait);
          if (next.filter(revision -> revision.number() == unreadable).isPresent()) {
            throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "etcd.revision", "", "no room");
          }
          return next;
        }

        @Override
        public void close() {
          feed.close();
        }
      };
    }

    @Override
    public OptionalLong grantedTtl(String endpoint, long lease, Duration deadline) {
      return world.etcd.grantedTtl(endpoint, lease, deadline);
    }

    @Override
    public Replay replay(String endpoint, Duration deadline) {
      return world.etcd.replay(endpoint, deadline);
    }
  }

  private void record() {
    world.change();
    recorder.turn(true);
  }

  /** Makes a backup, during which clients write and the recorder takes its turns. */
  private String slowBackup(Runnable meanwhile) throws E2dException {
    return world
        .node()
        .service()
        .make(
            false,
            line -> {
              for (int i = 0; i < 10 && line.contains("reading it back"); i++) {
                world.etcd.set("lock", "held", world.etcd.revision);
                meanwhile.run();
                record();
              }
            })
        .id();
  }

  /** The backup and its own chain give all that etcd has. */
  private void assertComplete(String backup) throws Exception {
    world.store.objects.keySet().removeIf(n -> n.contains(".deltas/") && !n.contains(backup));
    long revision = world.etcd.revision;
    assertEquals(world.etcd.at(revision), world.fetched(world.node(), backup + "@" + revision));
  }

  @Test
  void oneWatchOutlastsABackup() throws Exception {
    world.backup();
    recorder.turn(true);
    record();
    String backup = slowBackup(() -> {});
    recorder.noteNewBackup();
    record();
    record();

    assertEquals(List.of(0L), backlogs);
    assertFalse(world.backupWanted);
    assertComplete(backup);
  }

  @Test
  void theChangesDuringTheFirstBackupAreKept() throws Exception {
    while (!world.backupWanted) {
      record();
    }
    String backup = slowBackup(() -> {});
    record();

    assertEquals(List.of(0L), backlogs);
    assertComplete(backup);
  }

  @Test
  void thoseThatDoNotFitIntoMemoryWaitInTheStore() throws Exception {
    while (!world.backupWanted) {
      record();
    }
    String backup =
        slowBackup(() -> {
          world.etcd.set("large", "x".repeat(1 << 20));
          world.etcd.set("large", null);
        });
    assertTrue(world.store.objects.keySet().stream().anyMatch(n -> n.contains(".deltas/")));
    record();

    assertEquals(List.of(0L), backlogs);
    assertTrue(
        world.store.objects.keySet().stream()
            .allMatch(n -> !n.contains(".deltas/") || n.contains(backup)));
    assertComplete(backup);
  }

  @Test
  void aNewLeaderTakesTheChangesDuringABackupFromTheStore() throws Exception {
    world.backup();
    record();
    String backup = slowBackup(() -> {});
    recorder.end();
    recorder = recorder();
    recorder.turn(true);

    assertEquals(List.of(3L, 1L), backlogs);
    assertComplete(backup);
  }

  @Test
  void aBackupLeadsPastARevisionThatCannotBeRecorded() throws Exception {
    world.backup();
    record();
    unreadable = world.etcd.revision + 1;
    record();
    String backup = world.backup().id();
    record();
    record();

    assertComplete(backup);
  }

  @Test
  void aBackupReplacesALongCatchUp() throws Exception {
    world.backup();
    while (world.etcd.revision < 100_100) {
      world.etcd.set("key", "value");
    }
    recorder.turn(true);

    assertTrue(world.backupWanted);
    assertEquals(List.of(0L), backlogs);

    causes.clear();
    for (int i = 0; i < 100 && causes.isEmpty(); i++) {
      record();
    }
    assertEquals(
        List.of(BackupCause.CHANGES_STILL_BROKEN),
        causes,
        "a slow backup is not followed by another");
  }

  private Optional<Replication.Changes> after(long revision) throws E2dException {
    return tail().after(revision, true);
  }

  private ChainTail tail() throws E2dException {
    Replication.History history = ChainTail.history(open().listing().best().orElseThrow());
    return new ChainTail(this::open, chunks, history, InheritedEncryption.DECIDED, world.timing);
  }

  /** Returns the end of a chain that a backup has just overtaken. */
  private long overtaken() throws E2dException {
    world.backup();
    record();
    long stored = world.etcd.revision;
    world.backup();
    return stored;
  }

  @Test
  void changesThatAreOnlyLateAreNotMissing() throws Exception {
    long stored = overtaken();
    assertEquals(Optional.empty(), after(stored));

    recorder.turn(true);
    assertEquals(stored + 1, after(stored).orElseThrow().revisions().get(0).number());
  }

  @Test
  void changesThatAreLateAreMissingForAFailover() throws Exception {
    long stored = overtaken();
    ChainTail tail = tail();
    assertEquals(Optional.empty(), tail.after(stored, true));
    assertEquals(
        ErrorCode.COMPACTED, assertThrows(E2dException.class, tail::requireComplete).code());

    recorder.turn(true);

    assertEquals(Optional.empty(), tail.after(world.etcd.revision, true));
    tail.requireComplete();
  }

  @Test
  void aNewLeaderRecordsTheChangesBeforeABackup() throws Exception {
    long stored = overtaken();
    recorder.end();
    recorder = recorder();
    record();

    assertEquals(stored + 1, after(stored).orElseThrow().revisions().get(0).number());
  }

  @Test
  void changesThatDoNotComeAreMissing() throws Exception {
    long stored = overtaken();
    world.timing.pass(Duration.ofMinutes(1));

    assertEquals(ErrorCode.COMPACTED, assertThrows(E2dException.class, () -> after(stored)).code());
  }

  @Test
  void aPrimaryThatRecordsNothingIsNotWaitedFor() throws Exception {
    long stored = world.backup().revision();
    world.backup();

    assertEquals(ErrorCode.COMPACTED, assertThrows(E2dException.class, () -> after(stored)).code());
  }
}
