package sh.crit.e2d.web.internal.monitor;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * Lists the backups for open status pages. One thread polls this class, and another reads the
 * backup store.
 */
final class BackupList {
  private static final Duration MAX_AGE = Duration.ofMinutes(5);
  private static final Duration OUTLOOK_AGE = Duration.ofSeconds(30);
  private static final int MAX_SHOWN = 5000;

  private final Executor calls;
  private final InstantSource clock;
  private volatile Contents contents = new Contents(List.of(), false, "");
  private volatile boolean reading;
  private Instant asked = Instant.EPOCH;
  private Object announced = "";

  /**
   * The contents of the backup store at the last read.
   *
   * @param backups the backups, newest first
   * @param read whether any read has ended
   * @param problem why the last read failed; the backups are then from an earlier read
   */
  record Contents(List<BackupView> backups, boolean read, String problem) {}

  /**
   * The state of this node's backups, for the status page.
   *
   * @param promise how many seconds the backups may lag before they are late; 0 for no limit
   * @param read whether the store has been queried yet
   * @param verified when the newest verified backup was made; empty for none
   * @param failure why this node's last backup attempt failed
   * @param unreadable why this node cannot read the store
   * @param next when this node makes the next backup
   * @param reach how far the incremental backups after the newest full backup extend
   */
  record Summary(
      String url,
      long promise,
      boolean read,
      String verified,
      String failure,
      String unreadable,
      String next,
      String reach) {}

  /**
   * What the status page shows of a store.
   *
   * @param restorable what can be restored from it; null if unknown
   * @param traffic the traffic with it; null if unknown
   */
  record Shown(
      Summary backups, BackupOutlook.Restorable restorable, BackupOutlook.Traffic traffic) {}

  BackupList(Executor calls, InstantSource clock) {

    this.calls = calls;
    this.clock = clock;
  }

  Contents contents() {
    return contents;
  }

  Shown view(Snapshots snapshots) {
    BackupOutlook outlook = snapshots.outlook(OUTLOOK_AGE, Duration.ZERO);
    return new Shown(
        summarize(snapshots), outlook.restorable().orElse(null), outlook.traffic().orElse(null));
  }

  /** Summarizes the backups, and reads the store again if it may have changed. */
  private Summary summarize(Snapshots snapshots) {
    Snapshots.State state = snapshots.state();
    Object news = List.of(Objects.toString(state.newest()), state.cause());
    boolean old = Duration.between(asked, clock.instant()).abs().compareTo(MAX_AGE) >= 0;
    if (!reading && (old || !news.equals(announced))) {
      reading = true;
      asked = clock.instant();
      announced = news;
      calls.execute(() -> read(snapshots));
    }
    return new Summary(
        state.url(),
        state.promise().toSeconds(),
        contents.read() || state.cause().isPresent(),
        state.provenTime(),
        state.cause().isPresent() ? state.problem() : "",
        contents.problem(),
        state.nextTime(),
        state.reach());
  }

  private void read(Snapshots snapshots) {
    try {
      contents = new Contents(snapshots.list().stream().limit(MAX_SHOWN).toList(), true, "");
    } catch (E2dException | RuntimeException | Error e) {
      String why = JavaInstallation.explain(e).orElse(String.valueOf(e.getMessage()));
      contents = new Contents(contents.backups(), true, why);
    }
    reading = false;
  }
}
