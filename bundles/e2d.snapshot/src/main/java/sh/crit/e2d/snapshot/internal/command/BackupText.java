package sh.crit.e2d.snapshot.internal.command;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.BackupProblems;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.ControlPlaneView;
import sh.crit.e2d.internal.snapshot.ExportView;
import sh.crit.e2d.internal.snapshot.RescueView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.command.TextTable;

/** Formats the output of the backup commands as text, without a trailing newline. */
public final class BackupText {
  private static final String NOT_HERE =
      "not scheduled on this node; only one node takes the backups";

  private static final String DIVERGED =
      "a diverged backup comes from a clone, a rolled-back cluster or a cluster that did not own the store; it is restored only if you specify its ID";
  private static final List<String> COLUMNS =
      List.of("ID", "AGE", "REVISION", "STORED", "CHECKED", "CLUSTER", "NODE");

  /**
   * The result of {@code snapshot status}.
   *
   * @param url where backups are stored
   * @param newest the newest known backup
   * @param problem why the last backup attempt failed; empty if it did not
   * @param nextTime when the next backup is due, ISO-8601 in UTC; empty if none is
   * @param reach how far the incremental backups after the newest backup extend; empty if there are
   *     none
   * @param controlPlane a status line about the saved Kubernetes control plane files; may be empty
   * @param secondary the same for the second store, if both are shown
   */
  public record State(
      String url,
      Optional<BackupView> newest,
      String problem,
      String nextTime,
      String reach,
      Optional<BackupOutlook.Restorable> restorable,
      Optional<BackupOutlook.Traffic> traffic,
      String controlPlane,
      Optional<State> secondary) {
    public static State of(
        Snapshots.State state,
        BackupOutlook outlook,
        String controlPlane,
        Optional<State> secondary) {
      return new State(
          state.url(),
          Optional.ofNullable(state.newest()),
          state.problem(),
          state.nextTime(),
          state.reach(),
          outlook.restorable(),
          outlook.traffic(),
          controlPlane,
          secondary);
    }

    boolean isFine() {
      return problem.isEmpty() && secondary.map(State::isFine).orElse(true);
    }
  }

  /**
   * The result of {@code snapshot prune}.
   *
   * @param dryRun whether this was a dry run, which deletes nothing
   * @param backups the backups that were, or would be, deleted
   */
  public record Pruned(boolean dryRun, List<BackupView> backups) {
    public Pruned {
      backups = List.copyOf(backups);
    }
  }

  /**
   * The result of {@code restore --to}.
   *
   * @param dataDir the absolute path of the new data directory
   * @param backup the restored backup
   */
  public record Unpacked(String dataDir, BackupView backup) {}

  private BackupText() {}

  /** All details of one backup. */
  public static String one(BackupView backup, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    add(page, backup);
    return page.text();
  }

  /** Backups as a table. */
  public static String all(List<BackupView> backups, TextLayout screen) {
    if (backups.isEmpty()) {
      return "no backups yet";
    }
    TextBuilder page = new TextBuilder(screen).table(table(backups, screen)).gap();
    backups.stream()
        .filter(backup -> !backup.problem().isEmpty())
        .forEach(backup -> page.line(TextStyle.BAD, backup.id() + ": " + backup.problem()));
    if (backups.stream().anyMatch(BackupView::diverged)) {
      page.line(TextStyle.WARN, DIVERGED);
    }
    return page.text();
  }

  /** Formats the backup status, starting with the problem if there is one. */
  public static String state(State state, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.field("problem", TextStyle.BAD, state.problem());
    page.field("stored at", state.url());
    page.time("next backup", state.nextTime().isEmpty() ? NOT_HERE : state.nextTime());
    page.field("changes", state.reach());
    page.field("control plane", state.controlPlane());
    state.restorable().ifPresent(stored -> addRestorable(page, stored, screen));
    state.traffic().ifPresent(traffic -> page.field("last 24 hours", traffic(traffic)));
    if (state.newest().isPresent()) {
      add(page.gap(), state.newest().get());
    } else {
      page.field("backup", TextStyle.WARN, "none known to this node");
    }
    return page.text() + state.secondary().map(its -> "\n\n" + state(its, screen)).orElse("");
  }

