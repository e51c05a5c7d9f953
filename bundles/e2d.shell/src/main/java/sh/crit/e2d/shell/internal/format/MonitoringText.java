package sh.crit.e2d.shell.internal.format;

import java.util.List;
import sh.crit.e2d.api.service.DeliveryView;
import sh.crit.e2d.api.service.PageView;

/** Formats the addresses of the status page and the results of a test alert. */
public final class MonitoringText {
  private MonitoringText() {}

  public static String page(PageView view, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    if (!view.url().isEmpty()) {
      page.line(TextStyle.PLAIN, "on this machine:");
      page.copyable(TextStyle.STRONG, "  " + view.url());
      page.line(
          TextStyle.PLAIN, "from your computer, run this there and open " + view.forwardedUrl());
      page.copyable(TextStyle.STRONG, "  " + view.ssh());
    }
    if (!view.secureUrl().isEmpty()) {
      String expiry = screen.time(view.tokenExpiry());
      page.line(
          TextStyle.PLAIN,
          expiry.isEmpty()
              ? "from anywhere, with a client certificate of the cluster:"
              : "from anywhere, for whoever has this link, until " + expiry + ":");
      page.copyable(TextStyle.STRONG, "  " + view.secureUrl());
    }
    return page.text();
  }

  public static String deliveries(List<DeliveryView> deliveries, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    for (DeliveryView each : deliveries) {
      boolean taken = each.problem().isEmpty();
      page.line(
          taken ? TextStyle.GOOD : TextStyle.BAD,
          each.receiver() + ": " + (taken ? "took the test alert" : each.problem()));
    }
    return page.text();
  }
}
