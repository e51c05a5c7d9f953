package sh.crit.e2d.keyspace.internal.command;

import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.keyspace.internal.past.ChangesView;
import sh.crit.e2d.keyspace.internal.past.ChangesView.KeyChange;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.command.TextTable;

/** Formats the output of the {@code history} and {@code diff} commands. */
public final class ChangesText {
  /**
   * Once this many lines of values are printed, each further value gets a single line. Nobody would
   * read more, and each line takes memory.
   */
  private static final int MAX_VALUE_LINES = 20_000;

  private static final int MAX_VALUE_LENGTH = 1 << 16;

  private final TextBuilder page;
  private int valueLines;

  private ChangesText(TextLayout screen) {
    page = new TextBuilder(screen);
  }

  /**
   * Formats the changes. The summary comes last, so that it stays on the screen after a long list.
   */
  public static String of(ChangesView view, TextLayout screen) {
    ChangesText text = new ChangesText(screen);
    text.rows(view.changes());
    String counts =
        String.format(
            Locale.ROOT,
            "%,d created, %,d changed, %,d deleted",
            view.created(),
            view.changed(),
            view.deleted());
    String omitted =
        view.omitted() == 0 ? "" : String.format(Locale.ROOT, "; %,d not listed", view.omitted());
    return text.page
        .gap()
        .field("keys", view.keys())
        .field("after", view.from().text())
        .field("up to", view.to().text())
        .field("changes", (view.gaps().isEmpty() ? "" : "at least ") + counts + omitted)
        .gap()
        .list(
            "changes may be missing (" + screen.caller() + "diff compares the states around a gap)",
            TextStyle.WARN,
            view.gaps().stream().map(ChangesText::gap).toList())
        .gap()
        .list("notes", TextStyle.PLAIN, view.notes())
        .text();
  }

  private static String gap(ChangesView.Gap gap) {
    return "after " + gap.from().text() + " up to " + gap.to().text() + ": " + gap.reason();
  }

  /**
   * Prints each change as one line even on a narrow screen, because hundreds of multi-line blocks
   * would be unreadable.
   */
  private void rows(List<KeyChange> changes) {
    if (changes.isEmpty()) {
      return;
    }
    TextTable table =
        new TextTable(List.of("TIME", "REVISION", "CHANGE", "SIZE"), "REVISION", "SIZE");
    for (KeyChange change : changes) {
      table.row(
          TextStyle.PLAIN,
          change.at().map(at -> at.time().replaceAll("\\.\\d+Z", "Z")).orElse(""),
          change.at().map(at -> Long.toString(at.revision())).orElse(""),
          change.kind().name().toLowerCase(Locale.ROOT),
          change.kind() == ChangesView.Kind.DELETED ? "" : HumanText.size(change.bytes()));
    }
    List<String> lines = table.lines(TextLayout.PLAIN);
    page.copyable(TextStyle.STRONG, lines.get(0) + "  KEY");
    for (int i = 0; i < changes.size(); i++) {
      KeyChange change = changes.get(i);
      page.copyable(TextStyle.PLAIN, lines.get(i + 1) + "  " + change.key());
      change.previous().ifPresent(value -> value("  - ", TextStyle.WARN, value));
      change.value().ifPresent(value -> value("  + ", TextStyle.GOOD, value));
    }
  }

  private void value(String sign, TextStyle tone, ChangesView.Value value) {
    String text =
        value.base64() ? escaped(Base64.getDecoder().decode(value.content())) : value.content();
    if (text.length() > MAX_VALUE_LENGTH) {
      text = text.substring(0, MAX_VALUE_LENGTH) + " [truncated; -o json has the whole value]";
    }
    for (String line : text.split("\n", Math.max(1, MAX_VALUE_LINES - valueLines))) {
      page.copyable(
          tone, sign + line.replace("\n", "\\x0a").replace("\r", "\\x0d").replace("\t", "\\x09"));
      valueLines++;
    }
  }

  /** Escapes a binary value, such as a Kubernetes object, but keeps its ASCII text readable. */
  private static String escaped(byte[] value) {
    StringBuilder text = new StringBuilder();
    for (byte b : Arrays.copyOf(value, Math.min(value.length, MAX_VALUE_LENGTH + 1))) {
      if (b >= ' ' && b < 0x7f && b != '\\') {
        text.append((char) b);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(b));
      }
    }
    return text.toString();
  }
}
