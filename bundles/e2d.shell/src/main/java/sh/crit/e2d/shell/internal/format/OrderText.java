package sh.crit.e2d.shell.internal.format;

import sh.crit.e2d.api.service.OrderView;

/** Formats the result of an order, or its plan with the command that confirms it. */
public final class OrderText {
  private OrderText() {}

  public static String of(OrderView view, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen);
    if (view.done()) {
      page.line(TextStyle.GOOD, "done: " + view.order());
      view.effects().forEach(effect -> page.item(TextStyle.PLAIN, effect));
      return page.text();
    }
    page.line(TextStyle.WARN, "not done yet: " + view.order() + ", plan " + view.planId());
    view.effects().forEach(effect -> page.item(TextStyle.PLAIN, effect));
    String confirming =
        screen.caller() + view.order() + " --confirm " + ShellQuoting.word(view.planId());
    return page.copyable(TextStyle.STRONG, "to confirm: " + confirming).text();
  }
}
