package sh.crit.e2d.snapshot.internal.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/** The store of a {@link HistorySchedule}, its disk, and the trace of all writes. */
final class SharedStore implements Disks {
  static final BackupFormat FORMAT =
      BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE);
  private static final long DISK = 200_000_000_000L;
  private static final Pattern SIDECAR = Pattern.compile(".*history/\\d[^.]*\\.json");

  final EventClock clock = new EventClock();
  final List<String> trace = new ArrayList<>();
  final Path dir;
  final Random random;

  private final String folder;
  private final MemoryStore.Contents contents;
  private final Map<String, Site> makers = new HashMap<>();
  private final World reader;
  private String wrongDeletion = "";
  private long otherFiles = DISK / 2;

  SharedStore(Path dir, Random random) {
    this.dir = dir;
    this.random = random;
    folder = random.nextBoolean() ? "file:///" : "mem://store/";
    contents = new MemoryStore.Contents(folder, clock);
    reader = new World(dir, FORMAT);
  }

  String url() {
    return folder + "etcd.snapshot";
  }

  void note(String event) {
    trace.add(clock.instant() + " " + event);
  }

  void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise);
    }
  }

  Stores seenFrom(Site site) {
    return new WatchedStore((verb, name) -> serve(site, verb, name)) {
      @Override
      public String url(String name) {
        return folder + name;
      }
    }.everywhere();
  }

  /** No schedule outlasts the default retention, or fills the disk so far that etcd needs space. */
  private Store serve(Site site, String verb, String name) throws E2dException {
    if (!site.linked) {
      throw new E2dException(ErrorCode.UNREACHABLE, "store", url(), "the link is down");
    }
    if (verb.equals("write") || verb.equals("delete")) {
      note(site.name + " " + verb + "s " + name);
      if (verb.equals("write") && SIDECAR.matcher(name).matches()) {
        makers.putIfAbsent(name, site);
      }
      Site maker = makers.get(name);
      if (verb.equals("delete")
          && maker != null
          && maker.retention.equals(Bench.DEFAULT_RETENTION)) {
        wrongDeletion =
            "%s has deleted a backup of %s with %d GB free"
                .formatted(site.name, maker.name, at(dir) / 1_000_000_000);
      }
    }
    return new MemoryStore(contents);
  }

  /** Whether the last restore has waited for the operator's choice. */
  boolean asked;

  /** Returns what a node without data restores. If it asks, the operator chooses the history. */
  ModelEtcd.State restore() throws E2dException, IOException {
    require(wrongDeletion.isEmpty(), wrongDeletion);
    BackupNode node =
        reader.node(
            World.URL,
            new WatchedStore((verb, name) -> new MemoryStore(contents)).everywhere(),
            () -> false,
            clock.new Threads());
    try {
      node.offers().newest();
    } catch (E2dException e) {
      node.offers().release(node.offers().choice().orElseThrow(() -> e).newest().id());
    }
    asked = node.offers().choice().isPresent();
    String id =
        node.offers().newest().orElseThrow(() -> new AssertionError("there is no backup")).id();
    return reader.fetched(node, id);
  }

  void empty() {
    contents.objects.clear();
  }

  void damageRecord() throws E2dException {
    contents.put(World.FOLDER + "owner.json", new byte[] {'{'}, Condition.NONE);
  }

  /** Other files grow until the disk is almost 85, 90 or 95 percent full. */
  void fill() {
    otherFiles += at(dir) - DISK / 20 * (1 + random.nextInt(3)) - random.nextInt(200_000);
  }

  @Override
  public long at(Path path) {
    return DISK - otherFiles - bytes(name -> true);
  }

  @Override
  public long size(Path path) {
    String wanted = path.normalize().toString().substring(1);
    return bytes(name -> name.equals(wanted) || name.startsWith(wanted + "/"));
  }

  private long bytes(Predicate<String> names) {
    return contents.objects.values().stream()
        .map(MemoryStore.Kept::object)
        .filter(object -> names.test(object.name()))
        .mapToLong(StoredObject::size)
        .sum();
  }

  @Override
  public long total(Path path) {
    return DISK;
  }

  @Override
  public long evictionThreshold(Path path) {
    return 0;
  }

  @Override
  public boolean isEtcds(Path directory, List<Path> ofEtcd) {
    return true;
  }

  @Override
  public boolean mayRunEtcd() {
    return true;
  }

  @Override
  public long nanoTime() {
    return clock.millis() * 1_000_000;
  }
}
