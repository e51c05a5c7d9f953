package sh.crit.e2d.web.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.keyspace.KeyNames;

/**
 * Hides etcd key names from a visitor of the status page. The filter works on the outgoing JSON, so
 * it also covers text from other nodes, and text that was recorded while key names were allowed.
 *
 * @param shown whether responses may contain key names
 */
record NameFilter(boolean shown) {
  private static final Pattern STRING = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"");

  /**
   * Filters each JSON string separately, because a string may have been truncated within a key
   * name.
   */
  String apply(String json) {
    return shown
        ? json
        : STRING
            .matcher(json)
            .replaceAll(text -> Matcher.quoteReplacement('"' + KeyNames.hide(text.group(1)) + '"'));
  }

  WebResponse apply(WebResponse answer) {
    return answer.type().equals(WebResponse.JSON)
        ? new WebResponse(answer.code(), answer.type(), apply(answer.body()))
        : answer;
  }
}
