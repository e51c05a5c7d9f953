package sh.crit.e2d.commands;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.command.Call;

/**
 * Parses a command for the command line and for the shell. Flags may appear anywhere, and {@code
 * --} ends them. Error messages suggest the probable correction.
 */
public final class CommandParser {
  private final CommandCatalog catalog;
  private final Deque<String> rest;
  private final Map<String, String> given = new HashMap<>();
  private final List<String> arguments = new ArrayList<>();
  private Declaration command;

  private CommandParser(CommandCatalog catalog, List<String> words) {
    this.catalog = catalog;
    this.rest = new ArrayDeque<>(words);
  }

  /**
   * Parses a complete command. With {@code --help}, required arguments may be missing. If the words
   * contain no command, the returned call has an empty name.
   *
   * @throws E2dException BAD_USAGE if the words are invalid
   */
  public static Call parse(CommandCatalog catalog, List<String> words) throws E2dException {
    CommandParser parser = new CommandParser(catalog, words);
    Call call = parser.read();
    if (parser.command != null && !call.has(Flag.HELP.longName())) {
      parser.requireComplete(call);
    }
    return call;
  }

  /** Whether the words ask for JSON, even if they are not a valid command. */
  public static boolean asksForJson(List<String> words) {
    List<String> flags = words.stream().takeWhile(word -> !word.equals("--")).toList();
    return flags.contains("--output=json")
        || Collections.indexOfSubList(flags, List.of("--output", "json")) >= 0
        || Collections.indexOfSubList(flags, List.of("-o", "json")) >= 0;
  }

  /** Parses a command that may be incomplete. */
  static Call partial(CommandCatalog catalog, List<String> words) throws E2dException {
    return new CommandParser(catalog, words).read();
  }

  private Call read() throws E2dException {
    String name = takeName();
    if (name.isEmpty()) {
      boolean help = rest.stream().anyMatch(Flag.HELP::isNamed);
      return new Call("", List.of(), help ? Map.of(Flag.HELP.longName(), "") : Map.of());
    }
    command = catalog.find(name).orElseThrow();
    List<Flag> known = catalog.flags(command);
    boolean ended = false;
    while (!rest.isEmpty()) {
      String word = rest.pop();
      if (!ended && word.equals("--")) {
        ended = true;
      } else if (!ended && isFlag(word)) {
        readFlag(word, known);
      } else {
        arguments.add(word);
        // A LINE argument is a command line for another shell, so parse no further flags.
        ended |= command.argument(0).equals("LINE");
      }
    }
    Map<String, String> ordered = new LinkedHashMap<>();
    for (Flag flag : known) {
      if (given.containsKey(flag.longName())) {
        ordered.put(flag.longName(), given.get(flag.longName()));
      }
    }
    return new Call(name, arguments, ordered);
  }

  /**
   * Consumes and returns the command's name: the first one or two words that are neither flags nor
   * flag values.
   */
  private String takeName() throws E2dException {
    List<String> skipped = new ArrayList<>();
    String name = "";
    while (!rest.isEmpty() && !name.contains(" ")) {
      String word = name.isEmpty() && rest.peek().equals("--version") ? "version" : rest.peek();
      String longer = name.isEmpty() ? word : name + " " + word;
      if (isFlag(word)) {
        Optional<Flag> flag = catalog.anyFlag(word.split("=", 2)[0], name);
        if (flag.isEmpty() && name.isEmpty()) {
          throw usage("unknown flag " + word + EtcdctlHints.orNearest(word, List.of()));
        }
        skipped.add(rest.pop());
        boolean valued = flag.isPresent() && !flag.get().value().isEmpty() && !word.contains("=");
        if (flag.isEmpty() || (valued && rest.isEmpty())) {
          break;
        } else if (valued) {
          skipped.add(rest.pop());
        }
      } else if (!word.contains(" ") && catalog.find(longer).isPresent()) {
        name = catalog.find(longer).orElseThrow().name();
        rest.pop();
      } else if (name.isEmpty()) {
        throw usage(
            "unknown command '" + word + "'" + EtcdctlHints.orNearest(word, catalog.firstWords()));
      } else if (EtcdctlHints.of(longer).isPresent()) {
        throw usage("unknown command '" + longer + "'" + EtcdctlHints.of(longer).orElseThrow());
      } else {
        break;
      }
    }
    for (int i = skipped.size() - 1; i >= 0; i--) {
      rest.push(skipped.get(i));
    }
    return name;
  }

