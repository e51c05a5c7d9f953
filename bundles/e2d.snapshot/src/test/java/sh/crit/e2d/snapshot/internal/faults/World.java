package sh.crit.e2d.snapshot.internal.faults;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.member.MemberUsers;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.member.WatchedMember;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.snapshot.internal.testing.ManualTiming;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/**
 * An etcd with a history, two stores, and nodes that forget everything when they are made again.
 */
final class World {
  static final String URL = "mem://store/etcd.snapshot";
  static final String OTHER = "mem://other/etcd.snapshot";
  static final String FOLDER = "etcd.snapshot.history/";
  private static final Duration TURN = Duration.ofSeconds(2);
  private static final Pattern REACH = Pattern.compile("up to revision (\\d+)");

  final ManualTiming timing = new ManualTiming();
  final Steps steps = new Steps();
  final ModelEtcd etcd = new ModelEtcd(steps, timing);
  final MemoryStore.Contents store = new MemoryStore.Contents("mem://store/", timing);
  final MemoryStore.Contents other = new MemoryStore.Contents("mem://other/", timing);
  final Path dir;
  final List<String> problems = new ArrayList<>();
  boolean backupWanted;

  /** Of what is written from now on. */
  BackupFormat form;

  /** Of the nodes that are made from now on. */
  Duration deltaInterval = Duration.ZERO;

  boolean auto;

  /** Whether the recorders that are made from now on are those of companions. */
  boolean companion;

  /** The backups after which recorders have found a rollback. */
  final List<Entry> rollbacks = new ArrayList<>();

  Duration keepChanges = Duration.ZERO;

  /** The last revision that was told to be stored. */
  long told;

  final Stores stores = new Stores();
  private final Random random = new Random(11);
  private Map<String, MemoryStore.Kept> keptStore = Map.of();
  private Map<String, MemoryStore.Kept> keptOther = Map.of();
  private long keptRevision;

  World(Path dir, BackupFormat form) {
    this.dir = dir;
    this.form = form;
    stores.add(new Storage());
    forget();
  }

  /** No node has seen these stores before. */
  private void forget() {
    try {
      Files.deleteIfExists(new NodeFiles(dir.resolve("data")).seenBackups());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private final class Storage implements StorageProvider {
    @Override
    public boolean accepts(String url) {
      return url.startsWith("mem://");
    }

    @Override
    public Store open(String url) {
      return new StepStore(new MemoryStore(url.equals(OTHER) ? other : store), steps);
    }
  }

  /** A node as it is after a start. */
  BackupNode node() {
    return node(URL);
  }

  BackupNode node(String url) {
    return node(url, stores, () -> true, timing);
  }

  BackupNode node(String url, Stores through, BooleanSupplier leads, Timing time) {
    return new BackupNode(
        new BackupSettings(
            url,
            Duration.ofMinutes(5),
            form,
            SampleSnapshots.keys(),
            new NodeFiles(dir.resolve("data")),
            FakeEtcd.ENDPOINT,
            Duration.ZERO,
            Bench.DEFAULT_RETENTION,
            deltaInterval,
            auto,
            keepChanges,
            false,
            new NodeFiles(dir.resolve("data")).database(),
            Optional.empty(),
            FileSettings.OFF,
            InheritedEncryption.DECIDED,
            StoreSlot.only()),
        new NodeParts(
            through,
            etcd,
            etcd,
            etcd,
            etcd,
            SampleSnapshots.CIPHER,
            leads,
            () -> "n1",
            () -> "",
            Disks.SYSTEM,
            false),
        2,
        time,
        random);
  }

  /** A few changes, and a minute later a backup of them. */
  BackupView backup() throws E2dException {
    change();
    timing.pass(Duration.ofMinutes(1));
    return node().service().make(false, line -> {});
  }

  void change() {
    etcd.set("key" + random.nextInt(5), "value " + random.nextInt());
    etcd.set("to be deleted", "soon");
    etcd.set("to be deleted", null);
  }

  /** A recorder of changes, as it is after a start. */
  Recorder recorder() {
    return recorder(() -> stores.open(URL));
  }

  Recorder recorder(Failures.Attempt<Store> opening) {
    CatalogCache cache = new CatalogCache();

    ChunkStore chunks = new ChunkStore(SampleSnapshots.keys(), form, dir);
    OwnMember member =
        companion
            ? new WatchedMember(etcd, etcd, () -> FakeEtcd.ENDPOINT, () -> "")
            : new OwnMember(etcd, etcd, () -> FakeEtcd.ENDPOINT, () -> "");
    Recorder recorder =
        new Recorder(
            TURN,
            new Recorder.Sources(
                () -> new Catalog(opening.run(), cache), new Chains(chunks), chunks, etcd, member),
            timing,
            cause -> backupWanted = true,
            (reach, problem) -> {
              problems.add(problem);
              Matcher revision = REACH.matcher(reach);
              told = revision.find() ? Math.max(told, Long.parseLong(revision.group(1))) : told;
            });
    recorder.watchUsers(new MemberUsers(member, dir));
    recorder.onRollback(rollbacks::add);
    return recorder;
  }

  /** Changes something and has it stored, in that many chunks. */
  void record(int chunks) {
    Recorder recorder = recorder();
    for (int i = 0; i < chunks; i++) {
      change();
      recorder.turn(true);
      recorder.end();
    }
  }

  /** Remembers what is there, for {@link #reset}. */
  World kept() {
    keptStore = store.copy();
    keptOther = other.copy();
    keptRevision = etcd.revision;
    return this;
  }

  /** Everything as it was when it was kept, but for the time. */
  void reset() {
    steps.heal();
    forget();
    store.restore(keptStore);
    other.restore(keptOther);
    etcd.backTo(keptRevision);
    problems.clear();
    backupWanted = false;
  }

  /** Puts a backup in the Go program's format where the newest one belongs; returns its bytes. */
  byte[] goProgramsBackup() throws Exception {
    BackupFormat go =
        BackupFormat.unpadded(
            BackupFormat.Family.E2D, true, new CompressionSettings(Compression.GZIP, 0));
    byte[] bytes = SampleSnapshots.backup(go, ModelEtcd.encode(etcd.at(etcd.revision)));
    store.put("etcd.snapshot", bytes, Condition.NONE);
    return bytes;
  }

  /** Alters a bit of the newest object; returns its bytes. */
  byte[] damageNewest() throws E2dException {
    byte[] bytes = bytes(store.folder + "etcd.snapshot");
    bytes[bytes.length * 2 / 3] ^= 1;
    store.put("etcd.snapshot", bytes, Condition.NONE);
    return bytes;
  }

  /** Whether these bytes are stored under any name. */
  boolean holds(byte[] bytes) {
    return store.objects.values().stream().anyMatch(k -> k.bytes().equals(Bytes.of(bytes)));
  }

  /** What is stored under that URL, past all faults. */
  byte[] bytes(String url) {
    MemoryStore.Contents contents = url.startsWith(other.folder) ? other : store;
    return contents.objects.get(url.substring(contents.folder.length())).bytes().toArray();
  }

  List<BackupView> list() throws E2dException {
    return node().service().list();
  }

  /** What a backup, or a revision after it, is when a node brings it back. */
  ModelEtcd.State fetched(BackupNode node, String id) throws E2dException, IOException {
    Path file = dir.resolve("fetched");
    try {
      node.offers().fetch(id, file);
      return ModelEtcd.decode(file);
    } finally {
      Files.deleteIfExists(file);
    }
  }
}
