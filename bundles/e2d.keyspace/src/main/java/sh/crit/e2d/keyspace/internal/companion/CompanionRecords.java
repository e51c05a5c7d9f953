package sh.crit.e2d.keyspace.internal.companion;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.DatabaseFiles;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.snapshot.StoredHistory;

/**
 * Supplies etcd's key records on a companion (a node that accompanies an externally managed etcd).
 * They come from a member's database file while that file keeps up with the cluster, and otherwise
 * from a local copy of the last backup and the changes after it. One thread calls {@code turn} in a
 * loop, and any thread may read.
 *
 * <p>The copy is stored in the companion's data directory. While it is used, the counts of leases
 * and old revisions are based on its backup.
 */
final class CompanionRecords implements DatabaseRecords, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(CompanionRecords.class);

  /**
   * How long a member's file stays in use after it has fallen behind, so that a mere restart of the
   * member does not cause the download of a backup.
   */
  private static final Duration GRACE_PERIOD = Duration.ofMinutes(1);

  /** A copy that was up to date less than this long ago is described as "just now" in answers. */
  private static final Duration CURRENT = Duration.ofSeconds(10);

  private final Optional<DatabaseRecords> file;
  private final DatabaseFiles databases;
  private final CopyKeeper keeper;
  private final ClusterProbe cluster;
  private final InstantSource clock;

  /** The cluster's revision at the previous check. The member's file should have reached it. */
  private long expected;

  /** When the file last had the expected revision; empty if it has never had it. */
  private Optional<Instant> kept = Optional.empty();

  /** Whether the file has ever passed the check that it belongs to this cluster. */
  private volatile boolean compared;

  private volatile boolean readsFile;
  private volatile Optional<String> fileProblem = Optional.empty();
  private volatile Optional<String> copyProblem = Optional.empty();

  /** Queries the cluster's current state. */
  interface ClusterProbe {
    Optional<CopyKeeper.Present> now();
  }

  CompanionRecords(
      Optional<Path> database,
      DatabaseFiles databases,
      CopyKeeper keeper,
      ClusterProbe cluster,
      InstantSource clock) {
    this.file = database.map(databases::open);
    this.databases = databases;
    this.keeper = keeper;
    this.cluster = cluster;
    this.clock = clock;
    readsFile = file.isPresent();
  }

  /**
   * Chooses between the file and the copy, and updates the copy if it is in use. Returns true if
   * this method should be called again without a pause.
   */
  boolean turn(Optional<StoredHistory> history) {
    Optional<CopyKeeper.Present> now = file.isPresent() ? judge(file.get()) : cluster.now();
    if (readsFile) {
      keeper.close();
      return false;
    }
    if (now.isEmpty()) {
      copyProblem = Optional.of("no member has answered yet; see e2d status");
    }
    try {
      Optional<BackupCopy> before = keeper.copy();
      boolean follows =
          now.isPresent() && history.isPresent() && keeper.turn(history.get(), now.get());
      if (follows || !keeper.copy().equals(before)) {
        copyProblem = Optional.empty();
      }
      return follows;
    } catch (E2dException e) {
      LOG.debug("the copy of the backup is not up to date", e);
      copyProblem = Optional.of(e.getMessage());
      return false;
    }
  }

  /**
   * Decides whether the member's file is usable, and returns the cluster's state. The file is read
   * before the cluster is queried, so the file of a real member is never ahead of the cluster.
   */
  private Optional<CopyKeeper.Present> judge(DatabaseRecords member) {
    Optional<String> problem = Optional.empty();
    long revision = 0;
    try {
      revision = member.extent().revision();
    } catch (E2dException e) {
      problem = Optional.of(e.getMessage());
    }
    Optional<CopyKeeper.Present> now = cluster.now();
    problem = problem.or(() -> now.flatMap(it -> otherClusterProblem(member, it)));
    boolean lasting = problem.isPresent();
    if (!lasting && now.filter(it -> !it.endpoint().isEmpty()).isPresent()) {
      long reached = now.get().revision();
      if (revision < Math.min(expected, reached) || revision > reached) {
        problem =
            Optional.of(
                "its database is at revision %s, and the cluster at %s"
                    .formatted(revision, reached));
        lasting = kept.filter(time -> time.plus(GRACE_PERIOD).isAfter(clock.instant())).isEmpty();
      } else if (expected > 0) {
        kept = Optional.of(clock.instant());
      }
      expected = reached;
    } else if (!lasting && fileProblem.isPresent()) {
      return now;
    }
    fileProblem = problem;
    readsFile = !lasting;
    return now;
  }

  /**
   * Returns why the file seems to belong to another cluster, if it does. This checks the member
   * list, because another cluster's file may have the right revision by chance.
   */
  private Optional<String> otherClusterProblem(DatabaseRecords member, CopyKeeper.Present now) {
    if (now.endpoint().isEmpty()) {
      return Optional.empty();
    }
    try {
      Set<Long> listed = member.members();
      if (listed.isEmpty() || listed.contains(now.memberId())) {
        compared = true;
        return Optional.empty();
      }
      return Optional.of(
          "its database does not list the member at "
              + now.endpoint()
              + ", so it may belong to another cluster");
    } catch (E2dException e) {
      return Optional.of(e.getMessage());
    }
  }

  /** Returns a warning if the member's file in {@code companion.etcdDataDir} cannot be used. */
  List<String> warnings() {
    return fileProblem
        .filter(any -> !readsFile)
        .map(why -> "companion.etcdDataDir is not used, so answers come from the backups: " + why)
        .stream()
        .toList();
  }

  @Override
  public List<String> notes() {
    if (readsFile) {
      return fileProblem.map(why -> "this answer is from a member that is behind: " + why).stream()
          .toList();
    }
    String cause = copyProblem.map(why -> "; later changes could not be read: " + why).orElse("");
    return keeper.copy().map(copy -> age(copy) + cause).stream().toList();
  }

  private String age(BackupCopy copy) {
    Duration age = Duration.between(copy.asOf(), clock.instant());
    return "this answer is from backup %s and the changes after it, as of %s, which is %s"
        .formatted(
            copy.backup().id(),
            HumanText.time(copy.asOf()),
            age.compareTo(CURRENT) < 0 ? "just now" : HumanText.duration(age) + " ago");
  }

  private DatabaseRecords source() throws E2dException {
    if (readsFile) {
      return file.orElseThrow();
    }
    return keeper
        .copy()
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.NOT_FOUND,
                "past.open",
                "",
                "this node answers from its last backup, which is not ready: "
                    + copyProblem.orElse("it is being unpacked")));
  }

  @Override
  public DatabaseRecords of(Path database) {
    return databases.open(database);
  }

  @Override
  public Extent extent() throws E2dException {
    // A request may arrive before turn() has checked which cluster the file belongs to, so check
    // that here too.
    if (readsFile
        && !compared
        && cluster.now().flatMap(now -> otherClusterProblem(file.orElseThrow(), now)).isPresent()) {
      readsFile = false;
    }
    return source().extent();
  }

  @Override
  public void oldestFirst(long first, long last, Visitor visitor) throws E2dException {
    source().oldestFirst(first, last, visitor);
  }

  @Override
  public void newestFirst(long first, long last, Visitor visitor) throws E2dException {
    source().newestFirst(first, last, visitor);
  }

  @Override
  public Bytes value(Position position) throws E2dException {
    return source().value(position);
  }

  @Override
  public void leases(LongConsumer visitor) throws E2dException {
    source().leases(visitor);
  }

  @Override
  public void close() {
    keeper.close();
  }

  @Override
  public Set<Long> members() throws E2dException {
    return Set.of();
  }
}
