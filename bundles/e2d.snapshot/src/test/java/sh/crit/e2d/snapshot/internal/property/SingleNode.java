package sh.crit.e2d.snapshot.internal.property;

import static org.awaitility.Awaitility.await;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.restore.StoreRestorer;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.etcd.restore.internal.EtcdRestorer;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.RestoreTerms;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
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
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.storage.file.internal.FileStorage;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/**
 * A new machine with a real etcd, and with the parts of e2d that back it up and restore it. Their
 * short pauses are much shorter here.
 */
final class SingleNode implements Timing, AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration YEAR = Duration.ofDays(365);

  final Gateway client;
  final BackupNode backups;
  final StoreRestorer restorer;
  private final RealEtcd etcd;
  private final EtcdClient own;
  private final EtcdRestorer tool;
  private final JumpingClock clock;
  private final ScheduledExecutorService threads = Loop.scheduler("backup", 8);
  private final AtomicLong skippedNanos = new AtomicLong();

  /** The objects that the store's listings lack for now. */
  volatile Set<String> unlisted = Set.of();

  SingleNode(Path dataDir, Path store, EtcdBinaries binaries, JumpingClock clock, boolean encrypted)
      throws Exception {
    this.clock = clock;
    NodeFiles files = new NodeFiles(dataDir);
    Files.createDirectories(files.home());
    etcd = new RealEtcd(binaries, "n1", dataDir).with("--bcrypt-cost=4");
    client = new Gateway(etcd.clientUrl);
    own = new EtcdClient(config(dataDir, binaries));
    tool =
        new EtcdRestorer(
            proxy(BundleContext.class, (self, method, arguments) -> null),
            config(dataDir, binaries));
    Stores stores = new Stores();
    stores.add(new LateStorage());
    NodeParts parts =
        new NodeParts(
            stores,
            own.cluster(),
            own.content(),
            tool,
            clock.around(own.changes()),
            SampleSnapshots.CIPHER,
            () -> true,
            () -> "n1",
            () -> "",
            Disks.SYSTEM,
            false);
    backups = new BackupNode(settings(store, files, encrypted), parts, 1, this, new Random());
    Gossip.Subscription none = () -> {};
    Questions nobody = proxy(Questions.class, (self, method, arguments) -> none);
    restorer =
        new StoreRestorer(
            files,
            () -> Optional.of(backups.offers()),
            () -> Optional.of(backups.service()),
            tool,
            own.content(),
            new StoreRestorer.Peers(
                nobody, Questions.Asker.ANYBODY, List::of, Optional::empty, System::nanoTime),
            (backup, database, fetched) -> {});
  }

  private BackupSettings settings(Path store, NodeFiles files, boolean encrypted) {
    return new BackupSettings(
        store.resolve("etcd.snapshot").toUri().toString(),
        YEAR,
        BackupFormat.unpadded(BackupFormat.Family.OWN, encrypted, CompressionSettings.NONE),
        SampleSnapshots.keys(),
        files,
        etcd.clientUrl,
        Duration.ZERO,
        new RetentionPolicy(YEAR, YEAR, YEAR, 3),
        Duration.ofMillis(20),
        false,
        Duration.ZERO,
        false,
        files.database(),
        Optional.empty(),
        FileSettings.OFF,
        InheritedEncryption.DECIDED,
        StoreSlot.only());
  }

  private static EtcdConfig config(Path dataDir, EtcdBinaries binaries) {
    return proxy(
        EtcdConfig.class,
        (self, method, arguments) ->
            switch (method.getName()) {
              case "dataDir" -> dataDir.toString();
              case "binary" -> binaries.etcd().toString();
              case "user" -> "root";
              case "password" -> Gateway.PASSWORD;
              default -> method.getDefaultValue();
            });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private final class LateStorage implements StorageProvider {
    @Override
    public boolean accepts(String url) {
      return true;
    }

    @Override
    public Store open(String url) throws E2dException {
      Store real = new FileStorage().open(url);
      return proxy(
          Store.class,
          (self, method, arguments) -> {
            try {
              Object result = method.invoke(real, arguments);
              return result instanceof List<?> listed
                  ? listed.stream()
                      .filter(o -> !unlisted.contains(((StoredObject) o).name()))
                      .toList()
                  : result;
            } catch (InvocationTargetException e) {
              throw e.getCause();
            }
          });
    }
  }

  /** Takes the steps of an initial member up to its start. */
  Ballot prepare(String backup, boolean ordered) throws E2dException {
    List<Ballot.InitialMember> initialMembers =
        List.of(new Ballot.InitialMember(etcd.name, etcd.peerUrl));
    long now = instant().toEpochMilli();
    Ballot ballot =
        restorer.withTerms(
            new Ballot(
                1, "t-" + now, initialMembers, backup, ordered ? 1 : 0, now, RestoreTerms.NONE));
    restorer.prepare(ballot, etcd.name);
    restorer.adopt(ballot);
    return ballot;
  }

  void startEtcd() {
    etcd.foundAlone().awaitServing();
  }

  String backUp() throws E2dException {
    return backups.service().make(false, line -> {}).id();
  }

  /** Waits until the changes up to a revision and the present leases are in the store. */
  void awaitStored(long revision) {
    long looks = clock.looks();
    until(() -> backups.service().state().reach().matches(".* revision " + revision + "\\b.*"));
    // Each look begins only after the one before it was stored.
    until(() -> clock.looks() >= looks + 2);
  }

  private void until(Callable<Boolean> condition) {
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  @Override
  public Instant instant() {
    return clock.now();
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
    Loop.schedule(threads, delay.toSeconds() <= 10 ? delay.dividedBy(200) : delay, task);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    until(() -> threads.awaitTermination(10, TimeUnit.MILLISECONDS));
    etcd.kill();
    backups.close();
    restorer.close();
    tool.close();
    own.close();
  }
}
