package sh.crit.e2d.web.internal.monitor;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.snapshot.BackupProblems;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * Checks whether the backups in the store are as recent as the backup interval requires. A cluster
 * without writes gets no new backups, so the check uses not the age of the newest backup, but how
 * long that backup has been missing a write. One thread polls this class, and another reads the
 * backup store.
 */
final class BackupMonitor {
  /**
   * How many backup intervals may pass before a backup is late. This allows for one failed backup,
   * and for the time that the next one takes.
   */
  private static final int INTERVALS = 3;

  private static final Duration MIN_PROMISE = Duration.ofMinutes(1);
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(10);
  private static final Duration MAX_INTERVAL = Duration.ofMinutes(5);
  private static final int MAX_SHOWN = 5000;

  private final Duration interval;
  private final boolean auto;
  private final Executor calls;
  private final InstantSource clock;
  private volatile Contents contents = new Contents(List.of(), "");
  private volatile Optional<Instant> answered = Optional.empty();
  private volatile boolean reading;
  private Instant asked;
  private Optional<BackupView> announced = Optional.empty();
  private Optional<BackupView> best = Optional.empty();
  private Instant complete;

  /**
   * The contents of the backup store at the last read.
   *
   * @param backups the backups, newest first
   * @param problem why the last read failed; the backups are then from an earlier read
   */
  record Contents(List<BackupView> backups, String problem) {}

  /**
   * The state of the backups, for the status page.
   *
   * @param interval the backup interval in seconds; 0 without scheduled backups
   * @param promise how many seconds the backups may lag before they are late; 0 for no limit
   * @param read whether the store has been queried yet
   * @param verified when the newest verified backup was made; empty for none
   * @param lacksSince since when that backup has been missing a write; empty while it is complete
   * @param late a sentence on how far the backups lag; empty unless they are late
   * @param proven whether this node has confirmed from the store that the backups are not late
   * @param failure why this node's last backup attempt failed
   * @param unreadable why this node cannot read the store
   * @param next when this node makes the next backup
   * @param reach how far the incremental backups after the newest full backup extend
   * @param auto whether snapshot.interval is auto. Incremental backups then keep the backups
   *     current, and {@code interval} is how often they are checked
   */
  record Summary(
      String url,
      long interval,
      long promise,
      boolean read,
      String verified,
      String lacksSince,
      String late,
      boolean proven,
      String failure,
      String unreadable,
      String next,
      String reach,
      boolean auto) {}

  BackupMonitor(Duration interval, boolean auto, Executor calls, InstantSource clock) {
    this.auto = auto;
    this.interval = interval;
    this.calls = calls;
    this.clock = clock;
    this.complete = clock.instant();
    this.asked = complete;
  }

  Contents contents() {
    return contents;
  }

  /**
   * Checks whether the backups are late, and starts another read of the store if one is due.
   *
   * @param cluster the cluster's state; backups count as late only while the cluster serves clients
   * @param watched whether a status page is open
   * @param alerting whether to read the store regularly even if no backup seems to be late
   */
  Summary summarize(Snapshots snapshots, ClusterState cluster, boolean watched, boolean alerting) {
    Instant now = clock.instant();
    noticeHang(now);
    Snapshots.State state = snapshots.state();
    // Only the responsible node (usually the leader's) checks for late backups. Each node may have
    // its
    // own backup directory, and those of the other nodes get fewer backups.
    boolean inCharge = cluster.serves() && cluster.isInCharge(NodeCard::isVoter);
    // Read "answered" before "contents". The reading thread writes them in the opposite order, so
    // the contents are never older than this time.
    Optional<Instant> answer = answered;
    boolean covered = follow(cluster, BackupProblems.isDiverged(state.problem()), now);
    if (auto) {
      countChanges(state, inCharge, now);
    }
    Instant deadline = complete.plus(promise());
    boolean overdue = inCharge && !interval.isZero() && now.isAfter(deadline);
    boolean confirmed = answer.filter(time -> time.isAfter(deadline)).isPresent();
    boolean news = !announced.equals(Optional.ofNullable(state.newest()));
    boolean due = now.isBefore(asked) || !now.isBefore(asked.plus(pause()));
    if ((watched && (news || due || answer.isEmpty()))
        || (inCharge && (news || (due && (alerting || overdue))))
        || (overdue && !confirmed)) {
      read(snapshots, state, now);
    }
    return summary(state, answer.isPresent(), covered, overdue && confirmed, inCharge && !overdue);
  }

