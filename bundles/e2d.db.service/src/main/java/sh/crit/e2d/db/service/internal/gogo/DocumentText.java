package sh.crit.e2d.db.service.internal.gogo;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import sh.crit.e2d.db.internal.codec.JsonCodec;

/** Formats documents (table rows) as JSON that is safe to print on a terminal. */
final class DocumentText {
  /**
   * Characters that could move the cursor or change the writing direction. JSON escapes only those
   * below U+0020.
   */
  private static final Pattern CONTROLS =
      Pattern.compile("[\\x00-\\x1f\\x7f-\\x9f\\u2028-\\u202e\\u2066-\\u2069]");

  private DocumentText() {}

  static String clean(String text) {
    return CONTROLS
        .matcher(text)
        .replaceAll(found -> String.format("\\\\u%04x", (int) found.group().charAt(0)));
  }

  /** Formats a document as one line of JSON. */
  static String line(Map<String, Object> document) {
    return clean(new String(JsonCodec.INSTANCE.encode(document), StandardCharsets.UTF_8));
  }

  /** Formats documents as a JSON array, with one document per line. */
  static String array(List<Map<String, Object>> documents) {
    return documents.stream().map(DocumentText::line).collect(Collectors.joining(",\n ", "[", "]"));
  }

  /** Formats each document as one line of JSON, without an enclosing array. */
  static String lines(List<Map<String, Object>> documents) {
    return documents.stream().map(DocumentText::line).collect(Collectors.joining("\n"));
  }
}
