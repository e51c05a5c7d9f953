package sh.crit.e2d.db.service.internal.gogo;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The arguments of a command.
 *
 * @param words the positional arguments
 * @param json whether to print JSON
 * @param limit maximum number of rows
 * @param namespace empty to use the namespace of e2d's database service
 */
record CommandArguments(List<String> words, boolean json, int limit, Optional<String> namespace) {
  private static final int LIMIT = 20;
  private static final String OPTIONS = "[-o text|json] [--namespace NAME]";

  /**
   * Parses the arguments.
   *
   * @param usage the command's synopsis, for the error message
   * @param least minimum number of positional arguments
   */
  static CommandArguments of(String usage, int least, List<?> given) {
    Deque<String> rest = new ArrayDeque<>(given.stream().map(String::valueOf).toList());
    List<String> words = new ArrayList<>();
    boolean json = false;
    int limit = LIMIT;
    Optional<String> namespace = Optional.empty();
    while (!rest.isEmpty()) {
      String word = rest.pop();
      switch (word) {
        case "-o", "--output" -> json = json(usage, rest.poll());
        case "-n", "--limit" -> limit = number(usage, rest.poll());
        case "--namespace" ->
            namespace = Optional.of(some(usage, rest.poll(), "--namespace needs a name"));
        case "-h", "--help" -> throw wrong(usage, "");
        default -> words.add(word);
      }
    }
    if (words.size() < least) {
      throw wrong(
          usage,
          words.isEmpty() ? "a table is required" : "an argument is required after the table");
    }
    return new CommandArguments(List.copyOf(words), json, limit, namespace);
  }

  private static boolean json(String usage, String form) {
    if (!"json".equals(form) && !"text".equals(form)) {
      throw wrong(usage, "--output is text or json");
    }
    return form.equals("json");
  }

  private static int number(String usage, String text) {
    if (text == null || !text.matches("[0-9]{1,6}") || Integer.parseInt(text) == 0) {
      throw wrong(usage, "--limit takes a number from 1 to 999999");
    }
    return Integer.parseInt(text);
  }

  private static String some(String usage, String text, String message) {
    if (text == null) {
      throw wrong(usage, message);
    }
    return text;
  }

  static DbCommand.BadUsage wrong(String usage, String what) {
    return new DbCommand.BadUsage(
        (what.isEmpty() ? "" : what + "; ") + "usage: " + usage + " " + OPTIONS);
  }
}