  private Summary summary(
      Snapshots.State state, boolean read, boolean covered, boolean late, boolean inTime) {
    return new Summary(
        state.url(),
        interval.toSeconds(),
        interval.isZero() ? 0 : promise().toSeconds(),
        read,
        best.map(BackupView::time).orElse(""),
        covered ? "" : complete.toString(),
        late ? late() : state.changesOverdue(),
        state.changesOverdue().isEmpty()
            && (interval.isZero() || (inTime && best.isPresent() && contents.problem().isEmpty())),
        state.problem().contains(BackupState.FIRST_BACKUP_AWAITED) ? "" : state.problem(),
        contents.problem(),
        state.nextTime(),
        state.reach(),
        auto);
  }

  /**
   * Updates the time up to which the newest verified backup contains all writes. Returns whether
   * that backup contains all writes so far.
   */
  private boolean follow(ClusterState cluster, boolean diverged, Instant now) {
    Optional<BackupView> before = best;
    // Ignore a backup dated in the future. It was made with a wrong clock, and would hide all later
    // gaps.
    best =
        contents.backups().stream()
            .filter(backup -> !backup.verified().isEmpty() && isUsable(backup))
            .filter(backup -> diverged || !backup.diverged())
            .filter(backup -> time(backup).isBefore(now.plus(promise())))
            .findFirst();
    if (!auto && best.isPresent() && !best.map(BackupView::id).equals(before.map(BackupView::id))) {
      complete = time(best.get());
    }
    long revision =
        cluster.where(NodeCard::answers).stream()
            .mapToLong(node -> node.etcd().revision())
            .max()
            .orElse(Long.MAX_VALUE);
    boolean covered =
        contents.problem().isEmpty()
            && best.filter(backup ->
                    backup.revision() >= revision
                        && backup.clusterId().equals(cluster.status().clusterId()))
                .isPresent();
    if (covered || complete.isAfter(now)) {
      complete = now;
    }
    return covered;
  }

  /**
   * Advances the time up to which the backups are complete, based on the incremental backups. The
   * responsible node compares them with its member at each interval. On other nodes the time stays
   * current, because a node that becomes responsible has not compared them yet, and the age of the
   * full backup says nothing about them.
   */
  private void countChanges(Snapshots.State state, boolean inCharge, Instant now) {
    if (!inCharge) {
      complete = now;
    } else if (!state.currentTime().isEmpty()) {
      Instant checked = Instant.parse(state.currentTime());
      complete = checked.isAfter(complete) && !checked.isAfter(now) ? checked : complete;
    }
  }

  private static boolean isUsable(BackupView backup) {
    return backup.problem().isEmpty()
        || backup.problem().startsWith(BackupProblems.SUSPECT_CHANGES);
  }

  private static Instant time(BackupView backup) {
    return Instant.parse(backup.time());
  }

  private String late() {
    if (!contents.problem().isEmpty()) {
      return "no verified backup is known to be recent, because the store cannot be read: "
          + contents.problem();
    }
    if (auto && best.isPresent()) {
      return "the newest backup and its changes have not been verified since "
          + complete.truncatedTo(ChronoUnit.SECONDS);
    }
    return best.map(backup ->
            "the newest verified backup, of "
                + time(backup).truncatedTo(ChronoUnit.SECONDS)
                + ", is older than the schedule allows")
        .orElse("the store has no verified backup");
  }

  private Duration promise() {
    return Collections.max(List.of(interval.multipliedBy(INTERVALS), MIN_PROMISE));
  }

  private Duration pause() {
    return interval.isZero()
        ? MAX_INTERVAL
        : Collections.max(List.of(MIN_INTERVAL, Collections.min(List.of(interval, MAX_INTERVAL))));
  }

  /**
   * Treats a read that hangs as a failure, so that the backups of a store that never answers can
   * still count as late.
   */
  private void noticeHang(Instant now) {
    if (reading && now.isAfter(asked.plus(MIN_PROMISE))) {
      contents = new Contents(contents.backups(), "it does not answer");
      answered = Optional.of(now);
    }
  }

  private void read(Snapshots snapshots, Snapshots.State state, Instant now) {
    if (reading) {
      return;
    }
    reading = true;
    asked = now;
    announced = Optional.ofNullable(state.newest());
    calls.execute(() -> {
      try {
        contents = new Contents(snapshots.list().stream().limit(MAX_SHOWN).toList(), "");
      } catch (E2dException | RuntimeException | Error e) {
        contents =
            new Contents(
                contents.backups(),
                JavaInstallation.explain(e).orElse(String.valueOf(e.getMessage())));
      }
      answered = Optional.of(now);
      reading = false;
    });
  }
}
