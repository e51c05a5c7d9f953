package sh.crit.e2d.config.internal.model;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Cleans up configuration values that were typed, pasted or generated from templates. They may have
 * nested quotes, a word processor's quotes and spaces, or several values in one text. No valid
 * value begins or ends with a quote.
 */
public final class TypedText {
  private static final String QUOTES =
      "\"'`\u2018\u2019\u201a\u201b\u201c\u201d\u201e\u201f\u00ab\u00bb";

  /**
   * Characters that look like an ordinary space and are replaced by one. Zero-width spaces are
   * removed instead.
   */
  private static final String SPACES = "\u00a0\u2007\u2009\u202f\u3000";

  private static final String NOTHING = "\u200b\u2060\ufeff";

  /** Matches the brackets around a JSON list, but not those around an IPv6 address. */
  private static final Pattern JSON = Pattern.compile("^\\[\\s*(?=[\"'])|(?<=[\"'])\\s*]$");

  private static final Pattern SEPARATOR = Pattern.compile("[,;\\s]+");

  /**
   * Matches the separator in a list of paths. A path may contain commas and spaces, so they count
   * as a separator only where the next absolute path begins.
   */
  private static final Pattern PATH_SEPARATOR =
      Pattern.compile("(?<![,;\\s])[,;\\s]++(?=[" + QUOTES + "]?/|$)|\\R");

  private TypedText() {}

  /** Returns the text with special spaces replaced by ordinary ones. */
  public static String spaced(String text) {
    if (text.chars().allMatch(c -> c < 0x80)) {
      return text;
    }
    StringBuilder plain = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (NOTHING.indexOf(c) < 0) {
        plain.append(SPACES.indexOf(c) < 0 ? c : ' ');
      }
    }
    return plain.toString();
  }

  /** The value in a text, without the quotes and spaces around it. */
  public static String value(String text) {
    String plain = spaced(text);
    int begin = 0;
    int end = plain.length();
    while (begin < end && isAround(plain.charAt(begin))) {
      begin++;
    }
    while (begin < end && isAround(plain.charAt(end - 1))) {
      end--;
    }
    return plain.substring(begin, end);
  }

  private static boolean isAround(char c) {
    return Character.isWhitespace(c) || QUOTES.indexOf(c) >= 0;
  }

  /** Splits a text that contains a list into its values, and drops the empty ones. */
  public static List<String> values(String text) {
    List<String> values = new ArrayList<>();
    String list = JSON.matcher(spaced(text)).replaceAll("");
    for (String part : (value(list).startsWith("/") ? PATH_SEPARATOR : SEPARATOR).split(list, -1)) {
      if (!value(part).isEmpty()) {
        values.add(value(part));
      }
    }
    return values;
  }
}
