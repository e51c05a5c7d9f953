package sh.crit.e2d.snapshot.internal.incremental;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.etcd.restore.internal.EtcdRestorer;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FaultyStore;
import sh.crit.e2d.snapshot.internal.testing.TestChunks;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.storage.file.internal.FileStorage;

/** The backups and deltas of one node with a real etcd, its own tools and a real directory. */
public final class DeltaBench implements AutoCloseable {
  static final Duration TURN = Duration.ofMillis(60);

  public final LiveEtcd etcd;
  public final EtcdClient client;
  public final EtcdRestorer restore;
  public final Stores stores = new Stores();
  public final FaultyStore.Plan faults = new FaultyStore.Plan();
  final Path dir;
  public final Path caKey;
  final BackupNode node;
  public final List<String> told = Collections.synchronizedList(new ArrayList<>());
  private final BackupFormat form;
  public int backupsWanted;
  private int files;

  public DeltaBench(Path dir, boolean encrypted) throws Exception {
    this.dir = dir;
    form = BackupFormat.unpadded(BackupFormat.Family.OWN, encrypted, CompressionSettings.NONE);
    Files.createDirectories(dir.resolve("store"));
    Files.createDirectories(dir.resolve("node"));
    caKey = Files.copy(SampleSnapshots.KEY.orElseThrow(), dir.resolve("ca.key"));
    etcd = new LiveEtcd(Files.createDirectories(dir.resolve("live")));
    client = new EtcdClient(config(EtcdConfig.class));
    restore = new EtcdRestorer(answering(BundleContext.class), config(EtcdConfig.class));
    stores.add(new FaultyStorage());
    node = node();
  }

  /** Creates a node with its own cache; it makes no backups by itself. */
  public BackupNode node() {
    return node(restore);
  }

  BackupNode node(EtcdRestore restoring) {
    return new BackupNode(
        new BackupSettings(
            url(),
            Duration.ofMinutes(5),
            form,
            SampleSnapshots.keys(Optional.of(caKey)),
            new NodeFiles(dir.resolve("node")),
            etcd.url,
            Duration.ZERO,
            Bench.DEFAULT_RETENTION,
            Duration.ZERO,
            false,
            Duration.ZERO,
            false,
            new NodeFiles(dir.resolve("node")).database(),
            Optional.empty(),
            FileSettings.OFF,
            InheritedEncryption.DECIDED,
            StoreSlot.only()),
        new NodeParts(
            stores,
            client.cluster(),
            client.content(),
            restoring,
            client.changes(),
            SampleSnapshots.CIPHER,
            () -> true,
            () -> "n1",
            () -> "",
            Disks.SYSTEM,
            false),
        1,
        new WallClock(),
        new Random());
  }

  private static final class WallClock implements Timing {
    @Override
    public Instant instant() {
      return Instant.now();
    }

    @Override
    public Duration elapsed() {
      return Duration.ofNanos(System.nanoTime());
    }

    @Override
    public void after(Duration delay, Runnable task) {
      // Nothing runs by itself here, and no test lasts until a hold must be renewed.
    }
  }

  private final class FaultyStorage implements StorageProvider {
    private final StorageProvider inner = new FileStorage();

    @Override
    public boolean accepts(String url) {
      return inner.accepts(url);
    }

    @Override
    public Store open(String url) throws E2dException {
      return new FaultyStore(inner.open(url), faults);
    }
  }

  private <T> T config(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "dataDir" -> dir.resolve("node").toString();
                  case "binary" -> LiveEtcd.BINARIES.resolve("etcd").toString();
                  default -> method.getDefaultValue();
                }));
  }

  private static <T> T answering(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null));
  }

  public String url() {
    return dir.resolve("store").resolve("etcd.snapshot").toUri().toString();
  }

  public String backup() throws E2dException {
    return node.service().make(false, line -> {}).id();
  }

  public ChunkStore chunks() {
    return TestChunks.store(SampleSnapshots.CIPHER, Optional.of(caKey), form.encrypted());
  }

  /** Creates a recorder in its state after a start, with its own cache. */
  public Recorder recorder() {
    return recorder(TURN);
  }

  public Recorder recorder(Duration interval) {
    ChunkStore chunks = chunks();
    CatalogCache cache = new CatalogCache();
    return new Recorder(
        interval,
        new Recorder.Sources(
            () -> new Catalog(stores.open(url()), cache),
            new Chains(chunks),
            chunks,
            client.changes(),
            new OwnMember(client.cluster(), client.content(), () -> etcd.url, () -> "")),
        Instant::now,
        cause -> backupsWanted++,
        (reach, problem) -> told.add(problem));
  }

  /** Takes turns until the current content of etcd is stored. */
  public void catchUp(Recorder recorder) throws E2dException {
    long wanted = etcd.state().revision();
    long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (chain().reach() < wanted) {
      recorder.turn(true);
      if (System.nanoTime() > end) {
        throw new AssertionError("stays at " + chain() + ", wanted " + wanted + "; " + told);
      }
    }
  }

  /** Returns the chain of the newest backup, read without a cache. */
  public Chain chain() throws E2dException {
    try (Store store = new FileStorage().open(url())) {
      Catalog catalog = new Catalog(store, new CatalogCache());
      Entry newest = catalog.listing().best().orElseThrow();
      return new Chains(chunks()).follow(catalog, newest);
    }
  }

  /** Returns the files of all chunks, in order. */
  public List<Path> chunkFiles() throws IOException {
    try (Stream<Path> all = Files.walk(dir.resolve("store").resolve("etcd.snapshot.deltas"))) {
      return all.filter(file -> file.toString().endsWith(".delta")).sorted().toList();
    }
  }

  /** Returns the content of a fetched state, from an etcd that serves it. */
  public LiveEtcd.State fetched(String id) throws Exception {
    Path file = dir.resolve("fetched-" + files++);
    boolean hashed = node().offers().fetch(id, file).hashed();
    try (EtcdRestore.TemporaryEtcd temporary =
        restore.temporary(file, hashed, dir.resolve("look"))) {
      return LiveEtcd.stateOf(temporary.endpoint());
    }
  }

  @Override
  public void close() {
    etcd.close();
  }
}
