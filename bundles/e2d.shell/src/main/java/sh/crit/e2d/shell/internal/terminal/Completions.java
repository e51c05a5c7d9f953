package sh.crit.e2d.shell.internal.terminal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.felix.gogo.jline.Shell;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.jline.builtins.Completers.CompletionData;
import org.jline.reader.ParsedLine;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.shell.internal.command.Call;
import sh.crit.e2d.shell.internal.gogo.GogoCommands;

/** The completions that the Tab key offers for the commands of the appliance. */
final class Completions {
  private static final String FORMS = "__e2d_output_forms";
  private static final String PARTS = "__e2d_parts_of_";
  private static final String TYPED = "__e2d_typed_";

  private final Map<String, List<CompletionData>> completions = new HashMap<>();
  private final CommandSession session;

  private Completions(CommandSession session) {
    this.session = session;
  }

  /**
   * Adds the completions to a session. Gogo's shell replaces the variable that holds them when it
   * starts, but a function of that name takes precedence over the variable.
   */
  static void install(CommandSession session) {
    Completions all = new Completions(session);
    Command.ofNode().forEach(all::add);
    session.put("#" + Shell.VAR_COMPLETIONS, (Function) (s, arguments) -> all.completions);
    session.put(FORMS, (Function) (s, arguments) -> forms(Shell.getParsedLine(s)));
  }

  private void add(Command command) {
    String first = command.fullName().split(" ", 2)[0];
    List<CompletionData> data =
        completions.computeIfAbsent(GogoCommands.SCOPE + ":" + first, c -> new ArrayList<>());
    List<String> parts =
        command.parts().stream().filter(Command.ofNode()::contains).map(Command::lastWord).toList();
    String condition = null;
    if (!parts.isEmpty() || !command.fullName().equals(first)) {
      condition = TYPED + command.fullName().replace(' ', '_');
      session.put(condition, (Function) (s, a) -> isTyped(command, Shell.getParsedLine(s)));
    }
    String candidates = null;
    if (!parts.isEmpty()) {
      candidates = PARTS + first;
      session.put(
          candidates,
          (Function) (s, a) -> Shell.getParsedLine(s).wordIndex() == 1 ? parts : List.of());
    }
    data.add(new CompletionData(null, command.summary(), candidates, null));
    for (Flag flag : Call.typedFlags(command)) {
      String values = flag == Flag.OUTPUT ? FORMS : null;
      data.add(new CompletionData(flag.names(), flag.help(), values, condition));
    }
  }

  /** Whether the line before the cursor names exactly this subcommand. */
  private static boolean isTyped(Command command, ParsedLine line) {
    List<String> typed = line.words().subList(1, line.wordIndex());
    String second = typed.isEmpty() ? "" : typed.get(0);
    return command.fullName().contains(" ")
        ? second.equals(command.lastWord())
        : command.parts().stream().noneMatch(part -> part.lastWord().equals(second));
  }

  /** JLine also asks for the values of an option when another word is before the cursor. */
  private static List<String> forms(ParsedLine line) {
    int before = line.wordIndex() - 1;
    boolean afterOutput = before >= 0 && Flag.OUTPUT.names().contains(line.words().get(before));
    return afterOutput ? List.of("json", "text") : List.of();
  }
}
