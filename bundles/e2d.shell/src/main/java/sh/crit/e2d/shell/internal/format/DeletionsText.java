package sh.crit.e2d.shell.internal.format;

import java.util.List;
import sh.crit.e2d.api.service.MassDeletionView;

/** Formats the list of mass deletions. */
public final class DeletionsText {
  private DeletionsText() {}

  public static String of(List<MassDeletionView> deletions, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    if (deletions.isEmpty()) {
      page.line(
          TextStyle.PLAIN,
          "this node has seen no mass deletion; e2d diff --from 10m also shows smaller ones");
    }
    for (MassDeletionView each : deletions) {
      page.gap().line(TextStyle.PLAIN, each.summary() + (each.ended() ? "" : "; more may follow"));
      if (each.command().isEmpty()) {
        page.line(TextStyle.PLAIN, "the cluster has been restored or founded anew since");
      } else {
        page.copyable(TextStyle.STRONG, "  " + each.command());
      }
    }
    return page.text();
  }
}
