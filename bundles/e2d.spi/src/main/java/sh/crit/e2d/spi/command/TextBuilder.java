package sh.crit.e2d.spi.command;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.common.text.HumanText;

/** Collects the lines of an answer: labelled fields, lists under a heading, tables. */
public final class TextBuilder {
  private static final int LABEL_WIDTH = 15;
  private static final String BULLET = "  - ";

  private final TextLayout screen;
  private final List<String> lines = new ArrayList<>();

  public TextBuilder(TextLayout screen) {
    this.screen = screen;
  }

  /** A labelled value; omitted if the value is empty. */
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

  /** A labelled time with its age. */
  public TextBuilder time(String label, String time) {
    return field(label, screen.time(time));
  }

  /** A heading with its items; omitted if there are none. */
  public TextBuilder list(String heading, TextStyle tone, List<String> items) {
    if (!items.isEmpty()) {
      lines.add(screen.paint(tone, heading));
      items.forEach(item -> item(tone, item));
    }
    return this;
  }

  /** One item of a list. */
  public TextBuilder item(TextStyle tone, String text) {
    paragraph(BULLET, " ".repeat(BULLET.length()), tone, text);
    return this;
  }

  public TextBuilder line(TextStyle tone, String text) {
    paragraph("", "", tone, text);
    return this;
  }

  /** A line to be copied, which is never wrapped. */
  public TextBuilder copyable(TextStyle tone, String text) {
    lines.add(screen.paint(tone, TextLayout.clean(text)));
    return this;
  }

  public TextBuilder table(TextTable table) {
    lines.addAll(table.lines(screen));
    return this;
  }

  /** An empty line, unless the page is empty or ends with one. */
  public TextBuilder gap() {
    if (!lines.isEmpty() && !lines.get(lines.size() - 1).isEmpty()) {
      lines.add("");
    }
    return this;
  }

  /** The whole page, without a line end after its last line. */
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
