package sh.crit.e2d.shell.internal.format;

import sh.crit.e2d.api.service.PlanView;

/** Formats what the node would do next. */
public final class PlanText {
  private PlanText() {}

  public static String of(PlanView plan, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    page.field(
        "next step", TextStyle.STRONG, plan.step().isEmpty() ? "nothing to do" : plan.step());
    page.field("reason", plan.reason());
    page.field("situation", plan.situation() == 0 ? "" : Integer.toString(plan.situation()));
    page.list("waiting for", TextStyle.WARN, plan.waitingFor());
    page.list("refused", TextStyle.BAD, plan.refused());
    page.list("facts", TextStyle.PLAIN, plan.facts());
    return page.text();
  }
}
