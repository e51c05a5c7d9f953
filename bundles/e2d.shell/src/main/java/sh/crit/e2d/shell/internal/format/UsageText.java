package sh.crit.e2d.shell.internal.format;

import java.util.List;
import java.util.Locale;
import sh.crit.e2d.api.service.UsageView;
import sh.crit.e2d.api.service.UsageView.Share;

/** Formats what fills the database. */
public final class UsageText {
  private static final int NAMESPACES = 10;

  private UsageText() {}

  /** The text, without a line end after the last line. */
  public static String of(UsageView view, TextLayout screen) {
    Share total = view.total();
    TextBuilder page =
        new TextBuilder(screen)
            .field("Prefix", total.prefix())
            .field("Keys", number(total.keys()) + " at revision " + view.revision())
            .field(
                "Size",
                Sizes.human(total.liveBytes())
                    + " live, "
                    + Sizes.human(total.oldBytes())
                    + " in old revisions")
            .field(
                "Leases",
                number(view.leases())
                    + " in the database; keys with a lease: "
                    + number(total.leasedKeys()))
            .field("Writes", writes(view));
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
      return "not known in the first seconds after a start or a compaction of all history";
    }
    return view.total().writesPerSecond() == 0
        ? "none in the last " + view.watchedSeconds() + " s"
        : rate(view.total().writesPerSecond())
            + " a second in the last "
            + view.watchedSeconds()
            + " s, which add "
            + growth(view.total().growthBytesPerSecond());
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
    page.gap()
        .list(
            "Largest keys",
            TextStyle.PLAIN,
            view.largestKeys().stream()
                .map(key -> key.key() + " (" + Sizes.human(key.bytes()) + ")")
                .toList());
    page.gap()
        .list(
            "Busiest keys",
            TextStyle.PLAIN,
            view.busiestKeys().stream()
                .map(key -> key.key() + " (" + rate(key.writesPerSecond()) + " writes a second)")
                .toList());
  }

  private static String name(Share part) {
    if (part.resource().isEmpty()) {
      return part.prefix();
    }
    String name = part.namespace().isEmpty() ? part.resource() : "namespace " + part.namespace();
    return name + " (" + part.prefix() + ")";
  }

  /** Names come last and may run over, because one long name must not turn all rows into blocks. */
  private static void add(TextBuilder page, TextTable table) {
    List<String> lines = table.lines(TextLayout.PLAIN);
    page.gap().copyable(TextStyle.STRONG, lines.get(0));
    lines.stream().skip(1).forEach(line -> page.copyable(TextStyle.PLAIN, line));
  }

  private static TextTable shares(String title) {
    return new TextTable(
        new TextTable.Column("KEYS", true),
        new TextTable.Column("LIVE", true),
        new TextTable.Column("OLD", true),
        new TextTable.Column("GROWTH", true),
        new TextTable.Column("WRITES/S", true),
        new TextTable.Column(title, false));
  }

  private static void row(TextTable table, String name, Share share) {
    table.row(
        TextStyle.PLAIN,
        number(share.keys()),
        Sizes.human(share.liveBytes()),
        Sizes.human(share.oldBytes()),
        growth(share.growthBytesPerSecond()),
        rate(share.writesPerSecond()),
        name);
  }

  private static String number(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  private static String growth(double bytesPerSecond) {
    return bytesPerSecond == 0 ? "" : Sizes.human((long) Math.ceil(bytesPerSecond)) + "/s";
  }

  private static String rate(double perSecond) {
    return perSecond == 0
        ? ""
        : String.format(Locale.ROOT, perSecond < 10 ? "%.2f" : "%,.0f", perSecond);
  }
}
