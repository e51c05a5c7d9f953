package sh.crit.e2d.internal.notice;

import java.util.ArrayList;
import java.util.List;

/**
 * A warning, or a condition that the node waits for, with its code.
 *
 * @param code a stable name in lower case with hyphens, such as {@code no-quorum}
 * @param message one line, whose wording may change in any release
 */
public record Notice(String code, String message) {
  /** The messages without their codes. */
  public static List<String> messages(List<Notice> notices) {
    return notices.stream().map(Notice::message).toList();
  }

  /** Joins lists in their order. */
  @SafeVarargs
  public static List<Notice> concat(List<Notice>... lists) {
    List<Notice> all = new ArrayList<>();
    for (List<Notice> list : lists) {
      all.addAll(list);
    }
    return List.copyOf(all);
  }

  /** The code and the message as they are printed. */
  public String line() {
    return "[" + code + "] " + message;
  }
}
