package sh.crit.e2d.shell.internal.command;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.shell.internal.format.TextLayout;

/**
 * One call of a command, with its arguments as typed.
 *
 * @param flags the given flags with their values; "" for a flag without one
 * @param name the subject of the command; empty if it was omitted
 */
public record Call(Command command, Map<Flag, String> flags, String name) {
  private static final int DEFAULT_LIMIT = 10;

  public Call {
    flags = Map.copyOf(flags);
  }

  /**
   * Parses a call.
   *
   * @param words the command's name, which may be two words, and its arguments
   * @throws CommandFailure if there is no such command, or its arguments are invalid
   */
  public static Call of(List<String> words) throws CommandFailure {
    Command command = command(words);
    int length = command.fullName().split(" ", -1).length;
    return parse(command, words.subList(length, words.size()));
  }

  /** Finds the command at the start of the words. */
  static Command command(List<String> words) throws CommandFailure {
    String first = words.isEmpty() ? "" : words.get(0);
    Command command = find(first, "", Command.whole(Command.ofNode()));
    boolean part = words.size() > 1 && !words.get(1).startsWith("-") && !command.parts().isEmpty();
    Command found = part ? find(words.get(1), command.fullName() + " ", command.parts()) : command;
    if (found.group() == Command.Group.PROGRAM) {
      throw CommandFailure.usage(
          "run e2d "
              + found.fullName()
              + " outside of this shell, because it writes files as your user");
    }
    return found;
  }

  private static Command find(String word, String before, List<Command> known)
      throws CommandFailure {
    return Command.of(before + word, known)
        .orElseThrow(
            () ->
                CommandFailure.usage(
                    "no command \""
                        + TextLayout.clean(before + word)
                        + "\"; the commands are "
                        + known.stream().map(Command::fullName).collect(Collectors.joining(", "))));
  }

  /**
   * Parses a command's arguments.
   *
   * @throws CommandFailure naming the invalid or missing argument
   */
  static Call parse(Command command, List<String> arguments) throws CommandFailure {
    Map<Flag, String> flags = new EnumMap<>(Flag.class);
    String name = null;
    Deque<String> rest = new ArrayDeque<>(arguments);
    while (!rest.isEmpty()) {
      String argument = rest.pop();
      if (!argument.startsWith("-") && name == null && !command.argument().isEmpty()) {
        if (argument.isBlank()) {
          // An empty word comes from a variable that a script forgot to set. It is not a missing
          // argument.
          throw wrong(command, command.argumentName() + " is empty");
        }
        name = argument;
        continue;
      }
      int equals = argument.startsWith("--") ? argument.indexOf('=') : -1;
      if (equals > 0) {
        rest.push(argument.substring(equals + 1));
        argument = argument.substring(0, equals);
      }
      Flag flag = flag(command, argument, equals > 0);
      flags.put(flag, flag.value().isEmpty() ? "" : value(command, flag, argument, rest));
    }
    Call call = new Call(command, flags, name == null ? "" : name);
    if (!call.help()) {
      call.requireComplete();
    }
    return call;
  }

  /** Whether the answer should be JSON. */
  public boolean json() {
    return "json".equals(flags.get(Flag.OUTPUT));
  }

  /** Whether only the usage is wanted. */
  public boolean help() {
    return has(Flag.HELP);
  }

  /** The maximum number of items, at least 1. */
  int limit() {
    return has(Flag.LIMIT) ? Integer.parseInt(value(Flag.LIMIT)) : DEFAULT_LIMIT;
  }

  public boolean has(Flag flag) {
    return flags.containsKey(flag);
  }

  /** The value of a flag; empty without one. */
  public String value(Flag flag) {
    return flags.getOrDefault(flag, "");
  }

  /** The value of a flag that is a path. It must be absolute, because the node runs elsewhere. */
  Path path(Flag flag) throws CommandFailure {
    try {
      Path path = Path.of(value(flag));
      if (path.isAbsolute()) {
        return path.normalize();
      }
    } catch (InvalidPathException e) {
      throw wrong(flag.longName() + " is not a valid path: " + e.getMessage());
    }
    throw wrong(flag.longName() + " must be an absolute path, not \"" + value(flag) + "\"");
  }

