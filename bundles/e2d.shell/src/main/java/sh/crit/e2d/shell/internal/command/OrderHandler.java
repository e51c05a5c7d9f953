package sh.crit.e2d.shell.internal.command;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.Order;
import sh.crit.e2d.api.service.Order.Kind;
import sh.crit.e2d.api.service.OrderView;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.shell.internal.format.OrderText;
import sh.crit.e2d.shell.internal.format.ShellQuoting;

/**
 * The operator's orders. A plan is a normal answer; a confirmed order that was not carried out is a
 * failure.
 */
final class OrderHandler {
  /** These do not belong to the line that an operator repeats to confirm a plan. */
  private static final Set<Flag> NOT_REPEATED =
      Set.of(Flag.OUTPUT, Flag.CONFIRM, Flag.CONFIG, Flag.HELP);

  private OrderHandler() {}

  /** For a command with the name of its {@link Kind}. */
  static Handler<OrderView> of(Command command) {
    Kind kind = Kind.valueOf(command.name());
    return new Handler<>(
        command,
        value -> find(command, value),
        (services, call, progress) -> ask(kind, services, call, progress),
        answer -> answer.done() || kind.mayNeedConfirmation(),
        OrderText::of);
  }

  /** Answers of orders begin with the name of their command. */
  static Optional<OrderView> find(Command command, Object value) {
    return value instanceof OrderView order
            && order.order().split(" ", 2)[0].equals(command.fullName())
        ? Optional.of(order)
        : Optional.empty();
  }

  private static OrderView ask(Kind kind, Services services, Call call, Consumer<String> progress)
      throws E2dException, CommandFailure {
    String subject = kind == Kind.UNDELETE ? undeletion(call).order().subject() : subject(call);
    String typed = typed(call);
    if (kind == Kind.RESTART && !subject.isEmpty()) {
      // A node checks by itself whether its restart is safe.
      List<String> done =
          call.has(Flag.ALL)
              ? services.requireNodes().restartAll(progress)
              : services.requireNodes().restart(subject);
      return new OrderView(typed, true, "", done);
    }
    OrderView view = order(kind, subject, typed, services, call, progress);
    if (!view.done() && call.has(Flag.CONFIRM)) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "order." + call.command().fullName(),
          subject,
          "nothing was done: the plan has changed; run " + typed + " again to see it");
    }
    return view;
  }

  /**
   * The subject is the value of the order's own flag, or the name of an optional flag without a
   * value, or else the argument. So a new order needs no code here.
   */
  private static String subject(Call call) {
    for (Flag flag : repeated(call)) {
      if (!flag.value().isEmpty()) {
        return call.value(flag);
      }
      if (!flag.required() && flag != Flag.WITHOUT_BACKUP) {
        return flag.longName().substring("--".length());
      }
    }
    return call.name();
  }

  private static Order.Undelete undeletion(Call call) throws CommandFailure {
    return new Order.Undelete(
        call.name(),
        call.value(Flag.PREFIX),
        call.value(Flag.NAMESPACE),
        call.value(Flag.RESOURCE),
        call.has(Flag.ALL),
        call.value(Flag.AT),
        call.has(Flag.OVERWRITE),
        call.has(Flag.FILE) ? call.path(Flag.FILE).toString() : "");
  }

  private static List<Flag> repeated(Call call) {
    return call.flags().keySet().stream()
        .filter(flag -> !NOT_REPEATED.contains(flag))
        .sorted()
        .toList();
  }

  /**
   * Sends an order to the appliance.
   *
   * @param typed the command line to repeat, which an operator copies from the answer
   */
  static OrderView order(
      Kind kind,
      String subject,
      String typed,
      Services services,
      Call call,
      Consumer<String> progress)
      throws E2dException, CommandFailure {
    Order order = new Order(kind, subject, call.value(Flag.CONFIRM), call.has(Flag.WITHOUT_BACKUP));
    OrderView view = services.requireAppliance().order(order, progress);
    return new OrderView(typed, view.done(), view.planId(), view.effects());
  }

  private static String typed(Call call) {
    StringBuilder typed = new StringBuilder(call.command().fullName());
    if (!call.name().isEmpty()) {
      typed.append(' ').append(ShellQuoting.word(call.name()));
    }
    for (Flag flag : repeated(call)) {
      typed.append(' ').append(flag.longName());
      if (!flag.value().isEmpty()) {
        typed.append(' ').append(ShellQuoting.word(call.value(flag)));
      }
    }
    return typed.toString();
  }
}
