package sh.crit.e2d.launcher.internal;

import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Completer;
import sh.crit.e2d.commands.Help;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/** The commands that tell of e2d itself. */
@CommandSpec(
    name = "help",
    summary = "shows the help of a command",
    section = Section.OTHER,
    arguments = "[COMMAND...]")
@CommandSpec(
    name = "version",
    summary = "shows the versions of e2d, Java and the bundled etcd",
    section = Section.OTHER)
@CommandSpec(
    name = "completion",
    summary = "prints a completion script",
    section = Section.OTHER,
    arguments = "bash|zsh|fish")
@CommandSpec(name = "complete", arguments = "LINE...")
record HelpCommands(ProgramContext context) implements ProgramCommand {

  /** The scripts ask the program at each Tab, so that they know the commands of plugins. */
  private static final String BASH =
      """
      # bash completion for e2d
      _e2d() {
        local IFS=$'\\n' word="${COMP_WORDS[COMP_CWORD]}"
        COMPREPLY=($("${COMP_WORDS[0]}" complete e2d "${COMP_WORDS[@]:1:$((COMP_CWORD - 1))}" "$word" 2>/dev/null | cut -f 1))
        if [ "${COMPREPLY[*]}" = / ]; then
          compopt -o filenames 2>/dev/null
          COMPREPLY=($(compgen -f -- "$word"))
        fi
      }
      complete -F _e2d e2d
      """;

  private static final String FISH =
      """
      # fish completion for e2d
      function __e2d_complete
          set -l words (commandline -opc)
          set -l word (commandline -ct)
          set -l offers ($words[1] complete $words "$word" 2>/dev/null)
          if test "$offers" = /
              __fish_complete_path "$word"
          else
              string join \\n -- $offers
          end
      end
      complete -c e2d -f -a '(__e2d_complete)'
      """;

  @Override
  public int run(Call call) throws E2dException {
    return context.print(
        switch (call.name()) {
          case "help" -> text(context.catalog(), String.join(" ", call.arguments()));
          case "version" -> Versions.of(context.around().layout()).format(call.json());
          case "completion" -> script(call.argument());
          default -> offers(call.arguments());
        });
  }

  /** The help of a command, or of all for an empty name. */
  static String text(CommandCatalog catalog, String name) throws E2dException {
    return name.isEmpty()
        ? "usage: e2d COMMAND [-c FILE] [--output text|json] ...\n\n"
            + Help.overview(catalog)
            + "\nWithout -c: the configuration of the last start, else /etc/e2d.yaml, else built-in defaults.\n"
            + "Exit codes: 0 success, 1 degraded or refused, 2 wrong usage or configuration, 3 not running.\n"
        : Help.about(catalog, name);
  }

  private static String script(String shell) {
    return switch (shell) {
      case "fish" -> FISH;
      case "zsh" -> "autoload -Uz bashcompinit && bashcompinit\n" + BASH;
      default -> BASH;
    };
  }

  /**
   * A line for each word that Tab offers, with its help after a tab; a slash stands for files.
   *
   * @param line from the program's name to the word at the cursor
   */
  private String offers(List<String> line) throws E2dException {
    int last = Math.max(1, line.size() - 1);
    Completer.Offers offers =
        new Completer(context.catalog(), this::arguments)
            .complete(line.subList(1, last), line.get(line.size() - 1));
    return offers.path()
        ? "/\n"
        : offers.words().stream()
            .map(offer -> (offer.word() + "\t" + offer.help()).strip() + "\n")
            .collect(Collectors.joining());
  }

  private List<String> arguments(Call call) {
    try {
      return context.command(call.name()).map(command -> command.complete(call)).orElse(List.of());
    } catch (E2dException e) {
      return List.of();
    }
  }
}
