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

/** The commands that print information about e2d itself. */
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
record HelpCommands(OfflineContext context) implements OfflineCommand {

  /** Each completion script calls e2d on every Tab, so it also completes plugin commands. */
  private static final String BASH =
      """
      # bash completion for e2d
      _e2d() {
        local line=${COMP_LINE:0:COMP_POINT} words=() word i
        # bash splits words at = and :, so the parts without a space between them are joined again.
        for ((i = 0; i <= COMP_CWORD; i++)); do
          word=${COMP_WORDS[i]}
          ((i < COMP_CWORD)) || word=${line#"${line%%[![:space:]]*}"}
          if ((i > 0)) && [[ $line != [[:space:]]* ]]; then words[${#words[@]} - 1]+=$word; else words+=("$word"); fi
          line=${line#*"$word"}
        done
        local program=${words[0]} kept=${words[${#words[@]} - 1]%"$2"}
        [[ $program != '~/'* ]] || program=$HOME/${program:2}
        COMPREPLY=()
        while IFS=$'\\t' read -r word _; do
          if [[ $word == / ]]; then compopt -o default; else COMPREPLY+=("${word#"$kept"}"); fi
        done < <("$program" complete e2d "${words[@]:1}" 2>/dev/null)
      }
      complete -F _e2d e2d
      """;

  private static final String ZSH =
      """
      #compdef e2d
      _e2d() {
        local program=${(Q)words[1]}
        local -a offers
        [[ $program != '~/'* ]] || program=$HOME/${program:2}
        offers=(${(f)"$($program complete "${(@Q)words[1,CURRENT-1]}" "${(Q)PREFIX}" 2>/dev/null)"})
        if [[ $offers == / ]]; then
          compset -P 1 '--*='
          _files
        else
          offers=("${(@)offers//:/\\\\:}")
          offers=("${(@)offers/$'\\t'/:}")
          _describe e2d offers
        fi
      }
      # zsh runs this file as the function if it finds it in fpath. Otherwise it was sourced.
      if [[ $funcstack[1] == _e2d ]]; then
        _e2d "$@"
      else
        (($+functions[compdef])) || { autoload -Uz compinit && compinit; }
        compdef _e2d e2d
      fi
      """;

  private static final String FISH =
      """
      # fish completion for e2d
      function __e2d_complete
          set -l words (commandline -opc)
          set -l word (commandline -ct)
          set -l program $words[1]
          string match -q '~/*' -- $program; and set program $HOME/(string sub -s 3 -- $program)
          type -q $program; or return
          set -l offers ($program complete $words "$word" 2>/dev/null)
          if test "$offers" = /
              # A command that has no completions of its own gets those of files.
              complete -C "__e2d_files $word"
          else
              string join \\n -- $offers
          end
      end
      complete -c e2d -f -a '(__e2d_complete)'
      """;

  @Override
  public int run(Call call) throws E2dException {
    if (call.name().equals("version")) {
      Versions versions = Versions.of(context.process().layout());
      return context.answer(call, versions, versions.text());
    }
    return context.print(
        switch (call.name()) {
          case "help" -> text(context.catalog(), String.join(" ", call.arguments()));
          case "completion" -> script(call.argument());
          default -> offers(call.arguments());
        });
  }

  /** The help of a command, or the overview of all commands if the name is empty. */
  static String text(CommandCatalog catalog, String name) throws E2dException {
    return name.isEmpty()
        ? "usage: e2d COMMAND [-c FILE] [--output text|json] ...\n\n"
            + Help.overview(catalog)
            + "\nWithout -c: the configuration of the last start, else /etc/e2d.yaml, else built-in defaults.\n"
            + "Exit codes: 0 success, 1 failed or refused, 2 wrong usage or configuration, 3 not running.\n"
        : Help.about(catalog, name);
  }

  private static String script(String shell) {
    return switch (shell) {
      case "fish" -> FISH;
      case "zsh" -> ZSH;
      default -> BASH;
    };
  }

  /**
   * Returns a line for each completion, with its help after a tab. A single slash makes the shell
   * complete file names.
   *
   * @param line the words from the program's name to the word at the cursor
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
