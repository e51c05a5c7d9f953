package sh.crit.e2d.common.json;

import com.google.gson.JsonObject;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the log of an etcd with {@code log-format: console}. */
public final class ConsoleLog {
  /**
   * Matches a log entry. Its tab-separated parts are time, level, an optional logger, caller,
   * message, and optional fields.
   */
  private static final Pattern ENTRY =
      Pattern.compile(
          "(\\d{4}-\\S+)\t([a-z]+)\t(?:(\\S+)\t)??(\\S+:\\d+)\t(.*?)(?:\t\\{(\".*))?",
          Pattern.DOTALL);

  private ConsoleLog() {}

  /** Converts an entry to etcd's default JSON format, and returns any other line unchanged. */
  public static String asJson(String line) {
    Matcher entry = ENTRY.matcher(line);
    if (!entry.matches()) {
      return line;
    }
    JsonObject head = new JsonObject();
    head.addProperty("level", entry.group(2));
    head.addProperty("ts", entry.group(1));
    if (entry.group(3) != null) {
      head.addProperty("logger", entry.group(3));
    }
    head.addProperty("caller", entry.group(4));
    head.addProperty("msg", entry.group(5));
    String text = head.toString();
    return entry.group(6) == null
        ? text
        : text.substring(0, text.length() - 1) + "," + entry.group(6);
  }
}
