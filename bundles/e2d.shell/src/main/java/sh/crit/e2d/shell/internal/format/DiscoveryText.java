package sh.crit.e2d.shell.internal.format;

import java.util.List;
import sh.crit.e2d.api.service.DiscoveryView;
import sh.crit.e2d.common.text.HumanText;

/** Formats the result of discovery. */
public final class DiscoveryText {
  private DiscoveryText() {}

  public static String of(DiscoveryView view, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.field("type", TextStyle.STRONG, view.type());
    page.field("matches", String.join(", ", view.matches()));
    page.field(
        "answered", view.problem().isEmpty() ? "in " + HumanText.millis(view.tookMillis()) : "");
    page.field("problem", TextStyle.BAD, view.problem());
    List<String> nobody = view.problem().isEmpty() ? List.of("nobody") : List.of();
    page.list("peers", TextStyle.PLAIN, view.peers().isEmpty() ? nobody : view.peers());
    page.list("left out", TextStyle.WARN, view.leftOut());
    return page.text();
  }
}
