package sh.crit.e2d.shell.internal.terminal;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.shell.internal.command.CommandRunner;
import sh.crit.e2d.shell.internal.command.CommandSource;
import sh.crit.e2d.spi.command.Call;

/**
 * The history of typed lines. A line that may set a value is kept only if that value is known not
 * to be a secret.
 */
final class ShellHistory extends DefaultHistory {
  /** Also matches if one of the two words of {@code config set} is misspelt. */
  private static final Pattern MAY_SET =
      Pattern.compile(
          "(?i)(?<![\\w./-])((?<!log )set|put|config\\s+(?!get\\s|unset\\s)\\S+\\s+[^\\s|>-]\\S*)\\s");

  /**
   * With these characters, Gogo may run other words than those that were typed, or further
   * commands.
   */
  private static final Pattern SYNTAX = Pattern.compile("[;|&(){}\\[\\]$<>#\\\\\\n]");

  /**
   * Names within {@code etcd.flags} and {@code discovery.matches} are arbitrary, so secrets are
   * also detected by name.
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
      boolean open = call.name().equals("config set") && pairs.size() % 2 == 0;
      for (int i = 0; open && i < pairs.size(); i += 2) {
        open = isOpen(pairs.get(i));
      }
      return open;
    } catch (E2dException e) {
      return false;
    }
  }

  /**
   * Whether a key is not secret. Asks the configuration bundle, which alone knows the keys and
   * refuses unknown ones.
   */
  private boolean isOpen(String key) throws E2dException {
    Call get = new Call("config get", List.of(key), Map.of());
    return new CommandRunner(commands).run(get, any -> {}, Optional.empty()).value()
            instanceof Record row
        && Boolean.FALSE.equals(ViewJson.fields(row).get("secret"));
  }
}
