package sh.crit.e2d.shell.internal.gogo;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleListener;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.commands.Help;
import sh.crit.e2d.shell.internal.command.CommandFailure;
import sh.crit.e2d.shell.internal.command.CommandRunner;
import sh.crit.e2d.shell.internal.command.CommandSource;
import sh.crit.e2d.shell.internal.command.Json;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.EndlessAnswer;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * Provides the commands to Gogo, the OSGi shell. They are functions and not methods, because Gogo
 * converts a method's arguments (such as {@code null} or {@code 1e5}), while a name or an ID must
 * stay as typed. They return view records, which scripts can process and {@link ViewConverter}
 * formats as text.
 */
@Component(service = {})
public final class GogoCommands {
  /** The scope of the commands. */
  public static final String SCOPE = "e2d";

  /** A Gogo command that is easily mistaken for {@code e2d:log}. */
  public static final String FRAMEWORK_LOG = "felix:log";

  public static final String ABOUT_FRAMEWORK_LOG =
      "felix:log shows only the messages of the OSGi framework. For e2d's log, use e2d:log.";

  /** The session variable that holds the {@link Call.Editor} of the session's client. */
  public static final String EDITOR = ".e2d.editor";

  /** The variable that only a session with a terminal has. */
  private static final String LINE_READER = ".reader";

  private final BundleContext context;
  private final CommandSource source;
  private final BundleListener bundles = event -> register();
  private final Map<String, ServiceRegistration<Function>> registrations = new HashMap<>();
  private boolean closed;

  /** Registers the commands, and tracks the bundles that come and go. */
  @Activate
  public GogoCommands(BundleContext context, @Reference CommandSource source) {
    this.context = context;
    this.source = source;
    context.addBundleListener(bundles);
    register();
  }

  private synchronized void register() {
    Map<String, Function> wanted = closed ? Map.of() : functions(source, this::plainCommands);
    for (String name : List.copyOf(registrations.keySet())) {
      if (!wanted.containsKey(name)) {
        registrations.remove(name).unregister();
      }
    }
    wanted.forEach(
        (name, function) -> registrations.computeIfAbsent(name, any -> register(name, function)));
  }

  /**
   * Returns the commands by name.
   *
   * @param plain supplies the commands that are registered directly with Gogo, with their
   *     descriptions for the help
   */
  public static Map<String, Function> functions(
      CommandSource source, Supplier<Map<String, String>> plain) {
    Map<String, Function> functions = new HashMap<>();
    for (String name : source.catalog().ofNodeByFirstWord()) {
      functions.put(name, (session, arguments) -> run(source, session, name, arguments));
    }
    for (String alias : source.catalog().aliases().keySet()) {
      functions.put(alias, alias(source, plain, alias));
    }
    // Gogo also has a history command, which lists the typed lines and takes no etcd key.
    functions.computeIfPresent(
        "history",
        (name, ofKeys) ->
            (session, arguments) ->
                meansTypedLines(arguments) && session.get(LINE_READER) != null
                    ? ((Function) session.get("gogo:history")).execute(session, arguments)
                    : ofKeys.execute(session, arguments));
    Function help = new ShellHelp(source, plain);
    functions.put("help", help);
    functions.putIfAbsent(SCOPE, commandLine(source, help));
    return functions;
  }

  /**
   * Returns the function for an alias. If a plugin has registered a command of the same name
   * directly with Gogo, that command runs instead. Gogo searches e2d's scope first, so the alias
   * would otherwise hide it.
   */
  private static Function alias(
      CommandSource source, Supplier<Map<String, String>> plain, String alias) {
    return (session, arguments) -> {
      Optional<String> hidden =
          plain.get().keySet().stream()
              .filter(name -> name.endsWith(":" + alias) && !name.startsWith(SCOPE + ":"))
              .findFirst();
      return hidden.isPresent()
          ? ((Function) session.get(hidden.get())).execute(session, arguments)
          : run(source, session, alias, arguments);
    };
  }

  /** Accepts a command as it is typed on the command line, such as {@code e2d status}. */
  private static Function commandLine(CommandSource source, Function help) {
    return (session, arguments) -> {
      String first = arguments.isEmpty() ? "help" : String.valueOf(arguments.get(0));
      List<Object> rest = arguments.stream().skip(1).toList();
      return first.matches("help|--help|-h")
          ? help.execute(session, rest)
          : run(source, session, first, rest);
    };
  }

