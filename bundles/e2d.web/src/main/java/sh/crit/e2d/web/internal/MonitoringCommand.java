package sh.crit.e2d.web.internal;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.node.DeliveryView;
import sh.crit.e2d.internal.node.Monitoring;
import sh.crit.e2d.internal.node.PageView;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/** The commands {@code page}, which prints the status page's URLs, and {@code test-alert}. */
@Component
@CommandSpec(
    name = "page",
    summary = "shows the URL of the status page, and how to reach it remotely",
    section = Section.STATE)
@CommandSpec(
    name = "test-alert",
    summary = "sends a test alert to the configured receivers",
    section = Section.STATE)
public final class MonitoringCommand implements Command {
  private final Monitoring monitoring;

  @Activate
  public MonitoringCommand(@Reference Monitoring monitoring) {
    this.monitoring = monitoring;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    return call.name().equals("page")
        ? new CommandResult<>(monitoring.page(), MonitoringCommand::page)
        : new CommandResult<>(
            monitoring.testAlert(),
            MonitoringCommand::deliveries,
            all -> all.stream().allMatch(each -> each.problem().isEmpty()));
  }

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
              : "from anywhere, for anyone with this link, until " + expiry + ":");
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
          each.receiver() + ": " + (taken ? "accepted the test alert" : each.problem()));
    }
    return page.text();
  }
}
