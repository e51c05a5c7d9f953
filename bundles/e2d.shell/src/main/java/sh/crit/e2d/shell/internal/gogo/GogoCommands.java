package sh.crit.e2d.shell.internal.gogo;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.shell.internal.command.Call;
import sh.crit.e2d.shell.internal.command.CommandFailure;
import sh.crit.e2d.shell.internal.command.CommandResult;
import sh.crit.e2d.shell.internal.command.CommandResultList;
import sh.crit.e2d.shell.internal.command.JsonText;
import sh.crit.e2d.shell.internal.command.Services;
import sh.crit.e2d.shell.internal.format.TextLayout;

/**
 * Provides the commands to Gogo. They are functions and not methods, because Gogo converts the
 * arguments of a method's call ({@code null}, {@code 1e5}), while a name or an ID must stay as
 * typed. They return views, which scripts can process and {@link ViewConverter} formats as text.
 */
@Component(service = GogoCommands.class, immediate = true)
public final class GogoCommands {
  /** The scope of the commands. */
  public static final String SCOPE = "e2d";

  /** The variable that only a session with a terminal has. */
  private static final String LINE_READER = ".reader";

  private final List<ServiceRegistration<Function>> registrations;

  /** Registers the commands. */
  @Activate
  public GogoCommands(BundleContext context, @Reference ServicesRef services) {
    registrations =
        functions(services).entrySet().stream()
            .map(each -> register(context, each.getKey(), each.getValue()))
            .toList();
  }

  /** The commands by their names. */
  public static Map<String, Function> functions(Services services) {
    Map<String, Function> functions = new LinkedHashMap<>();
    for (Command command : Command.whole(Command.ofNode())) {
      String name = command.fullName();
      functions.put(
          name,
          (session, arguments) ->
              run(services, session, name, arguments.stream().map(String::valueOf).toList()));
    }
    // Gogo has a command of this name too, which lists what was typed and takes no key.
    Function ofKeys = functions.get(Command.HISTORY.fullName());
    functions.put(
        Command.HISTORY.fullName(),
        (session, arguments) ->
            meansTypedLines(arguments) && session.get(LINE_READER) != null
                ? ((Function) session.get("gogo:history")).execute(session, arguments)
                : ofKeys.execute(session, arguments));
    functions.put("help", (session, arguments) -> help());
    return functions;
  }

  /** Whether these are arguments of Gogo's history: a flag that only it has, or line numbers. */
  private static boolean meansTypedLines(List<Object> arguments) {
    List<String> words = arguments.stream().map(String::valueOf).toList();
    return words.stream().allMatch(word -> word.matches("-n|-?\\d+"))
        || words.stream().anyMatch(word -> word.matches("--clear|--save|-(?!n$)[dnrfEiemsARWI]+"));
  }

  /**
   * Runs a command.
   *
   * @return its view, or text if the usage or JSON is wanted
   */
  private static Object run(
      Services services, CommandSession session, String name, List<String> arguments)
      throws CommandFailure {
    List<String> words = new ArrayList<>(List.of(name));
    words.addAll(arguments);
    Call call = Call.of(words);
    if (call.help()) {
      return call.help(SCOPE + ":");
    }
    if (call.command() == Command.SHUTDOWN && !call.has(Flag.YES)) {
      throw CommandFailure.usage(
          "shutdown stops etcd and the appliance; to confirm, use shutdown --yes");
    }
    PrintStream beside = beside(session);
    CommandResult<?> answer = call.ask(services, line -> beside.println(TextLayout.clean(line)));
    if (call.json()) {
      return new JsonText(answer, answer.json());
    }
    return answer.value() instanceof List<?> items
        ? new CommandResultList(answer, items)
        : answer.value();
  }

  /**
   * Progress goes to standard error, so that scripts and the next command of a pipe do not read it.
   */
  private static PrintStream beside(CommandSession session) {
    Process process = Process.Utils.current();
    return process == null ? session.getConsole() : process.err();
  }

  private static String help() {
    return Command.ofNode().stream()
        .map(command -> String.format("e2d:%-15s %s", command.fullName(), command.summary()))
        .collect(
            Collectors.joining(
                "\n",
                "",
                "\nOptions of a command: COMMAND --help. All available commands: gogo:help"));
  }

  @Deactivate
  void close() {
    registrations.forEach(ServiceRegistration::unregister);
  }

  private static ServiceRegistration<Function> register(
      BundleContext context, String name, Function function) {
    Dictionary<String, Object> properties =
        FrameworkUtil.asDictionary(
            Map.of(CommandProcessor.COMMAND_SCOPE, SCOPE, CommandProcessor.COMMAND_FUNCTION, name));
    return context.registerService(Function.class, function, properties);
  }
}
