package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainCopy;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainTail;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chain.StoredReach;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Span;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Spans;
import sh.crit.e2d.snapshot.internal.incremental.merge.ChunkMerger;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.testing.TestChunks;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/** Merging changes nothing that a reader can tell, whenever it happens and wherever it stops. */
@ExtendWith(Quiet.class)
class MergedChainTest {
  private static final String BARRIER = "0000000000000000000.delta";

  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private BackupView base;
  private ChunkStore chunks;

  /** Records chunks that are due, so that the next round merges them. */
  private void prepare(int count) throws Exception {
    world =
        new World(
            dir, BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE));
    world.keepChanges = Duration.ofDays(7);
    chunks = new ChunkStore(SampleSnapshots.keys(), world.form, dir);
    base = world.backup();
    record(count);
    storeBarrier();
    world.timing.pass(Duration.ofMinutes(1));
    world.kept();
  }

  /** Releases up to 1.1.0 put this object before the chunks that they merge. */
  private void storeBarrier() throws Exception {
    byte[] head = "E2DELTA\n\0\0\0\3".getBytes(StandardCharsets.US_ASCII);
    String name = names().getFirst().replaceAll("\\d{19}\\.delta$", BARRIER);
    try (Upload upload = store().write(name)) {
      GZIPOutputStream out = new GZIPOutputStream(upload.stream());
      out.write(head);
      out.write(MessageDigest.getInstance("SHA-256").digest(head));
      out.finish();
      upload.complete(Condition.ABSENT);
    }
  }

  private void record(int count) {
    Recorder recorder = world.recorder();
    for (int i = 1; i <= count; i++) {
      world.etcd.set("leased", "value", i);
      world.change();
      recorder.turn(true);
    }
    recorder.end();
    world.timing.pass(Duration.ofMinutes(6));
  }

  @Test
  void theHistoryHasTheSameChangesAndTimesDuringAndAfterMerging() throws Exception {
    prepare(20);
    List<EtcdChanges.Revision> all = new ArrayList<>();
    try (StoredHistory.Reading listed = world.node().history().own(world.etcd.clusterId, 0)) {
      assertEquals(world.etcd.revision, listed.changes(base.revision(), Long.MAX_VALUE, all::add));
      merge();
      assertTrue(names().size() < 20);
      assertHistory(all, listed);
    }
    try (StoredHistory.Reading merged = world.node().history().followed(World.URL)) {
      assertHistory(all, merged);
    }
  }

  private void assertHistory(List<EtcdChanges.Revision> all, StoredHistory.Reading history)
      throws E2dException {
    List<EtcdChanges.Revision> part = new ArrayList<>();
    history.changes(base.revision() + 5, base.revision() + 70, part::add);
    assertEquals(all.subList(5, 70), part);
    assertEquals(0, history.revisionAt(all.get(0).observed().minusMillis(1)));
    for (EtcdChanges.Revision each : all) {
      assertEquals(each.observed(), history.time(each.number()).orElseThrow());
      long byThen =
          all.stream().filter(other -> !other.observed().isAfter(each.observed())).count();
      assertEquals(base.revision() + byThen, history.revisionAt(each.observed()));
    }
  }

  private Store store() {
    return new MemoryStore(world.store);
  }

  private static Catalog catalog(Store store) {
    return new Catalog(store, new CatalogCache());
  }

  private ChunkMerger merger() {
    return new ChunkMerger(new Chains(chunks), chunks, world.timing);
  }

  private void merge() throws E2dException {
    merge(store());
  }

  private void merge(Store store) throws E2dException {
    merger().run(catalog(store), world.etcd.clusterId);
  }

  private List<String> names() {
    return world.store.objects.keySet().stream().filter(name -> name.contains(".deltas/")).toList();
  }

  private Chain chain(Store store) throws E2dException {
    Catalog catalog = catalog(store);
    Listing listing = catalog.listing();
    return new Points(new Chains(chunks), chunks)
        .after(catalog, listing, listing.best().orElseThrow());
  }

  private void assertWhole(String where) throws Exception {
    new Soundness(world, World.URL).assertOffered(world.etcd.revision, where);
  }

  /** Returns the time of each revision, its position in the log, and what that time finds. */
  private List<Object> facts() throws Exception {
    Chain chain = chain(store());
    BackupNode node = world.node();
    List<Object> facts = new ArrayList<>();
    for (long revision = base.revision(); revision <= world.etcd.revision; revision++) {
      Instant time = chain.time(revision).orElseThrow();
      facts.add(
          List.of(
              time,
              new Point(chain, revision, true).position(),
              node.service().find("", time).revision()));
    }
    return facts;
  }

  @Test
  void knownDamageEndsTheSpanUntilItIsRepaired() throws Exception {
    prepare(17);
    Chains chains = new Chains(chunks);
    Spans spans = new Spans(chains);
    Catalog catalog = catalog(store());
    Listing listing = catalog.listing();
    Entry backup = listing.best().orElseThrow();
    Span whole = spans.latest(catalog, listing, world.timing.instant()).orElseThrow();
    assertEquals(world.etcd.revision, whole.lastRevision());
    long lastGood = base.revision() + 8;
    Instant then = chain(store()).time(lastGood).orElseThrow();
    String third = names().stream().filter(n -> n.contains("/00000003-")).findAny().orElseThrow();

    byte[] intact = world.bytes(world.store.folder + third);
    world.store.put(third, Arrays.copyOf(intact, intact.length / 2), Condition.NONE);
    chains.reread(catalog, backup);
    assertEquals(
        new Span(whole.from(), base.revision(), then, lastGood),
        spans.latest(catalog, listing, world.timing.instant()).orElseThrow());

    world.store.put(third, intact, Condition.NONE);
    chains.reread(catalog, backup);
    assertEquals(whole, spans.latest(catalog, listing, world.timing.instant()).orElseThrow());
  }

  @Test
  void timesAndPositionsStayExact() throws Exception {
    prepare(18);
    List<Object> before = facts();
    merge();
    assertEquals(4, names().size());
    assertEquals(before, facts());
    assertEquals(world.etcd.at(30), world.fetched(world.node(), base.id() + "@30"));
  }

  @Test
  void aFaultAtAnyStepLosesNothingAndTheNextRoundFinishes() throws Exception {
    prepare(17);
    Chains known = new Chains(chunks);
    Entry backup = chain(store()).base();
    Sweep.Act round =
        () -> {
          known.follow(catalog(store()), backup).requireWhole();
          new ChunkMerger(known, chunks, world.timing)
              .run(catalog(world.stores.open(World.URL)), world.etcd.clusterId);
        };
    new Sweep(
            world,
            round,
            (fault, error, where) -> {
              assertEquals(
                  world.etcd.revision, known.follow(catalog(store()), backup).reach(), where);
              world.timing.pass(Duration.ofMinutes(1));
              round.run();
              assertEquals(3, names().size(), where);
              assertEquals(
                  world.etcd.revision, known.follow(catalog(store()), backup).reach(), where);
            })
        .run();
  }

  private interface Reader {
    void read(WatchedStore store) throws Exception;
  }

  /** Runs a reader once for each of its calls, before which another node merges. */
  private void overtaken(Reader reader) throws Exception {
    AtomicInteger left = new AtomicInteger();
    for (int call = 1; left.get() <= 0; call++) {
      world.reset();
      left.set(call);
      reader.read(
          new WatchedStore((verb, name) -> {
            if (name.contains(".deltas/") && left.decrementAndGet() == 0) {
              merge();
            }
            return store();
          }));
    }
  }

  @Test
  void aRestoreIsNotDisturbed() throws Exception {
    prepare(17);
    overtaken(store -> {
      BackupNode node = world.node(World.URL, store.everywhere(), () -> false, world.timing);
      // The restore then reads the chunks again, by the names that it has listed.
      assertEquals(world.etcd.revision, node.service().find("", null).revision());
      assertEquals(
          world.etcd.at(world.etcd.revision),
          world.fetched(node, base.id() + "@" + world.etcd.revision));
    });
  }

  @Test
  void twoNodesMergeAtOnce() throws Exception {
    prepare(17);
    overtaken(store -> {
      merge(store);
      assertEquals(3, names().size());
      assertEquals(world.etcd.revision, chain(store()).reach());
    });
  }

  @Test
  void aStandbyGoesOnWithoutBeingToldToSearch() throws Exception {
    prepare(17);
    Replication.History history = ChainTail.history(chain(store()).base());
    overtaken(store -> {
      ChainTail tail =
          new ChainTail(
              () -> catalog(store), chunks, history, InheritedEncryption.DECIDED, world.timing);
      for (long at = base.revision(); at < world.etcd.revision; ) {
        List<Revision> next = tail.after(at, at == base.revision()).orElseThrow().revisions();
        assertTrue(next.get(0).number() <= at + 1);
        at = next.get(next.size() - 1).number();
      }
    });
  }

  @Test
  void aCopyIsNotDisturbed() throws Exception {
    prepare(17);
    Entry backup = chain(store()).base();
    overtaken(store -> {
      Catalog there = catalog(new MemoryStore(world.other));
      new ChainCopy(new Chains(chunks), chunks)
          .run(catalog(store), backup, there, backup, line -> {});
      assertEquals(world.etcd.revision, new Chains(chunks).follow(there, backup).reach());
    });
  }

  @Test
  void aCopyIsContinuedAfterItsEndWasMerged() throws Exception {
    prepare(20);
    world.node().service().copy("", World.OTHER, line -> {});
    record(14);
    merge();
    world.node().service().copy("", World.OTHER, line -> {});
    new Soundness(world, World.OTHER).assertOffered(world.etcd.revision, "the copy");
  }

  @Test
  void aListingThatMissesAMergedChunkAndItsOriginalsIsRepeated() throws Exception {
    prepare(17);
    merge();
    AtomicBoolean torn = new AtomicBoolean(true);
    Store store =
        new WatchedStore((verb, name) -> store()) {
          @Override
          public List<StoredObject> list(String prefix) throws E2dException {
            return super.list(prefix).stream()
                .filter(o -> !(o.name().endsWith(".merged") && torn.getAndSet(false)))
                .toList();
          }
        };
    assertEquals(world.etcd.revision, chain(store).reach());
    torn.set(true);
    Catalog catalog = catalog(store);
    assertEquals(
        world.etcd.revision,
        StoredReach.of(catalog, catalog.listing(), chunks, world.etcd.clusterId, Long.MAX_VALUE)
            .changes());
  }

  @Test
  void aStoreThatRefusesDeletesIsAskedAgainAfterAnHour() throws Exception {
    prepare(17);
    List<String> verbs = Collections.synchronizedList(new ArrayList<>());
    Store refusing =
        new WatchedStore((verb, name) -> {
          verbs.add(verb);
          if (verb.equals("delete")) {
            throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "store", name, "access denied");
          }
          return store();
        });
    ChunkMerger merger = merger();
    merger.run(catalog(refusing), world.etcd.clusterId);
    merger.run(catalog(refusing), world.etcd.clusterId);
    verbs.retainAll(List.of("write", "delete"));
    assertEquals(List.of("write", "delete"), verbs);
    assertEquals(Optional.of("access denied"), merger.problem());
    assertWhole("with the originals");
    world.timing.pass(Duration.ofHours(1));
    merger.run(catalog(store()), world.etcd.clusterId);
    assertEquals(3, names().size());
    assertEquals(Optional.empty(), merger.problem());
  }

  @Test
  void aDamagedOrMissingMergedChunkEndsTheHistoryWithOneLine() throws Exception {
    prepare(33);
    merge();
    String second = names().get(2);
    byte[] whole = world.bytes(world.store.folder + second);
    for (int at : List.of(0, 8, 11, 12, 23, 30, whole.length / 2, whole.length - 1)) {
      byte[] altered = whole.clone();
      altered[at] ^= 0x40;
      for (byte[] harmed :
          List.of(altered, Arrays.copyOf(whole, at), Arrays.copyOf(whole, whole.length + 1))) {
        world.store.put(second, harmed, Condition.NONE);
        assertEndsAfterTheFirst(second);
      }
    }
    world.store.objects.remove(second);
    assertEndsAfterTheFirst("chunks 17 to 32 are missing");
  }

  private void assertEndsAfterTheFirst(String named) throws E2dException {
    Chain chain = chain(store());
    E2dException why = chain.broken().orElseThrow();
    assertEquals(16, chain.length());
    assertTrue(Chains.isBreak(why) && why.getMessage().contains(named), why.getMessage());
    Sweep.assertClear(why, named);
  }

  @Test
  void theLastChunkIsNeverMerged() throws Exception {
    prepare(32);
    merge();
    assertEquals(18, names().size());
  }

  @Test
  void aNodeWithAnotherKeyTouchesNothing() throws Exception {
    prepare(17);
    chunks = TestChunks.store(SampleSnapshots.CIPHER, SampleSnapshots.OTHER_KEY, true);
    merge();
    assertEquals(18, names().size());
  }

  @Test
  void aRecorderThatHasStoodStillDoesNotForkTheChain() throws Exception {
    prepare(17);
    Recorder previous = world.recorder();
    world.change();
    previous.turn(true);
    record(16);
    merge();
    for (int i = 0; i < 20; i++) {
      world.change();
      previous.turn(true);
    }
    previous.end();
    assertWhole("after its return");
    assertFalse(world.backupWanted);
  }

  @Test
  void theNextChainIsMergedWithoutABarrier() throws Exception {
    prepare(17);
    merge();
    String next = world.backup().id();
    record(17);
    merge();

    List<String> chain = names().stream().filter(name -> name.contains(next)).toList();
    assertTrue(chain.getFirst().endsWith(".merged"), chain::toString);
    assertWhole("after the switch");
  }

  @Test
  void aFullStoreShortensTheHistoryAtItsOldEnd() throws Exception {
    prepare(17);
    merge();
    for (int i = 0; i < 4; i++) {
      world.backup();
      world.record(1);
    }
    WatchedStore full =
        new WatchedStore((verb, name) -> {
          if (verb.equals("write") && names().get(0).contains(base.id())) {
            throw Steps.Event.FULL.failure(name);
          }
          return store();
        });
    world
        .node(World.URL, full.everywhere(), () -> true, world.timing)
        .service()
        .make(false, line -> {});
    assertEquals(5, world.list().size());
    assertWhole("after making room");
  }

  @Test
  void aBackupOfYesterdayIsNoSignOfAWrongClockWithAutomaticBackups() throws Exception {
    prepare(17);
    for (int i = 0; i < 4; i++) {
      world.backup();
    }
    world.timing.pass(Duration.ofHours(30));
    assertEquals(0, world.node().service().prune(true).size());
    world.auto = true;
    assertEquals(1, world.node().service().prune(true).size());
  }

  @Test
  void retentionKeepsTheChainThatCoversTheFirstSecond() throws Exception {
    prepare(17);
    world.keepChanges = Duration.ofDays(40);
    Recorder unaware = world.recorder();
    unaware.turn(true);
    BackupView anchor = world.backup();
    world.change();
    unaware.turn(true);
    unaware.end();
    world.store.objects.keySet().removeIf(name -> name.contains(anchor.id() + "/"));
    long revision = world.etcd.revision;
    world.timing.pass(Duration.ofDays(41));
    List<String> later = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      later.add(world.backup().id());
    }
    world.timing.pass(Duration.ofHours(2));
    assertEquals(
        later.subList(0, 1),
        world.node().service().prune(false).stream().map(BackupView::id).toList(),
        "no changes follow it");
    assertEquals(
        revision,
        world
            .node()
            .service()
            .find("", world.timing.instant().minus(world.keepChanges))
            .revision());
    Catalog catalog = catalog(store());
    assertEquals(
        world.etcd.revision,
        new Spans(new Chains(chunks))
            .latest(catalog, catalog.listing(), world.timing.instant())
            .orElseThrow()
            .firstRevision(),
        "after the last gap");
    world.keepChanges = Duration.ofHours(1);
    assertEquals(List.of(), world.node().service().prune(true), "a restore of them is planned");
    world.timing.pass(Duration.ofMinutes(30));
    assertEquals(2, world.node().service().prune(false).size());
  }
}
