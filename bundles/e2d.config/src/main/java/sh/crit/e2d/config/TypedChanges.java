package sh.crit.e2d.config;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.model.TypedText;

/**
 * The {@code config set} and {@code config unset} commands that a user has typed into a node's
 * shell. The shell client parses them itself, because it must not trust the node to say which
 * changes the user asked for. Thread-safe.
 */
public final class TypedChanges {
  /** Matches a comment, a word (which may contain quotes and lists), or a command separator. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?:#|//)[^\\n]*|((?:'[^']*'|\"(?:\\\\.|[^\"\\\\])*+\"|\\[[^]\\n]*]|\\\\.|[^\\s;|&(){}>])++)|[\\n;|&(){}>]");

  private static final Pattern QUOTED =
      Pattern.compile("'([^']*)'|\"((?:\\\\.|[^\"\\\\])*+)\"|\\\\(.)");

  private final List<List<SettingChange>> commands = new ArrayList<>();

  /** Records the commands in the given lines of shell input. Variables are not expanded. */
  public synchronized void add(String lines) {
    List<String> words = new ArrayList<>();
    Matcher token = TOKEN.matcher(lines.replace("\\\n", "") + "\n");
    while (token.find()) {
      if (token.group(1) != null) {
        words.add(
            QUOTED
                .matcher(token.group(1))
                .replaceAll(part -> Matcher.quoteReplacement(unquoted(part))));
      } else {
        changes(words).ifPresent(commands::add);
        words.clear();
      }
    }
  }

  /** Removes one recorded command with exactly these changes, and returns whether there was one. */
  synchronized boolean take(List<SettingChange> changes) {
    return commands.remove(changes);
  }

  private static String unquoted(MatchResult part) {
    if (part.group(2) != null) {
      return part.group(2).replaceAll("\\\\([\"\\\\$])", "$1");
    }
    return part.group(1) != null ? part.group(1) : part.group(3);
  }

  private static Optional<List<SettingChange>> changes(List<String> words) {
    List<String> plain = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
      String word = rest.next();
      if (word.equals("--")) {
        rest.forEachRemaining(plain::add);
      } else if (word.matches("(-[otc]|--(output|timeout|config|unset))(=.*)?")) {
        String value =
            word.contains("=") || !rest.hasNext()
                ? word.substring(word.indexOf('=') + 1)
                : rest.next();
        if (word.startsWith("--unset")) {
          removed.addAll(TypedText.values(value));
        }
      } else if (!plain.isEmpty() || !word.equals("e2d")) {
        plain.add(word);
      }
    }
    if (plain.size() < 2 || !plain.get(0).matches("(e2d:)?config")) {
      return Optional.empty();
    }
    List<String> arguments = plain.subList(2, plain.size());
    try {
      return switch (plain.get(1)) {
        case "set" -> Optional.of(SettingChange.parse(arguments, removed));
        case "unset" -> Optional.of(SettingChange.parse(List.of(), arguments));
        default -> Optional.empty();
      };
    } catch (E2dException e) {
      // Ignore an invalid command, because the node reports the mistake.
      return Optional.empty();
    }
  }
}
