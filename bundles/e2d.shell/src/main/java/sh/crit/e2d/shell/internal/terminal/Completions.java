package sh.crit.e2d.shell.internal.terminal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.felix.gogo.jline.Shell;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.jline.builtins.Completers.CompletionData;
import org.jline.reader.Candidate;
import org.jline.reader.ParsedLine;
import sh.crit.e2d.commands.CommandCatalog;
import sh.crit.e2d.commands.Completer;
import sh.crit.e2d.commands.Declaration;
import sh.crit.e2d.shell.internal.command.CommandRunner;
import sh.crit.e2d.shell.internal.command.CommandSource;
import sh.crit.e2d.shell.internal.gogo.GogoCommands;

/** Provides Tab completion for e2d's commands in the Gogo shell, using {@link Completer}. */
final class Completions {
  private static final String OFFERS = "__e2d_offers";
  private static final String TYPED = "__e2d_typed";

  private Completions() {}

  /**
   * Adds the completions to a session. They are stored as a function, because Gogo's shell
   * overwrites the completions variable when it starts, and a function of the same name takes
   * precedence over the variable.
   */
  static void install(CommandSession session, CommandSource commands) {
    session.put("#" + Shell.VAR_COMPLETIONS, (Function) (s, any) -> all(commands.catalog()));
    session.put(OFFERS, (Function) (s, any) -> offers(commands, Shell.getParsedLine(s)));
    session.put(
        TYPED,
        (Function)
            (s, name) ->
                completer(commands)
                    .command(before(Shell.getParsedLine(s)))
                    .equals(name.get(0).toString()));
  }

  /**
   * Returns JLine's completion data for each command. The flags are listed up front, because JLine
   * calls a completion function only for words that are not flags.
   */
  private static Map<String, List<CompletionData>> all(CommandCatalog catalog) {
    Map<String, List<CompletionData>> all = new HashMap<>();
    for (Declaration command : catalog.listed()) {
      String word = command.firstWord();
      List<CompletionData> data =
          all.computeIfAbsent(GogoCommands.SCOPE + ":" + word, any -> new ArrayList<>());
      if (data.isEmpty()) {
        data.add(new CompletionData(null, catalog.summary(word), null, null));
        data.add(new CompletionData(null, null, OFFERS, null));
      }
      String condition = TYPED + " '" + command.name() + "'";
      catalog.flags(command).stream()
          .filter(flag -> !flag.help().isEmpty())
          .forEach(flag ->
              data.add(new CompletionData(List.of(flag.longName()), flag.help(), null, condition)));
    }
    catalog
        .aliases()
        .forEach((alias, name) ->
            all.put(GogoCommands.SCOPE + ":" + alias, all.get(GogoCommands.SCOPE + ":" + name)));
    all.putIfAbsent(
        GogoCommands.SCOPE + ":e2d", List.of(new CompletionData(null, null, OFFERS, null)));
    // Register help in every scope that has it, because JLine may resolve the name to any of them.
    for (String scope : List.of(GogoCommands.SCOPE, "gogo", "felix")) {
      all.put(
          scope + ":help",
          List.of(
              new CompletionData(null, "lists the commands, or explains one", null, null),
              new CompletionData(null, null, OFFERS, null)));
    }
    return all;
  }

  private static Completer completer(CommandSource commands) {
    return new Completer(commands.catalog(), new CommandRunner(commands)::complete);
  }

  /** The words before the word at the cursor, without the scope. */
  private static List<String> before(ParsedLine line) {
    List<String> before = new ArrayList<>(line.words().subList(0, line.wordIndex()));
    before.set(0, before.get(0).substring(before.get(0).indexOf(':') + 1));
    return before.get(0).equals("e2d") ? before.subList(1, before.size()) : before;
  }

  private static List<Candidate> offers(CommandSource commands, ParsedLine line) {
    return completer(commands)
        .complete(before(line), line.word().substring(0, line.wordCursor()))
        .words()
        .stream()
        .map(offer ->
            new Candidate(
                offer.word(),
                offer.word(),
                null,
                offer.help().isEmpty() ? null : offer.help(),
                null,
                null,
                true))
        .toList();
  }
}
