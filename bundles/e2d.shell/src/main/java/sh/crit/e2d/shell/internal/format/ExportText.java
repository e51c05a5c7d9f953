package sh.crit.e2d.shell.internal.format;

import sh.crit.e2d.api.service.ExportView;
import sh.crit.e2d.common.text.HumanText;

/** Formats the result of {@code snapshot export}. */
public final class ExportText {

  private ExportText() {}

  public static String of(ExportView view, TextLayout screen) {
    String time = view.time().isEmpty() ? "" : ", of " + screen.time(view.time());
    return new TextBuilder(screen)
        .field("file", view.file() + " (" + HumanText.size(view.bytes()) + ")")
        .field("state", view.revision() == 0 ? "" : "revision " + view.revision() + time)
        .field("from", view.state())
        .field("raised to", "revision " + view.raisedRevision() + ", marked as compacted")
        .list("notes", TextStyle.WARN, view.notes())
        .text();
  }
}
