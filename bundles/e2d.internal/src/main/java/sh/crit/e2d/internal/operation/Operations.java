package sh.crit.e2d.internal.operation;

import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.ShellQuoting;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;

/**
 * Shared code of the commands that request an {@link Operation}: their flags, and the confirmation
 * of plans.
 */
public final class Operations {

  /** The declaration of the flag {@code --confirm}, for {@link CommandSpec#flags}. */
  public static final String CONFIRM =
      "--confirm PLAN: carries out the plan with this ID; without it, shows the plan";

  /** The declaration of the flag {@code --without-backup}, for {@link CommandSpec#flags}. */
  public static final String WITHOUT_BACKUP =
      "--without-backup: skips the backup that is made first";

  private static final Set<String> NOT_REPEATED = Set.of("--output", "--confirm", "--config");

  private Operations() {}

  /**
   * Submits the operation, and returns its result or its plan. Throws if the call has {@code
   * --confirm} but the operation was not carried out.
   */
  public static CommandResult<OperationView> give(
      NodeService nodeService, Operation.Kind kind, String subject, Call call) throws E2dException {
    Operation operation =
        new Operation(kind, subject, call.value("--confirm"), call.has("--without-backup"));
    OperationView view = nodeService.operation(operation, call.progress());
    if (!view.done() && call.has("--confirm")) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "order." + call.name(),
          subject,
          "nothing was done: the plan has changed; run " + typed(call) + " again to see it");
    }
    return new CommandResult<>(
        new OperationView(typed(call), view.done(), view.planId(), view.effects()),
        Operations::text,
        answer -> answer.done() || kind.mayNeedConfirmation());
  }

  /**
   * Returns the command line that an operator repeats, with {@code --confirm}, to confirm a plan.
   */
  public static String typed(Call call) {
    StringBuilder typed = new StringBuilder(call.name());
    call.arguments().forEach(word -> typed.append(' ').append(ShellQuoting.word(word)));
    call.flags()
        .forEach((flag, value) -> {
          if (!NOT_REPEATED.contains(flag)) {
            typed.append(' ').append(flag);
            typed.append(value.isEmpty() ? "" : " " + ShellQuoting.word(value));
          }
        });
    return typed.toString();
  }

  /** Formats the result of an operation, or its plan with the command that confirms it. */
  public static String text(OperationView view, TextLayout screen) {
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
