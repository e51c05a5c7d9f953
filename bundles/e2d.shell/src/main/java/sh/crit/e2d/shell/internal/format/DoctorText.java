package sh.crit.e2d.shell.internal.format;

import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.commands.DoctorLine;

/** Formats the findings of {@code doctor}. */
public final class DoctorText {
  private DoctorText() {}

  public static String of(DoctorView view, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    for (DoctorLine line : DoctorLine.of(view)) {
      TextStyle tone =
          switch (line.result()) {
            case PASSED -> TextStyle.PLAIN;
            case WARNING, UNCHECKED -> TextStyle.WARN;
            case FAILED -> TextStyle.BAD;
          };
      if (line.label().isEmpty()) {
        page.gap().line(tone, line.text());
      } else {
        page.field(line.label(), tone, line.text());
      }
    }
    return page.text();
  }
}