  /** The same call with a JSON answer. */
  public Call withJson() {
    Map<Flag, String> all = new EnumMap<>(Flag.class);
    all.putAll(flags);
    all.put(Flag.OUTPUT, "json");
    return new Call(command, all, name);
  }

  private void requireComplete() throws CommandFailure {
    if (name.isEmpty() && command.requiresArgument()) {
      throw wrong("needs " + command.argument());
    }
    for (Flag flag : command.requiredFlags()) {
      if (!has(flag)) {
        throw wrong("needs " + written(flag));
      }
    }
    if (has(Flag.ALL) && !name.isEmpty()) {
      throw wrong("takes " + command.argumentName() + " or --all, not both");
    }
  }

  private static Flag flag(Command command, String argument, boolean valueGiven)
      throws CommandFailure {
    Flag flag =
        Flag.of(argument, command.nodeFlags())
            // Only the program on the command line sends this flag, and it uses the long form.
            .filter(found -> found != Flag.CONFIG || argument.equals(found.longName()))
            .orElseThrow(() -> wrong(command, "does not accept \"" + argument + "\""));
    if (valueGiven && flag.value().isEmpty()) {
      throw wrong(command, argument + " takes no value");
    }
    return flag;
  }

  private static String value(Command command, Flag flag, String argument, Deque<String> rest)
      throws CommandFailure {
    if (rest.isEmpty()) {
      throw wrong(command, argument + " needs a value");
    }
    String value = rest.pop();
    if (!flag.accepts(value)) {
      String wanted =
          switch (flag) {
            case OUTPUT -> "--output must be text or json";
            case LIMIT -> argument + " must be a number from 1 to 999999";
            default -> argument + " needs a value";
          };
      throw wrong(command, wanted + ", not \"" + value + "\"");
    }
    return value;
  }

  /** A failure with the problem of these arguments and the correct usage. */
  CommandFailure wrong(String what) {
    return wrong(command, what);
  }

  private static CommandFailure wrong(Command command, String what) {
    return CommandFailure.usage(command.fullName() + ": " + what + "; usage: " + usage(command));
  }

  /** For example {@code explain [-o text|json] [-n N]}. */
  static String usage(Command command) {
    String argument = command.argument().isEmpty() ? " " : " " + command.argument() + " ";
    return typedFlags(command).stream()
        .filter(flag -> flag != Flag.HELP)
        .map(flag -> flag.required() ? written(flag) : "[" + written(flag) + "]")
        .collect(Collectors.joining(" ", command.fullName() + argument, ""));
  }

  /** The flags that users type in a shell of the node. */
  public static List<Flag> typedFlags(Command command) {
    return command.nodeFlags().stream().filter(flag -> flag != Flag.CONFIG).toList();
  }

  private static String written(Flag flag) {
    return (flag.names().get(0) + " " + flag.value()).stripTrailing();
  }

  /**
   * The usage of the command and its subcommands, for {@code --help}.
   *
   * @param prefix the text before the name of a command
   */
  public String help(String prefix) {
    return help(prefix, command)
        + command.parts().stream()
            .filter(Command.ofNode()::contains)
            .map(part -> "\n\n" + help(prefix, part))
            .collect(Collectors.joining());
  }

  private static String help(String prefix, Command command) {
    return "usage: " + prefix + usage(command) + "\n" + command.summary();
  }

  /**
   * Runs the command.
   *
   * @param progress receives the progress of long work, one line at a time, on a thread that may
   *     wait for the reader. It receives all lines before this returns, unless this thread is
   *     interrupted
   * @throws CommandFailure if a needed service is missing, or fails
   */
  public CommandResult<?> ask(Services services, Consumer<String> progress) throws CommandFailure {
    if (command.needsOwnCluster()) {
      services.requireOwnCluster(
          command.group() == Command.Group.ORDER
              ? "use the tools of the program that runs it"
              : "so it has no use for " + command.fullName());
    }
    try (ProgressPump pump = new ProgressPump(progress)) {
      return ask(Handlers.of(command), services, pump);
    } catch (E2dException e) {
      throw CommandFailure.of(e);
    }
  }

  private <T> CommandResult<T> ask(Handler<T> handler, Services services, Consumer<String> progress)
      throws E2dException, CommandFailure {
    return new CommandResult<>(handler, handler.work().ask(services, this, progress));
  }
}
