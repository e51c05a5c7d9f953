package sh.crit.e2d.launcher.internal.cli;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;

/** Parses a command line. Its errors suggest the probable correction. */
public final class CommandLine {
  private final List<String> words;
  private final Map<Flag, String> flags = new EnumMap<>(Flag.class);
  private final List<String> arguments = new ArrayList<>();
  private Command command;

  private CommandLine(List<String> words) {
    this.words = words;
  }

  /**
   * Parses the words after the program's name.
   *
   * @throws E2dException BAD_USAGE if they are invalid
   */
  public static Invocation parse(List<String> words) throws E2dException {
    return new CommandLine(words).parse();
  }

  private Invocation parse() throws E2dException {
    int at = 0;
    while (at < words.size()) {
      String word = words.get(at);
      if (word.startsWith("-") && word.length() > 1) {
        at = flag(at);
      } else if (command == null) {
        command = command(word);
        at++;
      } else if (arguments.isEmpty() && part(word).isPresent()) {
        command = part(word).get();
        at++;
      } else if (command == Command.SHELL) {
        // The following words are in the language of that shell.
        arguments.addAll(words.subList(at, words.size()));
        break;
      } else {
        arguments.add(word);
        at++;
      }
    }
    return checked();
  }

  private Invocation checked() throws E2dException {
    if (command == null) {
      command = flags.containsKey(Flag.HELP) ? Command.HELP : Command.NONE;
    } else if (flags.containsKey(Flag.HELP)) {
      arguments.clear();
      arguments.add(command.fullName());
      command = Command.HELP;
    }
    for (Flag flag : flags.keySet()) {
      if (!command.flags().contains(flag)) {
        throw usage(
            "e2d " + command.fullName() + " has no flag " + flag.longName() + "; see e2d help");
      }
    }
    if (!arguments.isEmpty() && !command.parts().isEmpty()) {
      throw unknownPart(arguments.get(0));
    }
    if (command.partsOnly()) {
      throw usage(
          "e2d " + command.fullName() + " needs a subcommand; see e2d help " + command.fullName());
    }
    if (!arguments.isEmpty() && command.argument().isEmpty()) {
      throw usage("e2d " + command.fullName() + " takes no argument, but got " + arguments.get(0));
    }
    if (command.group() != Command.Group.PROGRAM || Command.CERTS.parts().contains(command)) {
      requireComplete();
    }
    return new Invocation(command, flags, arguments);
  }

  /** Rejects missing and repeated parts of a command for the node, which are probably mistakes. */
  private void requireComplete() throws E2dException {
    String name = "e2d " + command.fullName();
    for (Flag flag : command.requiredFlags()) {
      if (!flags.containsKey(flag)) {
        throw usage(name + " needs " + flag.longName() + "; " + Help.usage(command));
      }
    }
    if (arguments.isEmpty() && command.requiresArgument()) {
      throw usage(name + " needs " + command.argument() + "; " + Help.usage(command));
    }
    requireBackup();
    String argument = command.argumentName();
    if (arguments.size() > 1 && !argument.endsWith("...")) {
      throw usage(name + " takes one " + argument + ", but got " + arguments.get(1) + " as well");
    }
    if (!arguments.isEmpty() && arguments.get(0).isBlank()) {
      throw usage(name + ": " + argument + " is empty; " + Help.usage(command));
    }
  }

  /**
   * Restoring the whole cluster has no default, because the newest backup may not be the right one.
   */
  private void requireBackup() throws E2dException {
    if (command == Command.RESTORE && flags.keySet().stream().anyMatch(Flag::ofBundleRestore)) {
      requireBundle();
      return;
    }
    boolean named = !arguments.isEmpty() || flags.containsKey(Flag.AT);
    if (command == Command.RESTORE && !named && !flags.containsKey(Flag.TO)) {
      throw usage(
          "e2d restore needs the ID of a backup (see e2d snapshot list) or --at TIME to restore"
              + " the running cluster; with --to DIR it unpacks one into a new data directory; "
              + Help.usage(command));
    }
  }

  /** The flags for a recovery bundle and those for a running node exclude each other. */
  private void requireBundle() throws E2dException {
    boolean bundle = flags.containsKey(Flag.BUNDLE);
    for (Flag flag : flags.keySet()) {
      if (!bundle && flag.ofBundleRestore()) {
        throw usage("e2d restore takes " + flag.longName() + " only with --bundle FILE");
      }
      if (bundle && !flag.ofBundleRestore() && flag != Flag.CONFIG && flag != Flag.OUTPUT) {
        throw usage("e2d restore --bundle does not take " + flag.longName());
      }
    }
    if (!arguments.isEmpty()) {
      throw usage("e2d restore --bundle takes no ID, but got " + arguments.get(0));
    }
  }

  /** Reads the flag at an index and its value. Returns the index after them. */
  private int flag(int at) throws E2dException {
    String word = words.get(at);
    int equals = word.startsWith("--") ? word.indexOf('=') : -1;
    String name = equals < 0 ? word : word.substring(0, equals);
    Flag flag = Flag.of(name, allowedFlags()).orElseThrow(() -> unknownFlag(name));
    if (flag.value().isEmpty()) {
      if (equals >= 0) {
        throw usage(name + " takes no value");
      }
      flags.put(flag, "");
      return at + 1;
    }
    if (equals < 0 && at + 1 == words.size()) {
      throw usage(name + " needs a value: " + name + " " + flag.value());
    }
    String value = equals < 0 ? words.get(at + 1) : word.substring(equals + 1);
    if (!flag.accepts(value)) {
      throw usage(flag.longName() + " must be " + flag.value() + ", not '" + value + "'");
    }
    flags.put(flag, value);
    return equals < 0 ? at + 2 : at + 1;
  }

  /**
   * The allowed flags. Before the command is known, these are the flags of all commands except
   * {@link Command#SHUTDOWN}.
   */
  private List<Flag> allowedFlags() {
    return command == null
        ? Stream.of(Flag.values()).filter(flag -> flag != Flag.YES).toList()
        : command.flags();
  }

  private static Command command(String word) throws E2dException {
    for (Command command : Command.values()) {
      if (command.fullName().equals(word)
          && command.group() != Command.Group.SHELL
          && !word.contains(" ")) {
        return command;
      }
    }
    List<String> names = whole().stream().map(Command::fullName).toList();
    throw usage("unknown command '" + word + "'" + NearMatch.hint(word, names));
  }

  /** Replaces the command by its subcommand, if a second word names one. */
  private Optional<Command> part(String word) {
    return command.parts().stream().filter(part -> part.lastWord().equals(word)).findFirst();
  }

  private E2dException unknownPart(String word) {
    List<String> names = command.parts().stream().map(Command::lastWord).toList();
    return usage(
        "e2d "
            + command.fullName()
            + " has no subcommand '"
            + word
            + "'; the subcommands are "
            + String.join(", ", names));
  }

  private E2dException unknownFlag(String name) {
    List<String> names =
        allowedFlags().stream().filter(f -> !f.help().isEmpty()).map(Flag::longName).toList();
    String where = command == null ? "" : " of e2d " + command.fullName();
    return usage("unknown flag " + name + where + NearMatch.hint(name, names));
  }

  /** The commands that the help lists, without subcommands. */
  static List<Command> whole() {
    return Command.whole(Command.ofProgram());
  }

  private static E2dException usage(String message) {
    return new E2dException(ErrorCode.BAD_USAGE, "cli.parse", "arguments", message);
  }
}
