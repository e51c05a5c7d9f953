package sh.crit.e2d.shell.internal.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import sh.crit.e2d.api.service.BackupOutlook;
import sh.crit.e2d.api.service.BackupProblems;
import sh.crit.e2d.api.service.BackupView;
import sh.crit.e2d.api.service.RecoveryBundles;
import sh.crit.e2d.api.service.Snapshots;

/** Formats backups for people. No text has a line end after its last line. */
public final class BackupText {
  private static final int MILLIS_PER_SECOND = 1000;
  private static final String NOT_HERE = "not known here yet; the leader's node makes them";

  private static final List<TextTable.Column> COLUMNS =
      List.of(
          new TextTable.Column("ID", false),
          new TextTable.Column("MADE", false),
          new TextTable.Column("REVISION", true),
          new TextTable.Column("SIZE", true),
          new TextTable.Column("STORED", true),
          new TextTable.Column("COMPRESSION", false),
          new TextTable.Column("ENCRYPTION", false),
          new TextTable.Column("VERIFIED", false),
          new TextTable.Column("RESTORE TEST", false));

  /**
   * The answer of {@code snapshot status}.
   *
   * @param url where backups are stored
   * @param newest the newest known backup
   * @param problem why the last attempt failed; empty if it did not
   * @param nextTime when the next one is due, ISO-8601 in UTC; empty if none is
   * @param reach up to where changes after the newest backup are stored; empty if none are
   */
  public record State(
      String url,
      Optional<BackupView> newest,
      String problem,
      String nextTime,
      String reach,
      Optional<BackupOutlook.Restorable> restorable,
      Optional<BackupOutlook.Traffic> traffic) {
    public static State of(Snapshots.State state, BackupOutlook outlook) {
      return new State(
          state.url(),
          Optional.ofNullable(state.newest()),
          state.problem(),
          state.nextTime(),
          state.reach(),
          outlook.restorable(),
          outlook.traffic());
    }
  }

  /**
   * The answer of {@code snapshot prune}.
   *
   * @param dryRun whether nothing was deleted
   * @param backups those that were, or would be, deleted
   */
  public record Pruned(boolean dryRun, List<BackupView> backups) {
    public Pruned {
      backups = List.copyOf(backups);
    }
  }

  /**
   * The answer of {@code restore --to}.
   *
   * @param dataDir the new data directory, an absolute path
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
    TextBuilder page = new TextBuilder(screen).table(table(backups)).gap();
    backups.stream()
        .filter(backup -> !backup.problem().isEmpty())
        .forEach(backup -> page.line(TextStyle.BAD, backup.id() + ": " + backup.problem()));
    return page.text();
  }

  /** The state of backups, its problem first. */
  public static String state(State state, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.field("problem", TextStyle.BAD, state.problem());
    page.field("stored at", state.url());
    page.field("next backup", state.nextTime().isEmpty() ? NOT_HERE : state.nextTime());
    page.field("deltas", state.reach());
    state.restorable().ifPresent(restorable -> addRestorable(page, restorable));
    state.traffic().ifPresent(traffic -> page.field("last 24 hours", traffic(traffic)));
    if (state.newest().isPresent()) {
      add(page.gap(), state.newest().get());
    } else {
      page.field("backup", TextStyle.WARN, "none known to this node");
    }
    return page.text();
  }

  private static void addRestorable(TextBuilder page, BackupOutlook.Restorable stored) {
    page.field("restorable", anySecond(stored).orElse(""));
    if (stored.changesSize() > 0) {
      page.field("later changes", size(stored.changesSize()) + " since the last full backup");
    }
    long seconds = Math.max(1, Math.round((double) stored.restoreMillis() / MILLIS_PER_SECOND));
    String time = seconds < 120 ? seconds + " s" : Math.round(seconds / 60.0) + " min";
    page.field(
        "restore time",
        stored.testTime().isEmpty()
            ? "not measured yet: run e2d snapshot drill, or set snapshot.drillInterval"
            : "about " + time + ", scaled from the restore test of " + stored.testTime());
  }

  /** The time that the stored changes cover; empty without changes. */
  public static Optional<String> anySecond(BackupOutlook.Restorable stored) {
    return stored.fromTime().isEmpty()
        ? Optional.empty()
        : Optional.of("any second from " + stored.fromTime() + " to " + stored.toTime());
  }

