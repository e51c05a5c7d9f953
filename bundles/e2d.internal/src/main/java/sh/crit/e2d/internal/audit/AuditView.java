package sh.crit.e2d.internal.audit;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.ShellQuoting;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.command.TextTable;

/**
 * The answer of {@code e2d audit}.
 *
 * @param entries the oldest first
 * @param missing the nodes whose entries are missing
 * @param redacted the nodes that sent only an {@link AuditEntry#outline} of their entries
 */
public record AuditView(List<AuditEntry> entries, List<Unasked> missing, List<String> redacted) {
  /** The most entries of one answer. More could exhaust the heap of a node. */
  public static final int MOST = 5000;

  private static final String USUAL = "50";

  /** A node that could not be asked. The problem is worded to follow the node's name. */
  public record Unasked(String node, String problem) {}

  public AuditView {
    entries = List.copyOf(entries);
    missing = List.copyOf(missing);
    redacted = List.copyOf(redacted);
  }

  /** Returns how many entries a call asks for. */
  public static int limit(Call call) throws E2dException {
    int limit = Integer.parseInt(call.flag("--limit").orElse(USUAL));
    if (limit > MOST) {
      throw call.wrong(
          "shows at most " + MOST + " entries; older ones are in DATADIR/e2d/audit*.log");
    }
    return limit;
  }

  /** Returns a view with the entries of one node. */
  public static AuditView of(List<AuditEntry> newestFirst) {
    return new AuditView(newestFirst.reversed(), List.of(), List.of());
  }

  public static AuditView without(String node, String problem) {
    return new AuditView(List.of(), List.of(new Unasked(node, problem)), List.of());
  }

  /** Merges two views, and keeps the newest entries. */
  public AuditView and(AuditView other, int limit) {
    List<AuditEntry> all =
        both(entries, other.entries).stream()
            .sorted(Comparator.comparing(AuditEntry::time))
            .toList();
    return new AuditView(
        all.subList(Math.max(0, all.size() - limit), all.size()),
        both(missing, other.missing),
        both(redacted, other.redacted));
  }

  private static <T> List<T> both(List<T> one, List<T> other) {
    return Stream.concat(one.stream(), other.stream()).toList();
  }

  /** Returns the command's result, which is a failure if a node is missing. */
  public CommandResult<AuditView> result() {
    return new CommandResult<>(this, AuditView::text, view -> view.missing.isEmpty());
  }

  private String text(TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    TextTable table = new TextTable(List.of("TIME", "NODE", "USER", "RESULT", "PLAN", "COMMAND"));
    entries.forEach(entry ->
        table.row(
            entry.result() == AuditEntry.Progress.FAILED ? TextStyle.WARN : TextStyle.PLAIN,
            entry.time().replaceFirst("\\.\\d+Z$", "Z"),
            entry.node(),
            user(entry),
            entry.result().name().toLowerCase(Locale.ROOT),
            entry.plan(),
            command(entry)));
    if (entries.isEmpty()) {
      page.line(TextStyle.PLAIN, "The audit log is empty.");
    } else {
      page.table(table);
    }
    page.list(
        "missing",
        TextStyle.WARN,
        missing.stream().map(each -> each.node() + ": " + each.problem()).toList());
    if (!redacted.isEmpty()) {
      page.gap()
          .line(
              TextStyle.PLAIN,
              "Gossip is not secured, so users and arguments are hidden for %s. Run e2d audit there to see them."
                  .formatted(String.join(", ", redacted)));
    }
    return page.text();
  }

  private static String user(AuditEntry entry) {
    if (entry.automatic()) {
      return "(automatic)";
    }
    return entry.login().isEmpty() || entry.login().equals(entry.user())
        ? entry.user()
        : entry.login() + " as " + entry.user();
  }

  private static String command(AuditEntry entry) {
    return Stream.concat(
            Stream.of(entry.command()),
            entry.arguments().stream()
                .map(word -> word.equals(KeyNames.HIDDEN) ? word : ShellQuoting.word(word)))
        .collect(Collectors.joining(" "));
  }
}
