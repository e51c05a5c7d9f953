package sh.crit.e2d.shell.internal.terminal;

import static sh.crit.e2d.commands.AuditRules.HIDDEN;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.felix.gogo.runtime.CommandProxy;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import sh.crit.e2d.shell.internal.command.ClientAudit;
import sh.crit.e2d.shell.internal.command.CommandSource;
import sh.crit.e2d.shell.internal.gogo.Destination;
import sh.crit.e2d.shell.internal.gogo.GogoCommands;

/**
 * Audits what a shell runs besides e2d's commands: the commands that Gogo, Felix and plugins
 * register with Gogo, and calls of Java methods. All are recorded unless they are known to only
 * read.
 */
record GogoAudit(CommandSource commands, ClientAudit audit) {
  private static final String ANY_SCOPE = "*";
  private static final String READING =
      "gogo:(format|getopt|set|type|jobs|fg|bg|setopt|unsetopt|complete|history|each|if|not|throw"
          + "|try|until|while|break|continue|echo|sleep|cd|pwd|ls|clear|date|help)"
          + "|felix:(lb|headers|help|inspect|which|log)|scr:(list|info|config)|e2db:tables";

  /** The commands that read a pipe. They are recorded if they get a file, which may hold values. */
  private static final String FILTERS = "gogo:(cat|grep|sort|less|head|tail|wc|tac)";

  /** The types that a script can call without changing the node. */
  private static final Set<Class<?>> VALUES =
      Set.of(
          Record.class,
          CharSequence.class,
          Number.class,
          Boolean.class,
          Enum.class,
          Collection.class,
          Map.class,
          Map.Entry.class,
          Optional.class,
          TemporalAccessor.class,
          Throwable.class);

  /** Returns a command that records its calls. The name is {@code SCOPE:NAME} or {@code *:NAME}. */
  Function command(CommandSession session, String typed, Function command) {
    String name = resolve(session, typed.toLowerCase(Locale.ROOT));
    if (GogoCommands.isOwn(commands, name)) {
      return command;
    }
    Function audited = (s, arguments) -> execute(s, name, command, arguments);
    return command instanceof CommandProxy proxy ? new AuditedProxy(proxy, audited) : audited;
  }

  /** Finds the scope of a command in the same way as Gogo, which does not reveal it. */
  private static String resolve(CommandSession session, String name) {
    if (!name.startsWith(ANY_SCOPE + ":")) {
      return name;
    }
    String function = name.substring(ANY_SCOPE.length());
    Collection<?> known = (Collection<?>) session.get(".commands");
    return Stream.of(String.valueOf(session.get("SCOPE")).split(":", -1))
        .flatMap(scope ->
            known.stream()
                .map(String::valueOf)
                .filter(each ->
                    scope.equals(ANY_SCOPE)
                        ? each.endsWith(function)
                        : each.equals(scope + function)))
        .findFirst()
        .orElse(name);
  }

  private Object execute(
      CommandSession session, String name, Function command, List<Object> arguments)
      throws Exception {
    boolean reads =
        name.matches(READING)
            || (name.matches(FILTERS) && arguments.stream().noneMatch(a -> isFile(session, a)));
    boolean redirected = Destination.current() == Destination.FILE;
    if (reads && !redirected) {
      return command.execute(session, arguments);
    }
    List<String> words = new ArrayList<>();
    for (Object argument : arguments) {
      boolean open =
          name.matches("(felix|scr):.*")
              || (name.startsWith("e2db:") && words.isEmpty())
              || isFile(session, argument);
      words.add(open ? String.valueOf(argument) : HIDDEN);
    }
    if (redirected) {
      words.add(">");
    }
    return audit.run(name, words, "", () -> command.execute(session, arguments));
  }

  private static boolean isFile(CommandSession session, Object argument) {
    try {
      return Files.isRegularFile(session.currentDir().resolve(String.valueOf(argument)));
    } catch (InvalidPathException e) {
      return false;
    }
  }

  /** Calls a method. It is recorded, without its arguments, unless its target is a plain value. */
  Object method(Object target, String name, ClientAudit.Execution<Object, Exception> call)
      throws Exception {
    if (VALUES.stream().anyMatch(type -> type.isInstance(target))) {
      return call.run();
    }
    Class<?> type = target instanceof Class<?> itself ? itself : target.getClass();
    return audit.run(type.getName() + "." + name, List.of(), "", call);
  }

  /** Keeps a command's target visible, because Gogo's help describes the methods of that object. */
  public static final class AuditedProxy extends CommandProxy {
    private final CommandProxy original;
    private final Function audited;

    AuditedProxy(CommandProxy original, Function audited) {
      super(original, "");
      this.original = original;
      this.audited = audited;
    }

    @Override
    public Object getTarget() {
      return original.getTarget();
    }

    @Override
    public void ungetTarget() {
      original.ungetTarget();
    }

    @Override
    public Object execute(CommandSession session, List<Object> arguments) throws Exception {
      return audited.execute(session, arguments);
    }
  }
}
