package sh.crit.e2d.internal.audit;

import static sh.crit.e2d.internal.keyspace.KeyNames.HIDDEN;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes a text safe for the audit log: it is short, cannot control a terminal or begin a new line,
 * and has no credentials in a URL. Cleaning a text again does not change it.
 */
final class AuditText {
  private static final int LONGEST = 240;
  private static final int MOST_WORDS = 64;
  private static final String CUT = "...";
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");
  private static final Pattern URL = Pattern.compile("(?s)(.*?://)([^?#]*)(.*)");
  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

  private AuditText() {}

  /** Cleans a text. Null, as in a line that lacks a field, counts as empty. */
  static String clean(String text) {
    String printable =
        UNPRINTABLE
            .matcher(text == null ? "" : withoutCredentials(text))
            .replaceAll(found ->
                Matcher.quoteReplacement(
                    ESCAPES.formatHex(found.group().getBytes(StandardCharsets.UTF_8))));
    if (printable.length() <= LONGEST) {
      return printable;
    }
    int end = LONGEST - CUT.length();
    boolean inPair = Character.isLowSurrogate(printable.charAt(end));
    return printable.substring(0, inPair ? end - 1 : end) + CUT;
  }

  static List<String> clean(List<String> words) {
    if (words == null) {
      return List.of();
    }
    Stream<String> kept =
        words.size() <= MOST_WORDS
            ? words.stream()
            : Stream.concat(words.stream().limit(MOST_WORDS - 1), Stream.of(CUT));
    return kept.map(AuditText::clean).toList();
  }

  /** Hides the user, the password and the query of a URL, even if they are not encoded. */
  private static String withoutCredentials(String text) {
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      return text;
    } else if (url.group(3).contains("@")) {
      return url.group(1) + HIDDEN;
    }
    int at = url.group(2).lastIndexOf('@');
    return url.group(1)
        + (at < 0 ? url.group(2) : HIDDEN + url.group(2).substring(at))
        + (url.group(3).isEmpty() ? "" : "?" + HIDDEN);
  }
}
