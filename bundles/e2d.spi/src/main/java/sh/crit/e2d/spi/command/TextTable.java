package sh.crit.e2d.spi.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Formats rows in aligned columns. If a row does not fit on the screen, each row becomes a block of
 * labelled lines. Nothing is cut off, because operators copy IDs and addresses from here.
 */
public final class TextTable {
  private static final String GAP = "  ";

  private record Row(TextStyle tone, List<String> cells) {}

  private final List<String> titles;
  private final Set<String> numbers;
  private final List<Row> rows = new ArrayList<>();

  /**
   * Creates a table. Titles are in capitals, and the columns in {@code numbers} are right-aligned.
   */
  public TextTable(List<String> titles, String... numbers) {
    this.titles = titles;
    this.numbers = Set.of(numbers);
  }

  /**
   * Adds a row. An empty cell is shown as a dash, and cells beyond the last column are left out.
   */
  public TextTable row(TextStyle tone, String... cells) {
    Stream<String> shown = Stream.of(cells).map(c -> c.isEmpty() ? "-" : TextLayout.clean(c));
    rows.add(new Row(tone, shown.toList()));
    return this;
  }

  /** The lines, without line ends. */
  public List<String> lines(TextLayout screen) {
    int total = GAP.length() * (titles.size() - 1);
    for (int i = 0; i < titles.size(); i++) {
      total += width(i);
    }
    return screen.width() > 0 && total > screen.width() ? blocks(screen) : grid(screen);
  }

  private List<String> grid(TextLayout screen) {
    List<String> lines = new ArrayList<>();

    lines.add(screen.paint(TextStyle.STRONG, line(titles)));
    rows.forEach(row -> lines.add(screen.paint(row.tone(), line(row.cells()))));
    return lines;
  }

  private String line(List<String> cells) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < titles.size(); i++) {
      String padding = " ".repeat(width(i) - cells.get(i).length());
      boolean number = numbers.contains(titles.get(i));
      line.append(i == 0 ? "" : GAP);
      line.append(number ? padding + cells.get(i) : cells.get(i) + padding);
    }
    return line.toString().stripTrailing();
  }

  private List<String> blocks(TextLayout screen) {
    int labels = titles.stream().mapToInt(String::length).max().orElse(0);
    List<String> lines = new ArrayList<>();
    for (Row row : rows) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      for (int i = 0; i < titles.size(); i++) {
        String title = titles.get(i);
        String label = title + " ".repeat(labels - title.length());
        lines.add(label + GAP + screen.paint(row.tone(), row.cells().get(i)));
      }
    }
    return lines;
  }

  private int width(int column) {
    IntStream widths = rows.stream().mapToInt(row -> row.cells().get(column).length());
    return widths.reduce(titles.get(column).length(), Math::max);
  }
}
