package sh.crit.e2d.snapshot.internal.make;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.schedule.SnapshotTurn;

/**
 * Keeps a slow backup from blocking the etcd member. While etcd sends a snapshot, it cannot reuse
 * the pages that it frees. A defragmentation or a resize of the memory map has to wait for the
 * snapshot, and holds all locks meanwhile.
 *
 * <p>Once the member has waited briefly for the backup store, the rest of the snapshot is spooled
 * to a local file. If there is no space for that, the backup continues at the pace of the store for
 * as long as it does not harm etcd, because a cluster with a small disk and a slow link needs
 * backups too. Spooled or not, a snapshot is aborted if the database meanwhile grows by half of its
 * remaining quota.
 */
public final class SnapshotGuard {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotGuard.class);

  /**
   * The pause between two checks. Durations are counted in checks, so that a suspension of this
   * process is not mistaken for a stall.
   */
  static final Duration LOOK = Duration.ofMillis(250);

  /**
   * How long the member may wait for the store in total before spooling starts. Most backups finish
   * by then, and need no spool file.
   */
  private static final Duration GRACE = Duration.ofSeconds(2);

  /**
   * How long the transfer may stall before it is aborted. Stores accept several megabytes at a
   * time, which takes a while on a slow link.
   */
  private static final Duration STALL = Duration.ofSeconds(30);

  /**
   * The timeout of a status request. If it expires, a second request is sent over the snapshot's
   * connection.
   */
  private static final Duration SUSPECT = Duration.ofSeconds(2);

  /**
   * The timeout of the second status request. If it expires, the member's database is locked,
   * because a member that is only busy answers sooner.
   */
  private static final Duration BLOCKED = Duration.ofSeconds(4);

  /** How long a slow upload may delay the backup for the other store. */
  private static final Duration DELAY = Duration.ofMinutes(1);

  private static final long MIN_GROWTH = 64 << 20;

  /** The size of the SHA-256 that follows the database in a snapshot. */
  private static final int HASH_BYTES = 32;

  /** The subject of the error if a snapshot was aborted because of the quota. */
  private static final String QUOTA = "quota-backend-bytes";

  private final SpooledSnapshot snapshot;
  private final Failures.Attempt<MemberStatus> status;
  private final SpoolSpace space;

  private final BooleanSupplier awaited;
  private Duration open = Duration.ZERO;
  private Duration delayed = Duration.ZERO;
  private volatile Duration waited = Duration.ZERO;
  private Duration stalled = Duration.ZERO;
  private long outstanding;
  private long leastInUse = Long.MAX_VALUE;

  /**
   * The disk space for the spool file.
   *
   * @param spare supplies the number of bytes that may still be written to the directory
   * @param forStore how many of those bytes the backup itself needs, if the store shares that disk
   */
  record SpoolSpace(Path directory, LongSupplier spare, long forStore) {}

  /**
   * @param status requests the status of the member that sends the snapshot
   * @param awaited whether the backup for the node's other store waits for this snapshot to end
   */
  SnapshotGuard(
      SpooledSnapshot snapshot,
      Failures.Attempt<MemberStatus> status,
      SpoolSpace space,
      BooleanSupplier awaited) {
    this.awaited = awaited;
    this.snapshot = snapshot;
    this.status = status;
    this.space = space;
  }

  /**
   * Opens a snapshot that is at least as recent as the given state, and guards it until the member
   * has sent it.
   *
   * @param target the URL of the backup
   */
  static EtcdContent.Snapshot open(
      OwnMember member, Origin state, BackupSettings settings, String target) throws E2dException {
    Path directory = settings.files().home().resolve("snapshot");
    boolean shared =
        target.startsWith("file:") && DiskReserve.mayShare(directory, Path.of(URI.create(target)));
    String endpoint = member.endpoint();
    SnapshotTurn turn = settings.slot().turn();
    SpooledSnapshot snapshot = inTurn(turn, target, () -> member.snapshot(endpoint, state));
    long bytes = snapshot.outstanding();

    SnapshotGuard guard =
        new SnapshotGuard(
            snapshot,
            () -> member.cluster().status(endpoint, SUSPECT),
            new SpoolSpace(
                directory,
                () -> DiskReserve.of(directory, bytes).balance(snapshot.held()),
                shared ? bytes : 0),
            turn::isAwaited);
    // Use separate threads, so that the guard never accesses the spool's disk. That disk may hang
    // together with the store.
    repeat("guard", guard::look);
    repeat("spool", guard::tendSpool);
    return snapshot;
  }

  /** Opens the snapshot once the node's other store reads none. */
  private static SpooledSnapshot inTurn(
      SnapshotTurn turn, String target, Failures.Attempt<EtcdContent.Snapshot> source)
      throws E2dException {
    Runnable end;
    try {
      end = turn.take();
    } catch (InterruptedException e) {
      throw Failures.interrupted(
          "snapshot.make", target, "interrupted while the other store read a snapshot", e);
    }
    try {
      return new SpooledSnapshot(source.run(), end);
    } catch (E2dException | RuntimeException | Error e) {
      end.run();
      throw e;
    }
  }

  private static void repeat(String name, BooleanSupplier goesOn) {
    Loop loop = new Loop("the " + name + " of a snapshot", Loop.UNLIMITED, LOG::error);
    loop.start(
        "e2d-snapshot-" + name,
        LOOK,
        LOOK,
        () -> {
          if (!goesOn.getAsBoolean()) {
            loop.close();
          }
        });
  }

  /**
   * Spools the rest of the snapshot once the member has waited too long, if there is space. Aborts
   * a spooled snapshot if etcd needs the space. Returns whether to call this method again.
   */
  boolean tendSpool() {
    if (snapshot.isSpooled()) {
      if (snapshot.held() > 0 && space.spare().getAsLong() <= 0) {
        abortSnapshot("the disk of " + space.directory() + " is filling up; free some space");
      }
      return snapshot.held() > 0;
    }
    long rest = snapshot.outstanding();
    if (rest > 0
        && waited.compareTo(GRACE) >= 0
        && space.spare().getAsLong() >= rest + space.forStore()) {
      snapshot.spool(space.directory(), space.spare());
      return snapshot.isSpooled();
    }
    return rest > 0;
  }

  /**
   * Checks the transfer, and aborts it if it harms etcd. Returns whether the member is still
   * sending.
   */
  boolean look() {
    long before = outstanding;
    outstanding = snapshot.outstanding();
    boolean waits = !snapshot.awaitsMember();
    open = open.plus(LOOK);
    waited = waits ? waited.plus(LOOK) : waited;
    stalled = waits && outstanding == before ? stalled.plus(LOOK) : Duration.ZERO;
    delayed = awaited.getAsBoolean() ? delayed.plus(LOOK) : Duration.ZERO;
    if (waits && waited.equals(STALL) && outstanding > 0 && !snapshot.isSpooled()) {
      LOG.warn("etcd is waiting for the slow store{}", remedy());
    }
    if (outstanding > 0) {
      delay()
          .or(this::harm)
          .filter(any -> snapshot.outstanding() > 0)
          .ifPresent(this::abortSnapshot);
    }
    return snapshot.outstanding() > 0;
  }

  private Optional<String> delay() {
    return delayed.compareTo(DELAY) >= 0 && waited.compareTo(GRACE) > 0 && !snapshot.isSpooled()
        ? Optional.of("the other store has waited a minute for this slow one" + remedy())
        : Optional.empty();
  }

  private Optional<String> harm() {
    if (stalled.compareTo(STALL) >= 0) {
      return Optional.of(
          snapshot.isSpooled()
              ? "the disk of " + space.directory() + " hangs"
              : "the store has accepted no data for " + STALL.toSeconds() + " s" + remedy());
    }
    try {
      MemberStatus member = status.run();
      if (fillsQuota(member) && snapshot.outstanding() > 0) {
        abortSnapshot(
            QUOTA,
            "its database has grown by half of the space that its quota had left;"
                + " raise quota-backend-bytes if this recurs");
      }
      long now = member.dbInUse();
      leastInUse = Math.min(leastInUse, now);
      boolean bloats =
          !snapshot.isSpooled()
              && waited.compareTo(GRACE) > 0
              && now - leastInUse > Math.max(MIN_GROWTH, leastInUse / 10);
      return bloats
          ? Optional.of("its database grows while it waits for the slow store" + remedy())
          : Optional.empty();
    } catch (E2dException e) {
      // An error response shows that the member is not blocked.
      if (e.code() != ErrorCode.UNREACHABLE) {
        return Optional.empty();
      }
      // Do not suspect the member at once: on a busy machine, the first timeout may be due to this
      // node's own TLS handshake.
      boolean suspect = open.compareTo(GRACE) >= 0;
      open = open.plus(SUSPECT);
      return suspect && !snapshot.memberAnswers(BLOCKED)
          ? Optional.of(
              "etcd does not answer, as when a defragmentation waits for the backup; try again afterwards")
          : Optional.empty();
    }
  }

  /**
   * Whether the database has grown by half of the quota that was left when the snapshot began.
   * False under a NOSPACE alarm, because the database then accepts no more keys, and the backup may
   * be needed before a repair.
   */
  private boolean fillsQuota(MemberStatus member) {
    long before = snapshot.bytes().orElseThrow() - HASH_BYTES;
    long left = member.dbQuota() - before;
    return left > 0
        && 2 * (member.dbSize() - before) >= left
        && member.problems().stream().noneMatch(problem -> problem.contains("NOSPACE"));
  }

  /** Whether a backup has failed because it would have filled etcd's quota. */
  public static boolean isAboutQuota(E2dException failure) {
    return failure.subject().equals(QUOTA);
  }

  private String remedy() {
    return "; free %s in %s, so that backups can be buffered there"
        .formatted(HumanText.size(outstanding + space.forStore()), space.directory());
  }

  private void abortSnapshot(String harm) {
    abortSnapshot("etcd", harm);
  }

  /**
   * Aborts the snapshot and logs why, because the backup's own thread may hang in the store and
   * report it only later.
   */
  private void abortSnapshot(String subject, String harm) {
    String reason = "the backup was aborted to protect etcd, because " + harm;
    snapshot.abort(subject, reason);
    LOG.warn("{}", reason);
  }
}