  /**
   * Whether the arguments are meant for Gogo's history command: a flag that only that command has,
   * or line numbers.
   */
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
      CommandSource source, CommandSession session, String name, List<Object> arguments)
      throws CommandFailure {
    // Renames the thread. Gogo names it after the typed line, which would leak secrets into the
    // log.
    Thread.currentThread().setName("e2d-shell-" + name);
    List<String> words = new ArrayList<>(List.of(name));
    arguments.forEach(word -> words.add(String.valueOf(word)));
    try {
      Call call = CommandParser.parse(source.catalog(), words);
      if (call.has("--help")) {
        return Help.about(source.catalog(), call.name()).stripTrailing();
      }
      PrintStream beside = beside(session);
      CommandResult<?> result =
          new CommandRunner(source)
              .run(
                  withEditor(call, session),
                  line -> beside.println(TextLayout.clean(line)),
                  Optional.empty());
      if (result.value() instanceof EndlessAnswer feed) {
        follow(feed, session, call.json());
        return null;
      } else if (Destination.current() != Destination.SCRIPT) {
        SessionResults.of(session).ended(result.exitCode());
      }
      return SessionResults.of(session).keep(result, call.json());
    } catch (E2dException e) {
      CommandFailure failure = new CommandFailure(e);
      if (Destination.current() == Destination.PIPE) {
        // Record the exit code here, because Gogo prints a failure in the middle of a pipe instead
        // of throwing it.
        SessionResults.of(session).ended(failure.exitCode());
      }
      throw failure;
    }
  }

  /** Prints a streamed answer until Ctrl-C, or until its reader is gone. */
  private static void follow(EndlessAnswer feed, CommandSession session, boolean json) {
    PrintStream out = Process.Utils.current().out();
    boolean asJson = json || SessionResults.of(session).wantsJson();
    try {
      while (!out.checkError() && !Thread.currentThread().isInterrupted()) {
        CommandResult<?> part = feed.next();
        out.println(asJson ? Json.of(part.value()) : part.text(ViewConverter.screen(session)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Call withEditor(Call call, CommandSession session) {
    return session.get(EDITOR) instanceof Call.Editor editor ? call.with(editor) : call;
  }

  /**
   * Progress goes to standard error, so that scripts and the next command of a pipe do not read it.
   */
  private static PrintStream beside(CommandSession session) {
    Process process = Process.Utils.current();
    return process == null ? session.getConsole() : process.err();
  }

  /**
   * The commands that are registered with Gogo directly, except for those of Felix and of this
   * bundle.
   */
  private Map<String, String> plainCommands() {
    Map<String, String> found = new HashMap<>();
    for (Bundle bundle : context.getBundles()) {
      boolean felix = String.valueOf(bundle.getSymbolicName()).startsWith("org.apache.felix.");
      ServiceReference<?>[] services = bundle.getRegisteredServices();
      if (felix || services == null || bundle.equals(context.getBundle())) {
        continue;
      }
      for (ServiceReference<?> service : services) {
        Object scope = service.getProperty(CommandProcessor.COMMAND_SCOPE);
        Object names = service.getProperty(CommandProcessor.COMMAND_FUNCTION);
        String about = Objects.toString(service.getProperty(Constants.SERVICE_DESCRIPTION), "");
        if (scope != null && names != null) {
          for (Object name : names instanceof Object[] many ? many : new Object[] {names}) {
            found.put((scope + ":" + name).toLowerCase(Locale.ROOT), about);
          }
        }
      }
    }
    return found;
  }

  @Deactivate
  synchronized void close() {
    context.removeBundleListener(bundles);
    closed = true;
    register();
  }

  private ServiceRegistration<Function> register(String name, Function function) {
    // An alias is ranked lower, so that a plugin's Gogo command in e2d's scope takes precedence.
    int ranking = source.catalog().aliases().containsKey(name) ? -1 : 0;
    Dictionary<String, Object> properties =
        FrameworkUtil.asDictionary(
            Map.of(
                CommandProcessor.COMMAND_SCOPE,
                SCOPE,
                CommandProcessor.COMMAND_FUNCTION,
                name,
                Constants.SERVICE_RANKING,
                ranking));
    return context.registerService(Function.class, function, properties);
  }
}
