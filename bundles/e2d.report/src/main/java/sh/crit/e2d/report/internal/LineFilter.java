package sh.crit.e2d.report.internal;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.internal.keyspace.KeyNames;

/** Redacts the lines of one kind of file, so that they can be shared with outsiders. */
@FunctionalInterface
interface LineFilter {
  Stream<String> filter(Stream<String> lines, Redactor redactor);

  /**
   * Filters the status page's history files. Skips partial lines, which a power failure may leave.
   */
  static Stream<String> history(Stream<String> lines, Redactor redactor) {
    return lines.flatMap(line -> object(line).stream()).map(each -> redactor.tree(each).toString());
  }

  /**
   * Filters Prometheus' text format. A label keeps its value only if that is a word or an address.
   */
  static Stream<String> metrics(Stream<String> lines, Redactor redactor) {
    Pattern label = Pattern.compile("(?<==)\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    Predicate<String> word = Pattern.compile("(https?://)?[\\w.:+\\[\\]-]*").asMatchPredicate();
    UnaryOperator<String> kept =
        value -> word.test(value) ? redactor.sentence(value) : KeyNames.HIDDEN;
    return lines.map(
        line -> label.matcher(line).replaceAll(value -> '"' + kept.apply(value.group(1)) + '"'));
  }

  /** Parses the line as a JSON object; empty if it is not one. */
  static Optional<JsonObject> object(String line) {
    try {
      return line.startsWith("{")
          ? Optional.of(JsonParser.parseString(line).getAsJsonObject())
          : Optional.empty();
    } catch (JsonParseException e) {
      return Optional.empty();
    }
  }
}
