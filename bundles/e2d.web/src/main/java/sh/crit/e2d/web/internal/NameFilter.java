package sh.crit.e2d.web.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.keyspace.KeyNames;

/**
 * Hides the names of keys from a visitor. Sentences pass it on their way out, so it also covers
 * what other nodes have said, and what was recorded while names were shown.
 *
 * @param shown whether answers may name keys
 */
record NameFilter(boolean shown) {
  private static final Pattern STRING = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"");

  /** Takes the strings one by one, because one may have been cut off within a name. */
  String apply(String json) {
    return shown
        ? json
        : STRING
            .matcher(json)
            .replaceAll(text -> Matcher.quoteReplacement('"' + KeyNames.hide(text.group(1)) + '"'));
  }

  Answer apply(Answer answer) {
    return answer.type().equals(Answer.JSON)
        ? new Answer(answer.code(), answer.type(), apply(answer.body()))
        : answer;
  }
}
