package sh.crit.e2d.common.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses variables as systemd's {@code EnvironmentFile=} does. */
public final class EnvironmentFile {
  private static final String QUOTED = "'([^']*)'|\"((?:\\\\.|[^\"\\\\])*+)\"";
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(?ms)^[ \\t]*(\\w+)[ \\t]*=[ \\t]*(?:" + QUOTED + ")?((?:\\\\.|[^\\\\\\r\\n])*+)");

  private EnvironmentFile() {}

  public static Map<String, String> parse(String text) {
    Map<String, String> variables = new HashMap<>();
    Matcher line = ASSIGNMENT.matcher(text);
    while (line.find()) {
      String single = Objects.toString(line.group(2), "");
      String doubled =
          Objects.toString(line.group(3), "").replaceAll("\\\\(?:\\n|([\"\\\\`$]))", "$1");
      String bare = line.group(4).strip().replaceAll("\\\\(?:\\n|(.))", "$1");
      variables.put(line.group(1), single + doubled + bare);
    }
    return variables;
  }

  /** Reads the variables of a file; none if it is missing, or if this user cannot read it. */
  public static Map<String, String> read(Path file) {
    try {
      return parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
    } catch (IOException e) {
      return Map.of();
    }
  }
}
