package sh.crit.e2d.shell.internal.log;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.commands.NearMatch;
import sh.crit.e2d.internal.node.PluginView;
import sh.crit.e2d.internal.node.Plugins;
import sh.crit.e2d.internal.runtime.NodeLog;
import sh.crit.e2d.internal.runtime.NodeLog.LoggerLevel;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.command.TextTable;

/**
 * Shows and sets log levels. Only the loggers of e2d and its plugins may be set to DEBUG or TRACE,
 * because at those levels libraries log whole requests and configurations, including passwords and
 * tokens.
 */
@Component
@CommandSpec(
    name = "log get",
    summary = "shows the log levels, or the level of LOGGER",
    section = Section.STATE,
    arguments = "[LOGGER]")
@CommandSpec(
    name = "log set",
    summary = "sets the log level of e2d or of LOGGER until e2d restarts",
    section = Section.STATE,
    arguments = "error|warn|info|debug|trace|default [LOGGER]")
public final class LogLevelCommand implements Command {
  private static final String OWN = "sh.crit.e2d";

  private final NodeLog log;
  private final Optional<Plugins> plugins;

  @Activate
  public LogLevelCommand(
      @Reference NodeLog log,
      @Reference(policyOption = ReferencePolicyOption.GREEDY) Optional<Plugins> plugins) {
    this.log = log;
    this.plugins = plugins;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    if (call.name().equals("log set")) {
      return set(call, call.argument(), call.arguments().stream().skip(1).findFirst());
    } else if (call.arguments().isEmpty()) {
      return answer(log.levels().stream().filter(l -> l.logger().equals(l.from())).toList());
    }
    requireKnown(call.argument());
    return answer(List.of(level(call.argument())));
  }

  private CommandResult<?> set(Call call, String level, Optional<String> named)
      throws E2dException {
    String logger = named.orElse(OWN);
    if (named.isPresent()) {
      requireKnown(logger);
    } else if (level.equals(NodeLog.DEFAULT)) {
      log.levels().forEach(each -> log.setLevel(each.logger(), level));
    }
    boolean detailed = level.equals("debug") || level.equals("trace");
    if (detailed && owners().noneMatch(owner -> (logger + ".").startsWith(owner + "."))) {
      throw call.wrong(
          "libraries write passwords and tokens at the level "
              + level
              + ", so it is only for "
              + String.join(", ", owners().toList())
              + " and the loggers below");
    }
    log.setLevel(logger, level);
    return answer(List.of(level(logger)));
  }

  /**
   * Returns the top-level loggers of e2d and its plugins. A plugin's Java package is assumed to
   * have the name of its bundle.
   */
  private Stream<String> owners() {
    return Stream.concat(
        Stream.of(OWN),
        plugins.stream()
            .flatMap(all -> all.plugins().stream())
            .filter(plugin -> !plugin.file().isEmpty() && !plugin.provides().isEmpty())
            .map(PluginView::name)
            .filter(name -> name.contains(".")));
  }

  private List<String> names() {
    return Stream.concat(owners(), log.levels().stream().map(LoggerLevel::logger))
        .distinct()
        .toList();
  }

  /**
   * Refuses an unknown logger, and suggests one whose name ends with the same segment. The log
   * abbreviates logger names, so the user may know only the last segment.
   */
  private void requireKnown(String logger) throws E2dException {
    List<String> names = names();
    if (!names.contains(logger)) {
      String end = "." + logger.substring(logger.lastIndexOf('.') + 1);
      String hint =
          names.stream()
              .filter(name -> name.endsWith(end))
              .findFirst()
              .map(name -> "; did you mean " + name + "?")
              .orElseGet(() -> NearMatch.hint(logger, names));
      throw CommandParser.usage("no logger '" + logger + "' has been used on this node" + hint);
    }
  }

  /**
   * Returns a logger's level. A logger that has not been used yet inherits from its nearest
   * ancestor.
   */
  private LoggerLevel level(String logger) {
    LoggerLevel nearest = null;
    for (LoggerLevel each : log.levels()) {
      if ((logger + ".").startsWith(each.logger() + ".")
          || (nearest == null && each.logger().equals("ROOT"))) {
        nearest = each;
      }
    }
    return new LoggerLevel(logger, nearest.level(), nearest.from(), nearest.changed());
  }

  private static CommandResult<?> answer(List<LoggerLevel> levels) {
    return new CommandResult<>(levels, LogLevelCommand::text);
  }

  private static String text(List<LoggerLevel> levels, TextLayout screen) {
    TextTable table = new TextTable(List.of("LOGGER", "LEVEL", "FROM", "LASTS"));
    for (LoggerLevel each : levels) {
      table.row(
          each.changed() ? TextStyle.WARN : TextStyle.PLAIN,
          each.logger(),
          each.level(),
          each.from().equals(each.logger()) ? "" : each.from(),
          each.changed() ? "until e2d restarts, or " + screen.caller() + "log set default" : "");
    }
    return new TextBuilder(screen).table(table).text();
  }

  @Override
  public List<String> complete(Call call) {
    return call.name().equals("log set") && call.arguments().isEmpty() ? List.of() : names();
  }
}