  private static boolean isFlag(String word) {
    return word.length() > 1 && word.startsWith("-");
  }

  private void readFlag(String word, List<Flag> known) throws E2dException {
    String[] halves = word.startsWith("--") ? word.split("=", 2) : new String[] {word};
    String name = halves[0];
    Flag flag = known.stream().filter(each -> each.isNamed(name)).findFirst().orElse(null);
    if (flag == null) {
      List<String> names =
          known.stream().filter(each -> !each.help().isEmpty()).map(Flag::longName).toList();
      throw usage("unknown flag " + name + " of " + called() + EtcdctlHints.orNearest(name, names));
    } else if (flag.value().isEmpty() && halves.length > 1) {
      throw usage(name + " takes no value");
    } else if (flag.value().isEmpty()) {
      given.put(flag.longName(), "");
      return;
    }
    String value = halves.length > 1 ? halves[1] : rest.poll();
    if (value == null) {
      throw usage(name + " needs a value: " + name + " " + flag.value());
    } else if (!flag.accepts(value)) {
      throw usage(flag.longName() + " must be " + flag.wanted() + ", not '" + value + "'");
    }
    given.put(flag.longName(), value);
  }

  private void requireComplete(Call call) throws E2dException {
    if (!arguments.isEmpty() && command.arguments().isEmpty()) {
      throw usage(called() + unwanted(call.argument()));
    } else if (command.className().isEmpty()) {
      throw usage(called() + " needs a subcommand; see e2d help " + command.name());
    }
    for (String flag : command.required()) {
      if (!call.has(flag)) {
        throw withUsage(" needs " + flag);
      }
    }
    List<String> wanted = command.arguments();
    if (arguments.size() < wanted.size() && !wanted.get(arguments.size()).startsWith("[")) {
      throw withUsage(" needs " + wanted.get(arguments.size()));
    } else if (arguments.isEmpty()) {
      return;
    }
    String first = command.argument(0);
    if (arguments.size() > wanted.size() && command.argument(wanted.size()).isEmpty()) {
      String taken = wanted.size() == 1 ? "one " + first : String.join(" ", wanted);
      throw usage(
          called() + " takes " + taken + ", but got " + arguments.get(wanted.size()) + " as well");
    } else if (call.argument().isBlank() && !first.equals("LINE")) {
      // Reject an empty argument instead of treating it as omitted, because it probably comes from
      // an unset variable in a script.
      throw withUsage(": " + first + " is empty");
    } else if (call.has("--all")) {
      throw usage(called() + " takes " + first + " or --all, not both");
    }
    requireChoices();
  }

  private void requireChoices() throws E2dException {
    for (int i = 0; i < arguments.size(); i++) {
      List<String> choices = Flag.choices(command.argument(i));
      if (!choices.isEmpty() && !choices.contains(arguments.get(i))) {
        String hint = NearMatch.hint(arguments.get(i), choices);
        throw usage(called() + " needs one of " + String.join(", ", choices) + hint);
      }
    }
  }

  private String unwanted(String word) {
    List<String> parts = catalog.parts(command).stream().map(Declaration::lastWord).toList();
    return parts.isEmpty()
        ? " takes no argument, but got " + word
        : " has no subcommand '" + word + "'; the subcommands are " + String.join(", ", parts);
  }

  private String called() {
    return catalog.caller() + command.name();
  }

  private E2dException withUsage(String what) {
    return usage(called() + what + "; " + Help.usage(catalog, command));
  }

  /** Returns the error for an invalid call. */
  public static E2dException usage(String message) {
    return new E2dException(ErrorCode.BAD_USAGE, "cli.parse", "arguments", message);
  }
}
