package sh.crit.e2d.snapshot.internal.incremental;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.etcd.restore.internal.EtcdRestorer;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.Backups.Offer;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.storage.file.internal.FileStorage;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Real members that share one encrypted store, each with the backups of its node. */
final class RemainsBench implements AutoCloseable {
  private final Path dir;
  private final EtcdBinaries binaries;
  private final Stores stores = new Stores();
  private final ScheduledExecutorService threads = Loop.scheduler("remains", 8);
  private final List<Runnable> endings = new ArrayList<>();
  Duration deltaInterval = Duration.ofSeconds(1);
  String password = "";

  RemainsBench(Path dir, EtcdBinaries binaries) throws IOException {
    this.dir = dir;
    this.binaries = binaries;
    Files.createDirectories(dir.resolve("store"));
    stores.add(new FileStorage());
  }

  RealEtcd member(String name) {
    RealEtcd etcd = new RealEtcd(binaries, name, dir.resolve(name));
    endings.add(etcd::close);
    return etcd;
  }

  List<RealEtcd> three() {
    List<RealEtcd> all = List.of(member("a"), member("b"), member("c"));
    String initialMembers =
        all.stream().map(RealEtcd::initialMember).collect(Collectors.joining(","));
    all.forEach(etcd -> etcd.start("new", initialMembers));
    all.forEach(RealEtcd::awaitSettled);
    return all;
  }

  /** Writes keys, and waits until all have applied them. */
  static void write(String prefix, List<RealEtcd> all) {
    all.get(0).putMany(prefix, 5);
    long revision = all.get(0).status().revision();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> all.stream().allMatch(etcd -> etcd.status().revision() == revision));
  }

  BackupNode node(RealEtcd etcd) {
    return node(etcd, () -> false);
  }

  BackupNode node(RealEtcd etcd, BooleanSupplier leads) {
    EtcdClient client = new EtcdClient(config(etcd));
    BackupNode node =
        new BackupNode(
            new BackupSettings(
                dir.resolve("store/etcd.snapshot").toUri().toString(),
                Duration.ofMinutes(5),
                BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE),
                SampleSnapshots.keys(),
                new NodeFiles(etcd.dataDir),
                etcd.clientUrl,
                Duration.ZERO,
                Bench.DEFAULT_RETENTION,
                deltaInterval,
                false,
                Duration.ZERO,
                false,
                new NodeFiles(etcd.dataDir).database(),
                Optional.empty(),
                FileSettings.OFF,
                InheritedEncryption.DECIDED,
                StoreSlot.only()),
            new NodeParts(
                stores,
                client.cluster(),
                client.content(),
                restorer(etcd),
                client.changes(),
                SampleSnapshots.CIPHER,
                leads,
                () -> etcd.name,
                () -> "",
                Disks.SYSTEM,
                false),
            1,
            new RealTime(),
            new Random());
    endings.add(node::close);
    endings.add(client::close);
    return node;
  }

  EtcdRestorer restorer(RealEtcd etcd) {
    return new EtcdRestorer(answering(BundleContext.class, Map.of()), config(etcd));
  }

  private EtcdConfig config(RealEtcd etcd) {
    return answering(
        EtcdConfig.class,
        Map.of(
            "dataDir",
            etcd.dataDir.toString(),
            "binary",
            binaries.etcd().toString(),
            "user",
            password.isEmpty() ? "" : "root",
            "password",
            password));
  }

  private static <T> T answering(Class<T> type, Map<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                answers.getOrDefault(method.getName(), method.getDefaultValue())));
  }

  String backUp(RealEtcd etcd) throws E2dException {
    return node(etcd).service().make(false, line -> {}).id();
  }

  void storeRemains(RealEtcd etcd) throws E2dException {
    node(etcd).service().storeRemains();
  }

  int backups() throws E2dException {
    return node(member("reader")).service().list().size();
  }

  /** Returns what a new node would restore without an operator. */
  Offer offer() throws E2dException {
    return node(member("reader")).offers().newest().orElseThrow();
  }

  /** Restores that, and starts an etcd on it. */
  RealEtcd restore() throws E2dException {
    RealEtcd etcd = member("restored" + endings.size());
    Path file = dir.resolve(etcd.name + ".db");
    boolean hashed = node(member("reader")).offers().fetch(offer().id(), file).hashed();
    restorer(member("reader"))
        .restore(
            EtcdRestore.Request.keepingLeases(
                file,
                hashed,
                etcd.dataDir,
                etcd.name,
                List.of(new Ballot.InitialMember(etcd.name, etcd.peerUrl)),
                etcd.name,
                0));
    return etcd.foundAlone().awaitServing();
  }

  /** Returns all keys with their values, revisions and leases. */
  String keys(RealEtcd etcd) {
    String all =
        etcd.etcdctl(
            "get",
            "",
            "--prefix",
            "-w=json",
            password.isEmpty() ? "--user=" : "--user=root:" + password);
    return all.substring(all.indexOf("\"kvs\""));
  }

  private final class RealTime implements Timing {
    private final AtomicLong skippedNanos = new AtomicLong();

    @Override
    public Instant instant() {
      return Instant.now();
    }

    @Override
    public Duration elapsed() {
      return Duration.ofNanos(System.nanoTime() + skippedNanos.get());
    }

    /** Skips the wait for a previous owner of the store, which cannot answer here. */
    @Override
    public void pause(Duration time) {
      skippedNanos.addAndGet(time.toNanos());
    }

    @Override
    public void after(Duration delay, Runnable task) {
      Loop.schedule(threads, delay, task);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    try {
      await().atMost(Duration.ofMinutes(1)).until(threads::isTerminated);
    } finally {
      endings.forEach(Runnable::run);
    }
  }
}
