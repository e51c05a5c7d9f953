package sh.crit.e2d.shell.internal.command;

import java.util.List;
import java.util.Optional;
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
  private static final String EVERY_MEMBER = "all";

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
    String subject = subject(call);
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

  private static String subject(Call call) {
    if (call.has(Flag.ALL) || call.has(Flag.FORCE)) {
      return call.has(Flag.ALL) ? EVERY_MEMBER : "force";
    }
    return call.has(Flag.FROM) ? call.value(Flag.FROM) : call.name();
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
    for (Flag flag : List.of(Flag.NEW, Flag.FROM, Flag.ALL, Flag.FORCE, Flag.WITHOUT_BACKUP)) {
      if (call.has(flag)) {
        typed.append(' ').append(flag.longName());
        if (!flag.value().isEmpty()) {
          typed.append(' ').append(ShellQuoting.word(call.value(flag)));
        }
      }
    }
    return typed.toString();
  }
}
