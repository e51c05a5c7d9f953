package sh.crit.e2d.spi.command;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.common.text.HumanText;

/** Builds a command's text output from labelled fields, lists under a heading, and tables. */
public final class TextBuilder {
  private static final int LABEL_WIDTH = 15;
  private static final String BULLET = "  - ";

  private final TextLayout screen;
  private final List<String> lines = new ArrayList<>();

  public TextBuilder(TextLayout screen) {
    this.screen = screen;
  }

  /** Adds a labelled value, unless the value is empty. */
  public TextBuilder field(String label, TextStyle tone, String value) {
    if (!value.isEmpty()) {
      String indent = " ".repeat(LABEL_WIDTH);
      String first = label + " ".repeat(Math.max(1, LABEL_WIDTH - label.length()));
      paragraph(first, indent, tone, value);
    }
    return this;
  }

  public TextBuilder field(String label, String value) {
    return field(label, TextStyle.PLAIN, value);
  }

  /** Adds a labelled time with its age. */
  public TextBuilder time(String label, String time) {
    return field(label, screen.time(time));
  }

  /** Adds a heading with its items, unless there are no items. */
  public TextBuilder list(String heading, TextStyle tone, List<String> items) {
    if (!items.isEmpty()) {
      lines.add(screen.paint(tone, heading));
      items.forEach(item -> item(tone, item));
    }
    return this;
  }

  /** Adds one item of a list. */
  public TextBuilder item(TextStyle tone, String text) {
    paragraph(BULLET, " ".repeat(BULLET.length()), tone, text);
    return this;
  }

  public TextBuilder line(TextStyle tone, String text) {
    paragraph("", "", tone, text);
    return this;
  }

  /** Adds a line that is never wrapped, so that the user can copy it. */
  public TextBuilder copyable(TextStyle tone, String text) {
    lines.add(screen.paint(tone, TextLayout.clean(text)));
    return this;
  }

  public TextBuilder table(TextTable table) {
    lines.addAll(table.lines(screen));
    return this;
  }

  /** Adds an empty line, unless the text is empty or already ends with an empty line. */
  public TextBuilder gap() {
    if (!lines.isEmpty() && !lines.get(lines.size() - 1).isEmpty()) {
      lines.add("");
    }
    return this;
  }

  /** Returns the whole text, without a trailing newline. */
  public String text() {
    return String.join("\n", lines).stripTrailing();
  }

  private void paragraph(String first, String indent, TextStyle tone, String text) {
    int available = screen.width() == 0 ? 0 : Math.max(1, screen.width() - indent.length());
    String lead = first;
    for (String part :
        WordWrap.lines(HumanText.withoutFractions(TextLayout.clean(text)), available)) {
      lines.add(lead + screen.paint(tone, part));
      lead = indent;
    }
  }
}
