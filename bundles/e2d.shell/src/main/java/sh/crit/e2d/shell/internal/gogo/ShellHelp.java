package sh.crit.e2d.shell.internal.gogo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Help;
import sh.crit.e2d.shell.internal.command.CommandFailure;
import sh.crit.e2d.shell.internal.command.CommandSource;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * The {@code help} command of the Gogo shell. It covers the commands that bundles declare to e2d,
 * and the plain commands, which are registered directly with Gogo.
 *
 * @param plain supplies the plain commands of the object mapper e2db and of plugins, with their
 *     descriptions
 */
record ShellHelp(CommandSource source, Supplier<Map<String, String>> plain) implements Function {
  private static final String OF_GOGO =
      """

      Bundles and services
        lb              lists the bundles
        headers ID      shows the manifest of a bundle
        scr:list        lists the components, and scr:info NAME shows what one waits for
        inspect         shows who provides or needs what, as in: inspect capability service ID

      help COMMAND explains a command. gogo:help also lists Gogo's commands, such as grep and each.\
      """;

  /** These Gogo commands would treat {@code --help} as an argument. */
  private static final Set<String> WITHOUT_FLAGS =
      Set.of("gogo:format", "gogo:getopt", "gogo:new", "gogo:help", "gogo:source");

  @Override
  public Object execute(CommandSession session, List<Object> arguments) throws Exception {
    String name = arguments.stream().map(String::valueOf).collect(Collectors.joining(" "));
    CommandCatalog catalog = source.catalog();
    if (Set.of("", "help", "e2d", "e2d:help", "--help", "-h").contains(name)) {
      return Help.overview(catalog)
          + Help.section("From e2db and other bundles", described())
          + OF_GOGO;
    } else if (name.equals("exit") || name.equals("quit")) {
      return name + " leaves the shell. The node keeps running.";
    }
    String word = Help.withoutScope(name).split(" ", 2)[0];
    boolean declared = catalog.ofNodeByFirstWord().contains(word);
    Optional<String> other = declared ? Optional.empty() : scoped(session, name, catalog);
    return other.isPresent() ? about(session, other.get()) : about(catalog, name);
  }

  private Map<String, String> described() {
    Map<String, String> all = new TreeMap<>();
    plain.get().forEach((name, text) -> all.put(TextLayout.clean(name), TextLayout.clean(text)));
    return all;
  }

  private static String about(CommandCatalog catalog, String name) throws CommandFailure {
    try {
      return Help.about(catalog, name).stripTrailing();
    } catch (E2dException e) {
      throw new CommandFailure(e);
    }
  }

  /**
   * Returns the scoped name of the command that Gogo runs for a typed name, ignoring e2d's aliases.
   */
  private static Optional<String> scoped(
      CommandSession session, String typed, CommandCatalog catalog) {
    String name = typed.toLowerCase(Locale.ROOT);
    List<String> all =
        ((Collection<?>) session.get(".commands")).stream().map(String::valueOf).toList();
    return Stream.concat(
            Stream.of(name, "gogo:" + name).filter(all::contains),
            all.stream().filter(each -> each.endsWith(":" + name)))
        .filter(each -> !catalog.aliases().containsKey(Help.withoutScope(each)))
        .findFirst();
  }

  /**
   * Returns the help for a plain command. A plugin's command is never run with --help, because it
   * might do its work instead of printing help.
   */
  private Object about(CommandSession session, String name) throws Exception {
    if (name.matches("(gogo|e2db):.*") && !WITHOUT_FLAGS.contains(name)) {
      try {
        return call(session, name, "--help");
      } catch (IllegalArgumentException usage) {
        return usage.getMessage() + "\n\n" + described().getOrDefault(name, "");
      }
    }
    String description =
        name.equals(GogoCommands.FRAMEWORK_LOG)
            ? GogoCommands.ABOUT_FRAMEWORK_LOG
            : (name + " " + described().getOrDefault(name, "")).strip();
    Process.Utils.current().out().println(description);
    return call(session, "gogo:help", name);
  }

  private static Object call(CommandSession session, String command, String argument)
      throws Exception {
    return ((Function) session.get(command)).execute(session, new ArrayList<>(List.of(argument)));
  }
}
