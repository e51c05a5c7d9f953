package sh.crit.e2d.snapshot.internal.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.RetentionPolicy;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.FileSettings;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.storage.file.internal.FileStorage;

/** The backups of one node in a real directory, with an etcd and a time that the test controls. */
public final class Bench {
  /** That of a configuration without snapshot.keep. */
  public static final RetentionPolicy DEFAULT_RETENTION =
      new RetentionPolicy(Duration.ofHours(1), Duration.ofDays(1), Duration.ofDays(30), 3);

  public static final String NEWEST = "etcd.snapshot";
  private static final String BUCKET = "bucket:";

  public final FakeEtcd etcd = new FakeEtcd();
  public final FakeRestore restore = new FakeRestore();
  public final NoChanges changes = new NoChanges();
  public final ManualTiming timing;
  public final FaultyStore.Plan faults = new FaultyStore.Plan();
  public final Stores stores = new Stores();
  public Path folder;
  public final Path temporary;
  public BackupFormat form =
      BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE);
  public Optional<Path> caKey = SampleSnapshots.KEY;
  public Optional<Path> keyFile = Optional.empty();
  public RetentionPolicy retention = DEFAULT_RETENTION;
  public Duration interval = Duration.ofMinutes(5);
  public Duration testRestoreInterval = Duration.ZERO;
  public Duration deltaInterval = Duration.ZERO;
  public Optional<String> restoreFrom = Optional.empty();
  public InheritedEncryption inheritance = InheritedEncryption.DECIDED;
  public StoreSlot slot = StoreSlot.only();
  public String name = "n1";
  public boolean leads = true;
  public boolean companion;
  public FileSettings controlPlane = FileSettings.OFF;
  public boolean takesTurns;
  public String fingerprint = "machine";

  /** Whether the address tells that all nodes have the same store, as that of a bucket does. */
  public boolean bucket;

  /** The addresses in the discovery at which no node is reachable. */
  public Set<String> nearby = Set.of();

  /** The digests of the stores that the other members use. */
  public Set<String> otherStores = Set.of();

  public long seed = 1;

  public Bench(Path dir) {
    this(dir, new ManualTiming());
  }

  public Bench(Path dir, ManualTiming timing) {
    this(dir, timing, "data");
  }

  private Bench(Path dir, ManualTiming timing, String data) {
    this.timing = timing;
    folder = dir.resolve("store");
    temporary = dir.resolve(data);
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    stores.add(new FaultyStorage());
  }

  private final class FaultyStorage implements StorageProvider {
    private final StorageProvider files = new FileStorage();

    private static String file(String url) {
      return url.startsWith(BUCKET) ? url.substring(BUCKET.length()) : url;
    }

    @Override
    public boolean accepts(String url) {
      return files.accepts(file(url));
    }

    @Override
    public Store open(String url) throws E2dException {
      return new FaultyStore(files.open(file(url)), faults);
    }
  }

  public String url() {
    return (bucket ? BUCKET : "") + folder.resolve(NEWEST).toUri();
  }

  public BackupSettings settings() {
    return new BackupSettings(
        url(),
        interval,
        form,
        new KeyRing(SampleSnapshots.CIPHER, keyFile, caKey, SealFormat.SEALED),
        new NodeFiles(temporary),
        FakeEtcd.ENDPOINT,
        testRestoreInterval,
        retention,
        deltaInterval,
        false,
        Duration.ZERO,
        companion,
        new NodeFiles(temporary).database(),
        restoreFrom,
        controlPlane,
        inheritance,
        slot);
  }

  /** Creates a node in its state after a start. */
  public BackupNode node() {
    return new BackupNode(
        settings(),
        new NodeParts(
            stores,
            etcd,
            etcd,
            restore,
            changes,
            SampleSnapshots.CIPHER,
            () -> leads,
            () -> name,
            () -> FakeEtcd.ENDPOINT,
            Disks.SYSTEM,
            takesTurns),
        2,
        timing,
        new Random(seed++));
  }

  /** Another machine with the same store and time. */
  public Bench beside(String node, long clusterId) {
    Bench other = new Bench(folder.getParent(), timing, node);
    other.name = node;
    other.form = form;
    other.companion = companion;
    other.seed = seed + node.hashCode();
    other.etcd.clusterId = clusterId;
    return other;
  }

  /** Takes a turn in the ownership of the store, as core does. */
  public Ownership.Verdict turn(BackupNode node, Participant.Role role) {
    try {
      return node.ownership().turn(participant(role)).verdict();
    } catch (E2dException e) {
      throw new AssertionError(e);
    }
  }

  /** Describes this node as core does. */
  public Participant participant(Participant.Role role) {
    ClusterInstance instance =
        ClusterInstance.of(role == Participant.Role.EMPTY ? 0 : etcd.clusterId, etcd.term, name)
            .on(Map.of(name, ""));
    Participant.Place place =
        new Participant.Place(
            name,
            fingerprint,
            Map.of(name, instance.cluster()),
            Set.of(),
            Duration.ofMinutes(5),
            "boot",
            Map.of(name, fingerprint),
            nearby,
            otherStores);
    return new Participant(instance, role, Participant.Intent.CLAIM, place, Participant.Past.NONE);
  }

  /** Takes turns until the owner has answered, or has had its time. */
  public Ownership.Verdict settle(BackupNode node, Participant.Role role) {
    for (int i = 0; i < 30 && turn(node, role) == Ownership.Verdict.ASKING; i++) {
      timing.pause(Duration.ofSeconds(1));
    }
    return turn(node, role);
  }

  /** Makes a backup at that revision, a minute after the last one. */
  public BackupView backup(BackupNode node, long revision) throws E2dException {
    timing.pass(Duration.ofMinutes(1));
    etcd.revision = revision;
    return node.service().make(false, line -> {});
  }

  /** Returns all visible files of the store with their contents. */
  public Map<String, String> files() throws IOException {
    Map<String, String> files = new TreeMap<>();
    if (Files.exists(folder)) {
      try (Stream<Path> all = Files.walk(folder)) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          if (!file.getFileName().toString().startsWith(".")) {
            files.put(folder.relativize(file).toString(), content(file));
          }
        }
      }
    }
    return files;
  }

  private static String content(Path file) throws IOException {
    return new String(Files.readAllBytes(file), java.nio.charset.StandardCharsets.ISO_8859_1);
  }

  public Path newest() {
    return folder.resolve(NEWEST);
  }

  public Path history() {
    return folder.resolve(NEWEST + ".history");
  }

  /** Returns the only file of the history whose name has this ending. */
  public Path history(String id, String end) {
    return history().resolve(id + end);
  }
}
