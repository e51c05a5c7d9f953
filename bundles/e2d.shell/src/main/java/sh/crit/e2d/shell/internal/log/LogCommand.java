package sh.crit.e2d.shell.internal.log;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.runtime.NodeLog;
import sh.crit.e2d.internal.runtime.NodeLog.LogLine;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;
import sh.crit.e2d.spi.command.EndlessAnswer;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/** Shows the latest entries of e2d's log, and optionally streams new ones. */
@Component
@CommandSpec(
    name = "log",
    summary = "shows the latest entries of e2d's log on this node",
    section = Section.STATE,
    flags = {
      "-n, --limit N: the number of entries (50)",
      "-f, --follow: streams new entries until Ctrl-C",
      "--grep TEXT: only the entries that contain this text"
    },
    timeout = Wait.UNLIMITED)
public final class LogCommand implements Command {
  private final NodeLog log;

  @Activate
  public LogCommand(@Reference NodeLog log) {
    this.log = log;
  }

  @Override
  public CommandResult<?> run(Call call) {
    List<LogLine> all = log.lines();
    Predicate<LogLine> wanted = entry -> entry.text().contains(call.value("--grep"));
    List<LogLine> found = all.stream().filter(wanted).toList();
    int limit = Integer.parseInt(call.flag("--limit").orElse("50"));
    List<LogLine> last = found.subList(Math.max(0, found.size() - limit), found.size());
    if (!call.has("--follow")) {
      return new CommandResult<>(last, LogCommand::text);
    }
    return new Follower(log, wanted, last, all.isEmpty() ? 0 : all.get(all.size() - 1).number())
        .result();
  }

  private static String text(List<LogLine> entries, TextLayout screen) {
    return entries.stream().map(entry -> text(entry, screen)).collect(Collectors.joining("\n"));
  }

  private static String text(LogLine entry, TextLayout screen) {
    TextStyle tone =
        switch (entry.level()) {
          case "error" -> TextStyle.BAD;
          case "warn" -> TextStyle.WARN;
          default -> TextStyle.PLAIN;
        };
    return entry
        .text()
        .lines()
        .map(line -> screen.paint(tone, TextLayout.clean(line)))
        .collect(Collectors.joining("\n"));
  }

  /**
   * Streams new log entries as fast as the client reads them, and reports how many were dropped
   * because the client was too slow.
   */
  private static final class Follower implements EndlessAnswer {
    private final NodeLog log;
    private final Predicate<LogLine> wanted;
    private final Deque<LogLine> unread;
    private long last;

    Follower(NodeLog log, Predicate<LogLine> wanted, List<LogLine> first, long last) {
      this.log = log;
      this.wanted = wanted;
      this.unread = new ArrayDeque<>(first);
      this.last = last;
    }

    @Override
    public CommandResult<?> next() throws InterruptedException {
      while (unread.isEmpty()) {
        List<LogLine> fresh = log.awaitAfter(last);
        long newest = fresh.get(fresh.size() - 1).number();
        long missed = newest - last - fresh.size();
        last = newest;
        if (missed > 0) {
          String text =
              HumanText.count(missed, "entry is", "entries are")
                  + " left out, because they arrived faster than they were read";
          unread.add(new LogLine(0, Instant.now(), "warn", "", text));
        }
        fresh.stream().filter(wanted).forEach(unread::add);
      }
      return new CommandResult<LogLine>(unread.removeFirst(), LogCommand::text);
    }
  }
}
