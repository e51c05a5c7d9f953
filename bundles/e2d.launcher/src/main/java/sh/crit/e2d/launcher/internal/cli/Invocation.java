package sh.crit.e2d.launcher.internal.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import sh.crit.e2d.api.service.Order;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;

/**
 * A parsed command line.
 *
 * @param command the command
 * @param flags the given flags with their values; "" for a flag without a value
 * @param arguments the words after the flags
 */
public record Invocation(Command command, Map<Flag, String> flags, List<String> arguments) {
  /** The value of {@link Flag#CONFIG} for standard input. */
  public static final String STANDARD_INPUT = "-";

  public Invocation {
    flags = Map.copyOf(flags);
    arguments = List.copyOf(arguments);
  }

  public boolean has(Flag flag) {
    return flags.containsKey(flag);
  }

  /** The value of a flag that was given. */
  public Optional<String> value(Flag flag) {
    return Optional.ofNullable(flags.get(flag));
  }

  /** Whether a backup may be made before the order, which may take long. */
  public boolean mayBackUp() {
    boolean carriedOut = has(Flag.CONFIRM) || !command.flags().contains(Flag.CONFIRM);
    return command.flags().contains(Flag.WITHOUT_BACKUP) && carriedOut && !has(Flag.WITHOUT_BACKUP);
  }

  /**
   * The command and its arguments in the form for the running node.
   *
   * @param place resolves a path relative to the user's directory, because the node runs in another
   *     one
   */
  public List<String> words(Function<String, Path> place) {
    List<String> words = new ArrayList<>(List.of(command.fullName().split(" ", -1)));
    arguments.forEach(word -> words.add(isPath(word) ? place.apply(word).toString() : word));
    List<Flag> known = command.nodeFlags();
    for (Flag flag : Flag.values()) {
      if (has(flag) && known.contains(flag) && isPassedOn(flag)) {
        words.add(flag.longName());
        if (!flag.value().isEmpty()) {
          String value = flags.get(flag);
          words.add(flag.isPath() ? place.apply(value).toString() : value);
        }
      }
    }
    return words;
  }

  private boolean isPath(String argument) {
    return command == Command.BUNDLE
        || (command == Command.UPGRADE && !Order.Upgrade.isVersion(argument));
  }

  /**
   * The output format is a separate part of the request. Unpacking a backup needs no confirmation.
   */
  private boolean isPassedOn(Flag flag) {
    return switch (flag) {
      case OUTPUT, HELP -> false;
      case CONFIG -> !flags.get(flag).equals(STANDARD_INPUT) && !has(Flag.TO);
      default -> true;
    };
  }

  /** Whether the command only reads a file or a store, and so is carried out without a node. */
  public boolean needsNoNode() {
    return command == Command.SNAPSHOT_EXPORT
        || (command != Command.UNDELETE && (has(Flag.FILE) || has(Flag.TO_FILE)));
  }

  /** Whether the output is for machines. */
  public boolean json() {
    return "json".equals(flags.get(Flag.OUTPUT));
  }
}
