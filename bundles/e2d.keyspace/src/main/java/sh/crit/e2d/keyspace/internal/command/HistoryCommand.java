package sh.crit.e2d.keyspace.internal.command;

import java.nio.file.Path;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.keyspace.internal.past.ChangesView;
import sh.crit.e2d.keyspace.internal.past.KeyFiles;
import sh.crit.e2d.keyspace.internal.past.KeyHistory;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.CommandSpec.Wait;

/**
 * Shows how keys have changed, in the cluster or in database files. The exit code is 1 if the
 * history has a gap, so that changes may be missing.
 */
@Component
@CommandSpec(
    name = "history",
    summary = "lists when keys were created, changed and deleted",
    section = Section.KEYS,
    arguments = "[KEY]",
    flags = {
      HistoryCommand.ALL,
      HistoryCommand.PREFIX,
      HistoryCommand.NAMESPACE,
      HistoryCommand.RESOURCE,
      HistoryCommand.FROM,
      HistoryCommand.TO,
      HistoryCommand.VALUES,
      HistoryCommand.LIMIT,
      HistoryCommand.FILE
    },
    timeout = Wait.UNLIMITED)
@CommandSpec(
    name = "diff",
    summary =
        "lists the keys that differ between two times or two files; needs --from or --to-file",
    section = Section.KEYS,
    arguments = "[KEY]",
    flags = {
      HistoryCommand.ALL,
      HistoryCommand.PREFIX,
      HistoryCommand.NAMESPACE,
      HistoryCommand.RESOURCE,
      HistoryCommand.FROM,
      HistoryCommand.TO,
      HistoryCommand.VALUES,
      HistoryCommand.LIMIT,
      HistoryCommand.FILE,
      "--to-file FILE: with --file: the later file to compare it with"
    },
    timeout = Wait.UNLIMITED)
public final class HistoryCommand implements Command {
  static final String ALL = "--all: all keys";
  static final String PREFIX = "--prefix PREFIX: the keys with this prefix";
  static final String NAMESPACE = "--namespace NAME: the objects in this Kubernetes namespace";
  static final String RESOURCE =
      "--resource NAME: the objects of this Kubernetes resource, such as secrets";
  static final String FROM = "--from TIME: the start of the range";
  static final String TO = "--to TIME: the end of the range (now)";
  static final String VALUES = "--values: also shows the values, which may be secrets";
  static final String LIMIT = "-n, --limit N: maximum number of rows (100)";
  static final String FILE =
      "--file FILE: reads this snapshot file, or the data directory of a stopped etcd";
  static final String STARTING =
      "the keys cannot be read: e2d.keyspace has not started yet or is stopping; try again soon";

  private final KeyFiles files;
  private final Optional<KeyHistory> cluster;

  @Activate
  public HistoryCommand(@Reference KeyFiles files, @Reference Optional<KeyHistory> cluster) {
    this.files = files;
    this.cluster = cluster;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    boolean diff = call.name().equals("diff");
    if (call.flag("--prefix").filter(String::isEmpty).isPresent() && !call.has("--all")) {
      throw call.wrong("an empty prefix means all keys, which needs --all");
    }
    if (call.has("--to-file") && !call.has("--file")) {
      throw call.wrong("--to-file needs --file with the earlier file");
    }
    if (diff && !call.has("--from") && !call.has("--to-file")) {
      throw call.wrong(
          call.has("--file")
              ? "needs --to-file FILE or --from REVISION"
              : "needs --from TIME, such as --from 10m");
    }
    return new CommandResult<>(ask(call, diff), ChangesText::of, view -> view.gaps().isEmpty());
  }

  private ChangesView ask(Call call, boolean diff) throws E2dException {
    KeyHistory.Question question =
        new KeyHistory.Question(
            call.argument(),
            call.value("--prefix"),
            call.value("--namespace"),
            call.value("--resource"),
            call.has("--all"),
            call.value("--from"),
            call.value("--to"),
            call.has("--values"),
            Integer.parseInt(call.flag("--limit").orElse("100")));
    Optional<Path> file = call.path(call.value("--file"));
    if (file.isPresent()) {
      return diff
          ? files.diff(file.get(), call.path(call.value("--to-file")), question, call.progress())
          : files.history(file.get(), question, call.progress());
    }
    KeyHistory history = cluster.orElseThrow(() -> call.refused(STARTING));
    return diff
        ? history.diff(question, call.progress())
        : history.history(question, call.progress());
  }
}
