package sh.crit.e2d.api.service;

import java.util.regex.Pattern;

/**
 * Quotes the names of keys in a sentence, so that they can be left out wherever the sentence goes.
 *
 * <p>Whoever words a warning, an alert, an event, an order or an error passes each key, prefix,
 * namespace and resource through {@link #quote}. A command that contains one is quoted as a whole,
 * so that it can be copied. The sentence stays one string, which people, files and nodes of earlier
 * versions take as it is. Whoever must not show names passes it through {@link #hide}.
 */
public final class KeyNames {
  /** What stands in the place of a name. */
  public static final String HIDDEN = "«hidden»";

  private static final Pattern QUOTED = Pattern.compile("«[^»]*»?");

  private KeyNames() {}

  /** The name between « and ». These two characters are written as their bytes inside of it. */
  public static String quote(String name) {
    return "«" + name.replace("«", "\\xc2\\xab").replace("»", "\\xc2\\xbb") + "»";
  }

  /** The sentence without what is quoted in it, also if its end was cut off within a name. */
  public static String hide(String sentence) {
    return QUOTED.matcher(sentence).replaceAll(HIDDEN);
  }
}
