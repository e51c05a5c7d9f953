package sh.crit.e2d.keyspace.internal.past;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.crypto.internal.BouncyClusterKeys;
import sh.crit.e2d.crypto.internal.StreamingSnapshotCipher;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.storage.file.internal.FileStorage;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A real etcd with real backups and recorded changes, which are only made when a test asks. */
public final class PastBench implements AutoCloseable {
  private static final SnapshotCipher CIPHER = new StreamingSnapshotCipher(new BouncyClusterKeys());

  final RevisionSamples samples;
  final String url;
  public RealEtcd etcd;
  String followed = "";
  long free = FreeSpace.UNKNOWN;
  boolean hasStore = true;

  /** The age that new backups and recorded changes have. */
  Duration ago = Duration.ZERO;

  private final Path dir;
  private final Stores stores = new Stores();
  private final EtcdClient client =
      new EtcdClient(
          (EtcdConfig)
              Proxy.newProxyInstance(
                  EtcdConfig.class.getClassLoader(),
                  new Class<?>[] {EtcdConfig.class},
                  (proxy, method, arguments) -> method.getDefaultValue()));

  private final class WallClock implements Timing {
    @Override
    public Instant instant() {
      return Instant.now().minus(ago);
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

  public PastBench(Path dir) throws IOException {
    this.dir = dir;
    url = Files.createDirectory(dir.resolve("store")).resolve("etcd.snapshot").toUri().toString();
    samples = new RevisionSamples(dir.resolve("times"));
    stores.add(new FileStorage());
    start(new RealEtcd("first", dir, "http"));
  }

  private void start(RealEtcd next) throws IOException {
    etcd = next;
    etcd.foundAlone("--backend-batch-interval=5ms").awaitSettled();
    Files.createDirectories(files().home());
  }

  private NodeFiles files() {
    return new NodeFiles(etcd.dataDir);
  }

  private BackupNode node() {
    Duration day = Duration.ofDays(1);
    BackupFormat form =
        BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE);
    return new BackupNode(
        new BackupSettings(
            url,
            day,
            form,
            KeyRing.of(CIPHER, Optional.empty()),
            files(),
            etcd.clientUrl,
            Duration.ZERO,
            new RetentionPolicy(day, day, day, 3),
            Duration.ZERO,
            false,
            Duration.ZERO,
            false,
            files().database(),
            Optional.empty(),
            FileSettings.OFF,
            InheritedEncryption.DECIDED,
            StoreSlot.only()),
        new NodeParts(
            stores,
            client.cluster(),
            client.content(),
            null,
            client.changes(),
            CIPHER,
            () -> true,
            () -> "n1",
            () -> "",
            Disks.SYSTEM,
            false),
        1,
        new WallClock(),
        new Random());
  }

  /** Makes one revision of each "key=value", and of each key alone, which it deletes. */
  public long write(String... changes) {
    for (String change : changes) {
      String[] parts = change.split("=", 2);
      if (parts.length == 1) {
        etcd.delete(change);
      } else {
        etcd.put(parts[0], parts[1].getBytes(StandardCharsets.UTF_8));
      }
    }
    return revision();
  }

  long revision() {
    return etcd.status().revision();
  }

  public void compact() {
    etcd.call("kv/compaction", "{\"physical\":true,\"revision\":" + revision() + "}");
  }

  public String backUp() throws E2dException {
    return node().service().make(false, line -> {}).id();
  }

  private EtcdChanges earlierChanges() {
    EtcdChanges real = client.changes();
    return (EtcdChanges)
        Proxy.newProxyInstance(
            EtcdChanges.class.getClassLoader(),
            new Class<?>[] {EtcdChanges.class},
            (proxy, method, arguments) -> {
              Object result = method.invoke(real, arguments);
              return result instanceof EtcdChanges.Feed feed ? new Earlier(feed, ago) : result;
            });
  }

  private record Earlier(EtcdChanges.Feed feed, Duration by) implements EtcdChanges.Feed {
    @Override
    public Optional<EtcdChanges.Revision> next(Duration wait) throws E2dException {
      return feed.next(wait)
          .map(r -> new EtcdChanges.Revision(r.number(), r.observed().minus(by), r.changes()));
    }

    @Override
    public void close() {
      feed.close();
    }
  }

  /** Stores the changes so far. */
  void record() {
    ChunkStore chunks =
        new ChunkStore(
            KeyRing.of(CIPHER, Optional.empty()),
            BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE),
            Path.of(System.getProperty("java.io.tmpdir")));
    Recorder recorder =
        new Recorder(
            Duration.ofMillis(20),
            new Recorder.Sources(
                () -> new Catalog(stores.open(url), new CatalogCache()),
                new Chains(chunks),
                chunks,
                ago.isZero() ? client.changes() : earlierChanges(),
                new OwnMember(client.cluster(), client.content(), () -> etcd.clientUrl, () -> "")),
            Instant::now,
            cause -> {},
            (reach, problem) -> {});
    long wanted = revision();
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(1))
        .pollInSameThread()
        .until(() -> {
          recorder.turn(true);
          return recorder.reach().stored() >= wanted;
        });
    recorder.end();
  }

  /** Replaces the cluster by one that is restored from a backup. */
  void restore(String backup, String... flags) throws IOException {
    etcd.close();
    RealEtcd next = new RealEtcd("second", dir, "http");
    Stream<String> line =
        Stream.of(
            "snapshot",
            "restore",
            stored(backup + ".db").toString(),
            "--data-dir=" + next.dataDir,
            "--name=second",
            "--initial-cluster=" + next.initialMember(),
            "--initial-advertise-peer-urls=" + next.peerUrl);
    next.tool("etcdutl", Stream.concat(line, Stream.of(flags)).toArray(String[]::new));
    start(next);
    Files.writeString(files().restoreMarker(), "{\"backup\":\"" + backup + "\"}");
  }

  /** Starts the same cluster again without its data, so that its revisions are used again. */
  void goBack() throws IOException {
    etcd.close();
    FileTree.delete(etcd.dataDir);
    start(etcd);
  }

  Path stored(String ending) throws IOException {
    try (Stream<Path> all = Files.walk(dir.resolve("store"))) {
      return all.filter(file -> file.toString().endsWith(ending)).findFirst().orElseThrow();
    }
  }

  String cluster() {
    return HexId.format(etcd.status().clusterId());
  }

  public StoredHistory history() {
    return node().history();
  }

  public EtcdChanges changes() {
    return client.changes();
  }

  public Past past() {
    return progress -> open();
  }

  PastReading open() throws E2dException {
    DatabaseRecords member = new RecordReader(files().database());
    long wanted = revision();
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(2))
        .until(() -> member.extent().revision() >= wanted);
    return PastReading.open(
        new PastSources.Node(
            member,
            hasStore ? Optional.of(history()) : Optional.empty(),
            cluster(),
            followed,
            new TemporaryDirectory(files().past(), path -> free)),
        samples,
        Clock.systemUTC(),
        line -> {});
  }

  @Override
  public void close() {
    client.close();
    etcd.close();
    String[] left = files().past().toFile().list();
    assertEquals(List.of(), left == null ? List.of() : List.of(left), "no unpacked backup stays");
  }
}
