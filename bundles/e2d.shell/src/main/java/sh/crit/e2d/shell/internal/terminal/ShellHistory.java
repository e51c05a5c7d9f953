package sh.crit.e2d.shell.internal.terminal;

import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.shell.internal.command.CommandRunner;
import sh.crit.e2d.shell.internal.command.CommandSource;
import sh.crit.e2d.spi.command.Call;

/**
 * The history of typed lines. A line that may set a value is kept only if that value is known not
 * to be a secret.
 */
final class ShellHistory extends DefaultHistory {
  /**
   * Matches {@code set} and {@code put}, except in {@code log set}. To catch typos, it also matches
   * {@code config WORD KEY VALUE} unless WORD is {@code get} or {@code unset}.
   */
  private static final Pattern MAY_SET =
      Pattern.compile(
          "(?i)(?<![\\w./-])((?<!log )set|put|config\\s+(?!get\\s|unset\\s)\\S+\\s+[^\\s|>-]\\S*)\\s");

  /**
   * Matches Gogo's syntax characters. A line that contains one may expand to other words than those
   * typed, or run further commands.
   */
  private static final Pattern SYNTAX = Pattern.compile("[;|&(){}\\[\\]$<>#\\\\\\n]");

  /**
   * A line that sets a value and contains one of these words is treated as secret. The entries of
   * {@code etcd.flags} and {@code discovery.matches} need this check, because they are not declared
   * configuration keys.
   */
  private static final Pattern SECRET_NAME = Pattern.compile("(?i)passw|secret|token");

  private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|[^\\s\"']++)++");

  private final CommandSource commands;

  ShellHistory(CommandSource commands) {
    this.commands = commands;
  }

  @Override
  public void add(Instant time, String line) {
    if (!MAY_SET.matcher(line).find() || setsNoSecret(line)) {
      super.add(time, line);
    }
  }

  private boolean setsNoSecret(String line) {
    if (SYNTAX.matcher(line).find() || SECRET_NAME.matcher(line).find()) {
      return false;
    }
    List<String> words =
        WORD.matcher(line.strip().replaceFirst("^e2d[: ]", ""))
            .results()
            .map(word -> word.group().replaceAll("[\"']", ""))
            .toList();
    try {
      Call call = CommandParser.parse(commands.catalog(), words);
      List<String> pairs = call.arguments();
      boolean noSecret = call.name().equals("config set") && pairs.size() % 2 == 0;
      for (int i = 0; noSecret && i < pairs.size(); i += 2) {
        noSecret = new CommandRunner(commands).isOpenSetting(pairs.get(i));
      }
      return noSecret;
    } catch (E2dException e) {
      return false;
    }
  }
}
