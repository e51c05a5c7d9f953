package sh.crit.e2d.core.internal.operation;

import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.operation.Order;
import sh.crit.e2d.internal.operation.OrderView;
import sh.crit.e2d.internal.operation.PastOrderView;
import sh.crit.e2d.internal.operation.PreparedOrder;

/**
 * Carries an order out if it needs no confirmation, or if its plan is the one that the operator has
 * confirmed. Remembers the last orders. Any thread may call.
 */
public final class Confirmations {

  private static final Logger LOG = LoggerFactory.getLogger(Confirmations.class);

  private final OrderLog log;

  public Confirmations(InstantSource clock) {
    log = new OrderLog(clock);
  }

  /** Returns the plan, or runs the action and returns its result. */
  public OrderView decide(Order order, PreparedOrder prepared, PreparedOrder.Action action)
      throws E2dException {
    String commandLine = commandLine(order);
    String id = id(commandLine, prepared);
    boolean grave = order.kind().needsConfirmation() || prepared.grave();
    if (grave && order.confirmation().isEmpty()) {
      return new OrderView(commandLine, false, id, prepared.effects());
    }
    if (!order.confirmation().isEmpty() && !order.confirmation().equals(id)) {
      throw changed(
          order,
          "this is not the plan of confirmation '"
              + order.confirmation()
              + "': the situation has changed since, or it was another command. Nothing was done;"
              + " check the plan again");
    }
    LOG.info("command accepted: {}", KeyNames.hide(commandLine));
    return new OrderView(commandLine, true, "", log.record(commandLine, action));
  }

  /** Like {@link sh.crit.e2d.internal.node.NodeService#pastOrders}. */
  public List<PastOrderView> past() {
    return log.newestFirst();
  }

  static E2dException changed(Order order, String why) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "order", commandLine(order), why);
  }

  private static String commandLine(Order order) {
    String verb = order.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
    if (order.kind() == Order.Kind.UNDELETE) {
      return verb + " " + KeyNames.quote(order.subject());
    }
    return order.subject().isEmpty() ? verb : verb + " " + order.subject();
  }

  private static String id(String commandLine, PreparedOrder prepared) {
    CRC32C sum = new CRC32C();
    sum.update((commandLine + "\n" + prepared.basis()).getBytes(StandardCharsets.UTF_8));
    return String.format(Locale.ROOT, "%08x", sum.getValue());
  }
}