  private static void addRestorable(
      TextBuilder page, BackupOutlook.Restorable stored, TextLayout screen) {
    page.field("restorable", anySecond(stored, screen).orElse(""));
    page.list(
        "missing keys",
        TextStyle.WARN,
        stored.missingKeys().stream()
            .map(id ->
                id + ": its backups cannot be restored until it is in snapshot.keyFile or caKey")
            .toList());
    if (stored.changesSize() > 0) {
      page.field("later changes", size(stored.changesSize()) + " since the last full backup");
    }
    String time = HumanText.seconds(Math.max(1, Math.round(stored.restoreMillis() / 1e3)));
    page.field(
        "restore time",
        stored.testTime().isEmpty()
            ? "not measured yet: run e2d snapshot drill, or set snapshot.drillInterval"
            : "about "
                + time
                + ", scaled from the restore test of "
                + screen.time(stored.testTime()));
  }

  /** Describes the recovery window that the incremental backups cover; empty if there are none. */
  public static Optional<String> anySecond(BackupOutlook.Restorable stored, TextLayout screen) {
    return stored.fromTime().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "any point in time from " + stored.fromTime() + " to " + screen.time(stored.toTime()));
  }

  private static String traffic(BackupOutlook.Traffic day) {
    return String.format(
            Locale.ROOT,
            "%s uploaded, %s downloaded, %,d requests",
            HumanText.size(day.uploaded()),
            HumanText.size(day.downloaded()),
            day.requests())
        + (day.sinceTime().isEmpty() ? "" : "; complete only since " + day.sinceTime())
        + (day.missing().isEmpty() ? "" : "; without " + String.join(", ", day.missing()));
  }

  /** The result of a restore test. */
  public static String testRestored(Snapshots.TestRestore testRestored, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.line(TextStyle.GOOD, "restore test passed in " + HumanText.millis(testRestored.millis()));
    page.field("store", testRestored.store());
    page.field("node", testRestored.node());
    page.time("last write", testRestored.lastWriteTime());
    page.field("revision", Long.toString(testRestored.revision()));
    page.field("keys", Long.toString(testRestored.keys()));
    page.field("hash", testRestored.hash());
    page.field(
        "compared", testRestored.compared() ? "revision, keys and hash" : "only the revision");
    page.list("notes", TextStyle.PLAIN, testRestored.notes());
    add(page.gap(), testRestored.backup());
    return page.text();
  }

  /** The backups that were, or would be, deleted. */
  public static String pruned(Pruned pruned, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    int count = pruned.backups().size();
    if (count == 0) {
      return page.line(TextStyle.PLAIN, "no backup to delete: retention keeps every one").text();
    }
    page.line(
        pruned.dryRun() ? TextStyle.WARN : TextStyle.GOOD,
        (pruned.dryRun() ? "would be deleted: " : "deleted: ") + HumanText.count(count, "backup"));
    return page.table(table(pruned.backups(), screen)).text();
  }

  /** The new data directory, and how to use it. */
  public static String unpacked(Unpacked unpacked, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.line(TextStyle.GOOD, "unpacked: a single etcd can be started on this data directory");
    page.field("data directory", unpacked.dataDir());
    add(page.gap(), unpacked.backup());
    return page.text();
  }

  /** The result of an export. */
  public static String exported(ExportView view, TextLayout screen) {
    String time = view.time().isEmpty() ? "" : ", of " + screen.time(view.time());
    TextBuilder page =
        new TextBuilder(screen)
            .field("file", view.file() + " (" + HumanText.size(view.bytes()) + ")")
            .field("state", view.revision() == 0 ? "" : "revision " + view.revision() + time)
            .field("cluster", orElse(view.clusterId(), "unknown"))
            .field("from", view.state())
            .field("made by", view.node())
            .field("raised to", "revision " + view.raisedRevision() + ", marked as compacted")
            .list("notes", TextStyle.WARN, view.notes());
    view.controlPlane().ifPresent(files -> addControlPlane(page, files));
    return page.text();
  }

  private static void addControlPlane(TextBuilder page, ControlPlaneView files) {
    page.gap()
        .field("control plane", files.directory())
        .field("machine", TextStyle.STRONG, files.node())
        .time("saved", files.time())
        .list("notes", TextStyle.PLAIN, files.notes())
        .list("problems", TextStyle.BAD, files.problems());
    if (!files.steps().isEmpty()) {
      page.field("next steps", "below, and in " + files.directory() + "/steps.txt").gap();
      files.steps().forEach(line -> page.copyable(TextStyle.PLAIN, line));
    }
  }

  /** The result of a rescue, which copies a store as it was at an earlier time. */
  public static String rescued(RescueView view, TextLayout screen) {
    String span = "any point in time from " + view.fromTime() + " to " + view.toTime();
    return new TextBuilder(screen)
        .field("new store", view.url())
        .field("as it was at", view.asOf())
        .field(
            "copied",
            HumanText.count(view.objects(), "object") + ", " + HumanText.size(view.bytes()))
        .field("cluster", view.clusterId())
        .field("newest state", TextStyle.STRONG, view.state())
        .field("restorable", view.fromTime().isEmpty() ? "that state, and the backups below" : span)
        .list("problems", TextStyle.BAD, view.problems())
        .gap()
        .table(table(view.backups(), screen))
        .text();
  }

  private static void add(TextBuilder page, BackupView backup) {
    page.field("backup", TextStyle.STRONG, backup.id());
    page.field("problem", TextStyle.BAD, backup.problem());
    page.time("made", backup.time());
    page.field("revision", number(backup.revision()));
    page.field("size", size(backup.size()));
    page.field("stored size", size(backup.storedSize()));
    page.field("compression", backup.compression());
    page.field(
        "encryption",
        backup.encryption() + (backup.keyId().isEmpty() ? "" : ", key " + backup.keyId()));
    page.field("cluster", cluster(backup));
    page.field("made by", backup.node());
    page.field("etcd", backup.etcdVersion());
    page.time("verified", orElse(backup.verified(), "never"));
    page.time("restore test", tested(backup));
    page.field("sha256", backup.sha256());
    page.field("url", backup.url());
  }

  private static TextTable table(List<BackupView> backups, TextLayout screen) {
    TextTable table = new TextTable(COLUMNS, "AGE", "REVISION", "STORED");
    for (BackupView backup : backups) {
      table.row(
          TextStyle.PLAIN,
          backup.id(),
          age(backup, screen),
          number(backup.revision()),
          size(backup.storedSize()),
          checked(backup),
          cluster(backup),
          backup.node());
    }
    return table;
  }

  /** Formats the age of a backup. The table omits the time, because the ID already contains it. */
  private static String age(BackupView backup, TextLayout screen) {
    if (backup.time().isEmpty() || screen.now().isEmpty()) {
      return "";
    }
    long seconds = Duration.between(Instant.parse(backup.time()), screen.now().get()).toSeconds();
    return HumanText.seconds(seconds);
  }

  /** The result of the most thorough check that a backup has had. */
  private static String checked(BackupView backup) {
    if (backup.problem().startsWith(BackupProblems.TEST_FAILED)) {
      return "test failed";
    } else if (!backup.problem().isEmpty()) {
      return "problem";
    } else if (!backup.drilled().isEmpty()) {
      return "restore test";
    }
    return backup.verified().isEmpty() ? "never" : "verified";
  }

  private static String cluster(BackupView backup) {
    return backup.clusterId() + (backup.diverged() ? " (diverged)" : "");
  }

  private static String tested(BackupView backup) {
    boolean failed = backup.problem().startsWith(BackupProblems.TEST_FAILED);
    return orElse(backup.drilled(), failed ? "failed" : "never");
  }

  /** Formats a revision. Returns an empty string for 0, which means unknown. */
  private static String number(long revision) {
    return revision == 0 ? "" : Long.toString(revision);
  }

  /** Formats a size. Returns an empty string for 0, which means unknown, as no backup is empty. */
  private static String size(long bytes) {
    return bytes == 0 ? "" : HumanText.size(bytes);
  }

  private static String orElse(String text, String otherwise) {
    return text.isEmpty() ? otherwise : text;
  }
}
