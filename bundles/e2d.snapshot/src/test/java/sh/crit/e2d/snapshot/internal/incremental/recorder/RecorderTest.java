package sh.crit.e2d.snapshot.internal.incremental.recorder;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.incremental.DeltaBench;
import sh.crit.e2d.snapshot.internal.incremental.LiveEtcd;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.spi.storage.Store;

/** The recorded changes stay one chain without gaps, whatever happens. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class RecorderTest {
  @TempDir Path dir;
  private DeltaBench bench;

  @AfterEach
  void stop() {
    bench.close();
  }

  private String begin(boolean encrypted) throws Exception {
    bench = new DeltaBench(dir, encrypted);
    bench.etcd.put("before", "1");
    return bench.backup();
  }

  private void assertWhole() throws E2dException {
    Chain chain = bench.chain();
    assertTrue(chain.broken().isEmpty(), () -> chain.broken().orElseThrow().getMessage());
    assertEquals(bench.etcd.state().revision(), chain.reach());
  }

  @Test
  void anEncryptedChainIsReplayed() throws Exception {
    String base = begin(true);
    Recorder recorder = bench.recorder();
    bench.etcd.put("secret", "the word");
    bench.catchUp(recorder);
    recorder.end();
    for (Path file : bench.chunkFiles()) {
      assertEquals("E2DSNAP\n", new String(Files.readAllBytes(file), 0, 8, ISO_8859_1));
    }
    LiveEtcd.State now = bench.etcd.state();
    assertEquals(now, bench.fetched(base + "@" + now.revision()));
  }

  /** A planned failover waits for the last changes of a primary that takes no more. */
  @Test
  void theLastRevisionDoesNotWaitForTheInterval() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder(Duration.ofHours(1));
    bench.etcd.put("key", "1");
    bench.etcd.put("key", "2");
    Thread turn = new Thread(() -> recorder.turn(true));
    turn.setDaemon(true);
    turn.start();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> turn.getState() == Thread.State.TIMED_WAITING);

    recorder.flush(bench.etcd.state().revision());

    await().atMost(Duration.ofMinutes(1)).until(() -> !turn.isAlive());
    recorder.end();
    assertWhole();
  }

  @Test
  void theWarningAboutAStoppedEtcdEndsWithoutWaitingForTheInterval() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder(Duration.ofHours(1));
    bench.etcd.kill();
    recorder.turn(true);
    recorder.turn(true);
    assertEquals(List.of(false), bench.told.stream().map(String::isEmpty).toList());

    bench.etcd.start();
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> bench.client.cluster().status(bench.etcd.url, Duration.ofSeconds(5)) != null);
    Thread turn = new Thread(() -> recorder.turn(true));
    turn.setDaemon(true);
    turn.start();

    await().atMost(Duration.ofMinutes(1)).until(() -> bench.told.contains(""));
    recorder.flush(bench.etcd.put("key", "1"));
    turn.join();
    recorder.end();
    assertWhole();
  }

  /** A recovery bundle waits for the writes that were acknowledged before it. */
  @Test
  void aCallerCanWaitUntilARevisionIsStored() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder(Duration.ofHours(1));
    long first = bench.etcd.put("key", "1");
    recorder.flush(first);
    recorder.turn(true);
    long second = bench.etcd.put("key", "2");
    Thread turn = new Thread(() -> recorder.turn(true));
    turn.setDaemon(true);
    turn.start();
    recorder.reach().await(second, Duration.ofMinutes(1));
    assertWhole();
    turn.join();
    recorder.end();
  }

  @Test
  void theChainContinuesAfterAnyFailureOfTheStore() throws Exception {
    begin(false);
    for (boolean afterwards : new boolean[] {false, true}) {
      for (int call = 1; call <= 14; call++) {
        Recorder recorder = bench.recorder();
        bench.etcd.put("key", afterwards + " " + call);
        bench.faults.calls.clear();
        bench.faults.failsAt = call;
        bench.faults.afterwards = afterwards;
        for (int i = 0; i < 3; i++) {
          recorder.turn(true);
        }
        bench.faults.failsAt = Integer.MAX_VALUE;
        bench.catchUp(recorder);
        recorder.end();
        assertWhole();
      }
    }
    assertEquals(0, bench.backupsWanted, bench.told::toString);
  }

  /** As when an older copy of the store takes its place. */
  @Test
  void aNewBackupIsRequestedWhenAPartOfTheChainIsGone() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder();
    for (String value : List.of("1", "2", "3")) {
      bench.etcd.put("key", value);
      bench.catchUp(recorder);
    }
    Files.delete(bench.chunkFiles().get(0));
    recorder.noteNewBackup();
    for (int i = 0; i < 3; i++) {
      recorder.turn(true);
    }
    recorder.end();
    assertEquals(1, bench.backupsWanted, bench.told::toString);
  }

  /** Programs that copy a store seldom keep the times. */
  @Test
  void changesAreFoundWhateverTheTimesOfTheirFiles() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder();
    bench.etcd.put("key", "1");
    bench.catchUp(recorder);
    String later = bench.backup();
    bench.etcd.put("key", "2");
    while (!bench.node().offers().newest().orElseThrow().id().startsWith(later + "@")) {
      recorder.turn(true);
    }
    recorder.end();
    for (Path file : bench.chunkFiles()) {
      Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofHours(1))));
    }
    long revision = bench.etcd.state().revision();
    assertEquals(later + "@" + revision, bench.node().offers().newest().orElseThrow().id());
  }

  /** Changes behind a backup with another key could only be read with both. */
  @Test
  void aNewBackupIsMadeWhenTheKeyIsReplaced() throws Exception {
    String before = begin(true);
    Recorder recorder = bench.recorder();
    bench.etcd.put("key", "1");
    bench.catchUp(recorder);
    Files.copy(
        SampleSnapshots.OTHER_KEY.orElseThrow(), bench.caKey, StandardCopyOption.REPLACE_EXISTING);
    recorder.noteNewBackup();
    for (int i = 0; i < 3; i++) {
      recorder.turn(true);
    }
    recorder.end();
    assertEquals(1, bench.backupsWanted, bench.told::toString);
    String first = bench.backup();
    assertNotEquals(before, first);
    assertEquals(first, bench.backup());
  }

  @Test
  void twoRecordersAtOnceMakeOneChain() throws Exception {
    String base = begin(false);
    AtomicBoolean ends = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      Future<?> one = threads.submit(() -> run(bench.recorder(), ends));
      Future<?> other = threads.submit(() -> run(bench.recorder(), ends));
      for (int i = 0; i < 400; i++) {
        bench.etcd.put("key" + i % 7, "value " + i);
      }
      ends.set(true);
      one.get();
      other.get();
    } finally {
      threads.shutdownNow();
    }
    Recorder last = bench.recorder();
    bench.catchUp(last);
    last.end();
    assertWhole();
    assertEquals(0, bench.backupsWanted, bench.told::toString);
    LiveEtcd.State now = bench.etcd.state();
    assertEquals(now, bench.fetched(base + "@" + now.revision()));
  }

  private static void run(Recorder recorder, AtomicBoolean ends) {
    while (!ends.get()) {
      recorder.turn(true);
    }
    recorder.end();
  }

  @Test
  void recordingContinuesAfterEtcdRestarts() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder();
    bench.etcd.put("key", "1");
    bench.catchUp(recorder);
    bench.etcd.kill();
    recorder.turn(true);
    recorder.turn(true);
    bench.etcd.start();
    bench.etcd.put("key", "2");
    bench.catchUp(recorder);
    recorder.end();
    assertWhole();
    assertEquals(0, bench.backupsWanted, bench.told::toString);
  }

  @Test
  void compactedChangesLeadToANewBackupAndChain() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder();
    bench.etcd.put("key", "1");
    bench.catchUp(recorder);
    recorder.turn(false);
    bench.etcd.put("key", "2");
    bench.etcd.compact(bench.etcd.put("key", "3"));
    for (int i = 0; i < 100 && bench.backupsWanted == 0; i++) {
      recorder.turn(true);
    }
    assertEquals(1, bench.backupsWanted);
    assertTrue(bench.told.get(bench.told.size() - 1).contains("compacted"), bench.told::toString);
    recorder.turn(true);
    assertEquals(1, bench.backupsWanted);
    String fresh = bench.backup();
    bench.etcd.put("key", "4");
    bench.catchUp(recorder);
    recorder.end();
    assertWhole();
    assertEquals(fresh, bench.chain().base().id());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBacklogOfFewButLargeChangesLeadsToANewBackup(boolean staleFile) throws Exception {
    begin(false);
    Recorder recorder = bench.recorder();
    Path file = dir.resolve("live/data/member/snap/db");
    recorder.measureBacklogIn(staleFile ? Files.copy(file, dir.resolve("stale")) : file);
    String large = "x".repeat(1 << 20);
    long stored = bench.etcd.put("key", large);
    bench.catchUp(recorder);
    recorder.turn(false);
    for (int i = 0; i < 260; i++) {
      bench.etcd.put("key", large);
    }
    await()
        .until(() -> bench.client.content().changesExceed(file, stored, stored + 260, 260 << 20));
    recorder.turn(true);
    assertEquals(1, bench.backupsWanted);
    assertTrue(bench.told.get(bench.told.size() - 1).contains("256 MiB"), bench.told::toString);
    assertEquals(stored, bench.chain().reach());

    String fresh = bench.backup();
    bench.etcd.put("key", "small");
    recorder.turn(false);
    bench.catchUp(recorder);
    recorder.end();
    assertEquals(fresh, bench.chain().base().id());
  }

  @Test
  void aNewBackupBeginsANewChainAndNothingIsLostBetween() throws Exception {
    String base = begin(false);
    Recorder recorder = bench.recorder();
    long first = bench.etcd.put("key", "1");
    bench.catchUp(recorder);
    long second = bench.etcd.put("key", "2");
    String fresh = bench.backup();
    recorder.turn(true);
    long third = bench.etcd.put("key", "3");
    // The newest backup has no chain yet, so that of the previous one counts for it.
    for (int i = 0; i < 100 && !furthest().equals(fresh + "@" + third); i++) {
      recorder.turn(true);
    }
    assertEquals(fresh + "@" + third, furthest());
    assertEquals(base, bench.chunkFiles().get(0).getParent().getFileName().toString());
    recorder.noteNewBackup();
    bench.catchUp(recorder);
    recorder.end();
    assertEquals(fresh + "@" + third, furthest());
    assertEquals(first + 1, second);
  }

  /** Kubernetes compacts every five minutes, and a large backup takes longer. */
  @Test
  void aCompactionAfterABackupCostsNoChange() throws Exception {
    begin(true);
    Recorder recorder = bench.recorder();
    bench.etcd.put("key", "1");
    bench.catchUp(recorder);
    String fresh = bench.backup();
    bench.etcd.put("key", "2");
    bench.etcd.compact(bench.etcd.put("key", "3"));
    recorder.noteNewBackup();
    bench.catchUp(recorder);
    recorder.end();
    assertEquals(0, bench.backupsWanted, bench.told::toString);
    LiveEtcd.State now = bench.etcd.state();
    assertEquals(now, bench.fetched(fresh + "@" + now.revision()));
  }

  private String furthest() throws E2dException {
    return bench.node().offers().newest().orElseThrow().id();
  }

  @Test
  void anotherHistoryWithTheSameRevisionsIsNotUsed() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder();
    bench.etcd.put("key", "1");
    bench.etcd.put("key", "2");
    bench.catchUp(recorder);
    recorder.end();
    Path last = bench.chunkFiles().get(bench.chunkFiles().size() - 1);
    Chain chain = bench.chain();
    Files.delete(last);
    forge(chain);
    for (int i = 0; i < 100 && bench.backupsWanted == 0; i++) {
      recorder.turn(true);
    }
    assertEquals(1, bench.backupsWanted, bench.told::toString);
    assertTrue(
        bench.told.get(bench.told.size() - 1).contains("different history"), bench.told::toString);
  }

  /** Writes a chunk like the lost leader of a cluster would have done. */
  private void forge(Chain chain) throws Exception {
    Chunk.Head head = chain.last().orElseThrow().head();
    List<EtcdChanges.Revision> revisions = new ArrayList<>();
    for (long r = head.from(); r <= head.to(); r++) {
      revisions.add(
          new EtcdChanges.Revision(
              r, head.first(), List.of(new EtcdChanges.Delete(Bytes.of("before")))));
    }
    try (Store store = bench.stores.open(bench.url())) {
      Catalog catalog = new Catalog(store, new CatalogCache());
      PendingRevisions pending = new PendingRevisions();
      revisions.forEach(pending::add);
      bench.chunks().write(catalog, chain.base(), head, Map.of(), pending);
    }
  }

  /** Lets the chunks of a lost cluster be compared with it. */
  @Test
  void anOfferHasItsPositionInTheRaftLog() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder();
    for (int i = 0; i < 2; i++) {
      bench.etcd.put("key", "value " + i);
      EtcdCluster.MemberStatus status =
          bench.client.cluster().status(bench.etcd.url, Duration.ofSeconds(10));
      bench.catchUp(recorder);
      Backups.Offer offer = bench.node().offers().newest().orElseThrow();
      assertEquals(status.term(), offer.term());
      assertTrue(offer.index() >= status.index(), offer + ", " + status);
      bench.etcd.kill();
      bench.etcd.start();
    }
    recorder.end();
  }

  @Test
  void aTimeLeadsToTheStateOfThatTime() throws Exception {
    begin(false);
    Recorder recorder = bench.recorder();
    bench.catchUp(recorder);
    Map<Instant, LiveEtcd.State> states = new TreeMap<>();
    for (int i = 0; i < 5; i++) {
      bench.etcd.put("key", "value " + i);
      bench.catchUp(recorder);
      Instant now = Instant.now();
      states.put(now, bench.etcd.state());
      Awaitility.await().until(() -> Instant.now().isAfter(now.plus(Duration.ofMillis(20))));
    }
    recorder.end();
    int number = 0;
    for (Map.Entry<Instant, LiveEtcd.State> state : states.entrySet()) {
      Path to = dir.resolve("unpacked-" + number++);
      bench.node().service().unpack("", state.getKey(), to, line -> {});
      Path database = to.resolve("member/snap/db");
      try (EtcdRestore.TemporaryEtcd temporary =
          bench.restore.temporary(database, false, dir.resolve("look"))) {
        assertEquals(state.getValue(), LiveEtcd.stateOf(temporary.endpoint()));
      }
    }
    Instant early = Instant.now().minus(Duration.ofDays(1));
    E2dException none =
        assertThrows(
            E2dException.class,
            () -> bench.node().service().unpack("", early, dir.resolve("none"), line -> {}));
    assertEquals(ErrorCode.NOT_FOUND, none.code());
  }
}
