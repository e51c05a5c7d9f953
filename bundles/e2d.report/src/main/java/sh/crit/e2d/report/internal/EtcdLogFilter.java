package sh.crit.e2d.report.internal;

import static sh.crit.e2d.internal.keyspace.KeyNames.HIDDEN;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.common.json.ConsoleLog;

/**
 * Redacts etcd's log and stack dumps, keeping only the parts that are known to be safe to share.
 */
final class EtcdLogFilter {
  /**
   * Matches the names of the log fields whose text is kept. Numbers and booleans are always kept.
   */
  private static final Pattern OPEN_FIELD =
      Pattern.compile(
          "level|ts|logger|caller|msg|error|reason|signal|alarm|status|from|to|remote|remote-addr"
              + "|address|path|git-sha|go-os|go-arch|start time|time spent|initial-cluster(-state)?"
              + "|round-tripper-name|raft-conf-change|auto-compaction-(mode|retention)|rtt|clock-drift"
              + "|(.*-)?(member|peer|cluster|leader|sender)-id|(.*-)?(peer|client)-urls"
              + "|(.*-)?(version|size|size-in-use|took|duration|timeout|interval|dir)"
              + "|(message|stream|stream-reader|stream-writer)-type");

  private static final String STEP =
      "\"trace\\[\\d+\\] '[a-zA-Z' -]+' +\\(duration: [\\d.µnms]+\\)\"";

  /**
   * The fields of slow-request log entries that are kept only if their JSON value matches the
   * pattern.
   */
  private static final Map<String, Pattern> OPEN_FORMS =
      Map.of(
          "prefix", Pattern.compile("\"(read-only range )?\""),
          "response", Pattern.compile("\"(range_response_count:\\d+ )?(size:\\d+)?\""),
          "response type", Pattern.compile("\"/etcdserverpb\\.\\w+/\\w+\""),
          "steps", Pattern.compile("\\[(?:" + STEP + ",?){0,50}\\]"));

  /**
   * Matches the lines of a Go stack dump. The groups capture the parts to keep. They omit call
   * arguments, which are raw memory contents.
   */
  private static final Pattern STACK =
      Pattern.compile(
          "(\t[\\w./@+!-]+\\.(?:go|s):\\d+)(?: .*)?"
              + "|(goroutine \\d+ [\\w= ]*\\[[\\w ,.()]+\\]:|SIG[A-Z]+: [a-z ]+)"
              + "|([\\w./%-]+\\.(?:\\(\\*\\w+\\)\\.)?[\\w.-]+)\\((?:[{0.][\\p{XDigit}x{}, ?._]*)?\\)"
              + "|(created by [\\w./%()*-]+(?: in goroutine \\d+)?)");

  private static final Pattern LAST_WORDS =
      Pattern.compile("panic: |fatal error: |flag provided but not defined: ");

  private EtcdLogFilter() {}

  static Stream<String> filter(Stream<String> lines, Redactor redactor) {
    return lines
        .map(ConsoleLog::asJson)
        .filter(line -> !line.startsWith("{\"level\":\"debug\""))
        .map(line ->
            LineFilter.object(line)
                .map(entry -> entry(entry, redactor))
                .orElseGet(() -> raw(line, redactor)));
  }

  private static String entry(JsonObject entry, Redactor redactor) {
    // JSON without these fields is not a log entry. It may be an etcd value that a panic has
    // printed.
    if (!entry.keySet().containsAll(Set.of("level", "ts", "caller", "msg"))) {
      return HIDDEN;
    }
    JsonObject kept = new JsonObject();
    entry.asMap().forEach((name, value) -> kept.add(name, field(name, value, redactor)));
    return kept.toString();
  }

  private static JsonElement field(String name, JsonElement value, Redactor redactor) {
    if ((value instanceof JsonPrimitive plain && !plain.isString())
        || name.equals("stacktrace")
        || (OPEN_FORMS.containsKey(name)
            && OPEN_FORMS.get(name).matcher(value.toString()).matches())) {
      return value;
    }
    return OPEN_FIELD.matcher(name).matches() && !value.isJsonObject()
        ? redactor.tree(value)
        : new JsonPrimitive(HIDDEN);
  }

  private static String raw(String line, Redactor redactor) {
    Matcher stack = STACK.matcher(line);
    if (stack.matches()) {
      StringBuilder kept = new StringBuilder();
      stack.appendReplacement(kept, "$1$2$3$4");
      return kept.toString();
    }
    return line.isEmpty() || LAST_WORDS.matcher(line).lookingAt()
        ? redactor.sentence(line)
        : HIDDEN;
  }
}
