package sh.crit.e2d.spi.command;

import java.util.ArrayList;
import java.util.List;

/** Breaks text at spaces so that it fits a width. */
final class WordWrap {
  private WordWrap() {}

  /**
   * Wraps a text into lines.
   *
   * @param width the number of columns, or 0 for no limit. A longer word is not split, so that an
   *     address can be copied
   * @return at least one line
   */
  static List<String> lines(String text, int width) {
    if (width <= 0 || text.length() <= width) {
      return List.of(text);
    }
    List<String> lines = new ArrayList<>();
    String rest = text;
    while (rest.length() > width) {
      int end = rest.lastIndexOf(' ', width);
      if (end <= 0) {
        end = rest.indexOf(' ', width);
      }
      if (end < 0) {
        break;
      }
      lines.add(rest.substring(0, end).stripTrailing());
      rest = rest.substring(end).stripLeading();
    }
    lines.add(rest);
    return List.copyOf(lines);
  }
}