  private static String traffic(BackupOutlook.Traffic day) {
    return String.format(
            Locale.ROOT,
            "%s uploaded, %s downloaded, %,d requests",
            Sizes.human(day.uploaded()),
            Sizes.human(day.downloaded()),
            day.requests())
        + (day.sinceTime().isEmpty() ? "" : "; complete only since " + day.sinceTime())
        + (day.missing().isEmpty() ? "" : "; without " + String.join(", ", day.missing()));
  }

  /** The result of a restore test. */
  public static String drilled(Snapshots.Drill drilled, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    double seconds = (double) drilled.millis() / MILLIS_PER_SECOND;
    page.line(
        TextStyle.GOOD, String.format(Locale.ROOT, "restore test passed in %.1f seconds", seconds));
    page.field("revision", Long.toString(drilled.revision()));
    page.field("keys", Long.toString(drilled.keys()));
    page.field("hash", drilled.hash());
    page.field("compared", drilled.compared() ? "revision, keys and hash" : "only the revision");
    add(page.gap(), drilled.backup());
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
        (pruned.dryRun() ? "would be deleted: " : "deleted: ")
            + (count == 1 ? "1 backup" : count + " backups"));
    return page.table(table(pruned.backups())).text();
  }

  /** The new data directory and its use. */
  public static String unpacked(Unpacked unpacked, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.line(TextStyle.GOOD, "unpacked: a single etcd can be started on this data directory");
    page.field("data directory", unpacked.dataDir());
    add(page.gap(), unpacked.backup());
    return page.text();
  }

  /** A recovery bundle. */
  public static String bundled(RecoveryBundles.Made made, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.line(
        TextStyle.GOOD,
        "written and read back; keep it and its passphrase apart, and away from the cluster");
    page.field("bundle", TextStyle.STRONG, made.url());
    page.field("size", size(made.size()));
    page.field("backup", made.backup());
    page.field("revision", number(made.revision()));
    page.field("passphrase in", made.passphraseFile());
    return page.text();
  }

  private static void add(TextBuilder page, BackupView backup) {
    page.field("backup", TextStyle.STRONG, backup.id());
    page.field("problem", TextStyle.BAD, backup.problem());
    page.field("made", backup.time());
    page.field("revision", number(backup.revision()));
    page.field("size", size(backup.size()));
    page.field("stored size", size(backup.storedSize()));
    page.field("compression", backup.compression());
    page.field(
        "encryption",
        backup.encryption() + (backup.keyId().isEmpty() ? "" : ", key " + backup.keyId()));
    page.field("cluster", backup.clusterId());
    page.field("etcd", backup.etcdVersion());
    page.field("verified", orElse(backup.verified(), "never"));
    page.field("restore test", tested(backup));
    page.field("sha256", backup.sha256());
    page.field("url", backup.url());
  }

  /** Names the clusters only where several store backups. */
  private static TextTable table(List<BackupView> backups) {
    boolean shared =
        backups.stream()
                .map(BackupView::clusterId)
                .filter(id -> !id.isEmpty())
                .distinct()
                .limit(2)
                .count()
            > 1;
    List<TextTable.Column> columns = new ArrayList<>(COLUMNS);
    if (shared) {
      columns.add(new TextTable.Column("CLUSTER", false));
    }
    TextTable table = new TextTable(columns.toArray(TextTable.Column[]::new));
    for (BackupView backup : backups) {
      List<String> cells = new ArrayList<>(cells(backup));
      if (shared) {
        cells.add(backup.clusterId());
      }
      table.row(TextStyle.PLAIN, cells.toArray(String[]::new));
    }
    return table;
  }

  private static List<String> cells(BackupView backup) {
    return List.of(
        backup.id(),
        backup.time(),
        number(backup.revision()),
        size(backup.size()),
        size(backup.storedSize()),
        backup.compression(),
        backup.encryption(),
        orElse(backup.verified(), "never"),
        tested(backup));
  }

  private static String tested(BackupView backup) {
    boolean failed = backup.problem().startsWith(BackupProblems.TEST_FAILED);
    return orElse(backup.drilled(), failed ? "failed" : "never");
  }

  /** Empty if the revision is not known. */
  private static String number(long revision) {
    return revision == 0 ? "" : Long.toString(revision);
  }

  /** Empty if the size is not known, because no database or object has zero bytes. */
  private static String size(long bytes) {
    return bytes == 0 ? "" : Sizes.human(bytes);
  }

  private static String orElse(String text, String otherwise) {
    return text.isEmpty() ? otherwise : text;
  }
}
