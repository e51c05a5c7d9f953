package sh.crit.e2d.snapshot.internal.faults;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.restore.DatabaseWriter;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.snapshot.internal.testing.ManualTiming;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;
import sh.crit.e2d.storage.file.internal.FileStorage;

/**
 * Runs a leader's node with automatic, encrypted backups of a database that changes by 5 % a day,
 * until retention has had its turn. Nodes that know nothing then restore seconds of the last week.
 */
public final class SimulatedWeek {
  private static final Duration WEEK = Duration.ofDays(7);

  /** It ends shortly before a full backup, when the newest chain is longest. */
  private static final Duration RUN = Duration.ofDays(10).minusHours(2);

  private static final int PAGE = 1000;

  private final ManualTiming timing = new ManualTiming();
  private final MemoryStore memory =
      new MemoryStore(new MemoryStore.Contents("mem://store/", timing));
  private final AtomicLong requests = new AtomicLong();
  private final long[] uploaded = new long[(int) RUN.toDays() + 1];
  private final long[] copied = new long[uploaded.length];
  private final Path dir;
  private final Duration step;
  private final SteadyEtcd etcd;
  private final Store backups;
  private final Counting store = new Counting((verb, name) -> counted(name));

  /**
   * The highest figures of any day and of any restore.
   *
   * @param copied by the store itself, to the published name
   */
  record Result(
      long uploaded,
      long copied,
      long requestsOfRestore,
      long requestsPerDay,
      int backups,
      int chunks) {}

  /**
   * @param large a store for full backups that do not fit into memory
   */
  SimulatedWeek(Path dir, long bytes, Duration step, Optional<Store> large) {
    this.dir = dir;
    this.step = step;
    this.etcd = new SteadyEtcd(timing, step, bytes, bytes / 20);
    this.backups = large.orElse(memory);
  }

  /**
   * Takes a directory and the megabytes of the database, and writes the figures to the file {@code
   * result} there.
   */
  public static void main(String[] args) throws Exception {
    Path dir = Path.of(args[0]);
    Path folder = Files.createDirectories(dir.resolve("store"));
    try (Store files = new FileStorage().open("file://" + folder + "/etcd.snapshot")) {
      Result r =
          new SimulatedWeek(
                  dir,
                  Long.parseLong(args[1]) * 1_000_000,
                  Duration.ofSeconds(10),
                  Optional.of(files))
              .run(4);
      Files.writeString(
          dir.resolve("result"),
          "%d %d %d %d %d %d%n"
              .formatted(
                  r.uploaded(),
                  r.copied(),
                  r.requestsOfRestore(),
                  r.requestsPerDay(),
                  r.backups(),
                  r.chunks()));
    }
  }

  /**
   * @param switches around how many of the full backups a restore is tried
   */
  Result run(int switches) throws Exception {
    BackupNode leader = node(true);
    leader.start();
    timing.pass(RUN);
    long perDay = requests.get() * 24 / RUN.toHours();
    require(leader.warnings().isEmpty(), leader.warnings().toString());
    leader.service().prune(false);
    leader.close();
    Instant now = timing.instant();
    long most = Math.max(restore(now.minus(WEEK)), restore(now.minus(step)));
    List<Entry> kept = new Catalog(store, new CatalogCache()).listing().entries();
    for (Entry backup : kept.subList(0, switches)) {
      most = Math.max(most, restore(backup.time().minusSeconds(1)));
      most = Math.max(most, restore(backup.time().plus(step)));
    }
    return new Result(
        Arrays.stream(uploaded).max().orElseThrow(),
        Arrays.stream(copied).max().orElseThrow(),
        most,
        perDay,
        kept.size(),
        memory.list("etcd.snapshot.deltas/").size());
  }

  /** Returns the requests for the plan, the check of the space and the restore together. */
  private long restore(Instant second) throws Exception {
    requests.set(0);
    BackupNode cold = node(false);
    Snapshots.Target target = cold.service().find("", second);
    require(target.revision() == etcd.revisionAt(second), second + " is not " + target.id());
    Path file = dir.resolve("fetched");
    cold.offers().probe(target.id(), file);
    cold.offers().fetch(target.id(), file);
    try (DatabaseWriter result = etcd.writer(file, false, share -> {}).orElseThrow()) {
      require(result.revision() == target.revision(), target.id() + " became " + result.revision());
    }
    Files.delete(file);
    cold.close();
    return requests.get();
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise);
    }
  }

  /** No other rule than that for changes keeps an old backup. */
  private BackupNode node(boolean leads) {
    return new BackupNode(
        new BackupSettings(
            "mem://store/etcd.snapshot",
            Duration.ofMinutes(5),
            BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE),
            SampleSnapshots.keys(),
            new NodeFiles(dir.resolve("data")),
            FakeEtcd.ENDPOINT,
            Duration.ZERO,
            new RetentionPolicy(Duration.ZERO, Duration.ZERO, Duration.ZERO, 1),
            leads ? step : Duration.ZERO,
            leads,
            WEEK,
            false,
            new NodeFiles(dir.resolve("data")).database(),
            Optional.empty(),
            FileSettings.OFF,
            InheritedEncryption.DECIDED,
            StoreSlot.only()),
        new NodeParts(
            store.everywhere(),
            etcd,
            etcd,
            etcd,
            etcd,
            SampleSnapshots.CIPHER,
            () -> leads,
            () -> "n1",
            () -> "",
            Disks.SYSTEM,
            false),
        2,
        timing,
        new Random(1));
  }

  private Store counted(String name) {
    requests.incrementAndGet();
    return name.contains(".deltas/") ? memory : backups;
  }

  private StoredObject added(long[] days, StoredObject object) {
    // The days begin after the first backup, as the second one comes a little less than a day
    // later.
    Duration time = timing.elapsed().minusHours(1);
    days[(int) time.toDays()] += time.isNegative() ? 0 : object.size();
    return object;
  }

  private final class Counting extends WatchedStore {
    Counting(Route route) {
      super(route);
    }

    @Override
    public List<StoredObject> list(String prefix) throws E2dException {
      List<StoredObject> objects = super.list(prefix);
      requests.addAndGet(objects.size() / PAGE);
      return objects;
    }

    @Override
    public StoredObject copy(String from, String to, Condition condition) throws E2dException {
      return added(copied, super.copy(from, to, condition));
    }

    @Override
    public Upload write(String name) throws E2dException {
      Upload upload = super.write(name);
      return new Upload() {
        @Override
        public OutputStream stream() {
          return upload.stream();
        }

        @Override
        public StoredObject complete(Condition condition) throws E2dException {
          return added(uploaded, upload.complete(condition));
        }

        @Override
        public void close() {
          upload.close();
        }
      };
    }
  }
}
