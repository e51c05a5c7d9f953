package sh.crit.e2d.keyspace.internal.command;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.keyspace.UsageView;
import sh.crit.e2d.internal.keyspace.UsageView.Share;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.command.TextTable;

/** Formats the output of the {@code usage} command. */
public final class UsageText {
  private static final int NAMESPACES = 10;

  private UsageText() {}

  public static String of(UsageView view, TextLayout screen) {
    Share total = view.total();
    TextBuilder page =
        new TextBuilder(screen)
            .field("prefix", total.prefix())
            .field("keys", number(total.keys()) + " at revision " + view.revision())
            .field(
                "size",
                "%s live, %s in old revisions"
                    .formatted(HumanText.size(total.liveBytes()), HumanText.size(total.oldBytes())))
            .field(
                "leases",
                "%s in the database; keys with a lease: %s"
                    .formatted(number(view.leases()), number(total.leasedKeys())))
            .field("writes", writes(view))
            .list("notes", TextStyle.PLAIN, view.notes());
    parts(view, page);
    if (!view.namespaces().isEmpty()) {
      TextTable table = shares("NAMESPACE");
      view.namespaces().stream()
          .limit(NAMESPACES)
          .forEach(each -> row(table, each.namespace(), each));
      add(page, table);
    }
    keys(view, page);
    return page.text();
  }

  private static String writes(UsageView view) {
    if (view.watchedSeconds() == 0) {
      return "unknown for a file or a backup, and just after a start or a compaction of all history";
    }
    Share all = view.total();
    String period = " in the last " + HumanText.seconds(view.watchedSeconds());
    return all.writesPerSecond() == 0
        ? "none" + period
        : "%s a second%s, which add %s"
            .formatted(rate(all.writesPerSecond()), period, growth(all.growthBytesPerSecond()));
  }

  private static void parts(UsageView view, TextBuilder page) {
    if (view.parts().isEmpty()) {
      return;
    }
    TextTable largest = shares("PART");
    view.parts().forEach(part -> row(largest, name(part), part));
    if (view.rest().liveBytes() + view.rest().oldBytes() > 0) {
      row(largest, "(all others)", view.rest());
    }
    add(page, largest);
    if (!view.parts().containsAll(view.busiestParts())) {
      TextTable busiest = shares("BUSIEST PART");
      view.busiestParts().forEach(part -> row(busiest, name(part), part));
      add(page, busiest);
    }
  }

  private static void keys(UsageView view, TextBuilder page) {
    Stream<String> largest =
        view.largestKeys().stream()
            .map(key -> key.key() + " (" + HumanText.size(key.bytes()) + ")");
    Stream<String> busiest =
        view.busiestKeys().stream()
            .map(key -> key.key() + " (" + rate(key.writesPerSecond()) + " writes a second)");
    page.gap().list("largest keys", TextStyle.PLAIN, largest.toList());
    page.gap().list("busiest keys", TextStyle.PLAIN, busiest.toList());
  }

  private static String name(Share part) {
    if (part.resource().isEmpty()) {
      return part.prefix();
    }
    String name = part.namespace().isEmpty() ? part.resource() : "namespace " + part.namespace();
    return name + " (" + part.prefix() + ")";
  }

  /**
   * Adds a table without wrapping. Names come last and may overflow, so that one long name does not
   * turn all rows into multi-line blocks.
   */
  private static void add(TextBuilder page, TextTable table) {
    List<String> lines = table.lines(TextLayout.PLAIN);
    page.gap().copyable(TextStyle.STRONG, lines.get(0));
    lines.stream().skip(1).forEach(line -> page.copyable(TextStyle.PLAIN, line));
  }

  private static TextTable shares(String title) {
    return new TextTable(
        List.of("KEYS", "LIVE", "OLD", "GROWTH", "WRITES/S", title),
        "KEYS",
        "LIVE",
        "OLD",
        "GROWTH",
        "WRITES/S");
  }

  private static void row(TextTable table, String name, Share share) {
    table.row(
        TextStyle.PLAIN,
        number(share.keys()),
        HumanText.size(share.liveBytes()),
        HumanText.size(share.oldBytes()),
        growth(share.growthBytesPerSecond()),
        rate(share.writesPerSecond()),
        name);
  }

  private static String number(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  private static String growth(double bytesPerSecond) {
    return bytesPerSecond == 0 ? "" : HumanText.size((long) Math.ceil(bytesPerSecond)) + "/s";
  }

  private static String rate(double perSecond) {
    return perSecond == 0
        ? ""
        : String.format(Locale.ROOT, perSecond < 10 ? "%.2f" : "%,.0f", perSecond);
  }
}
