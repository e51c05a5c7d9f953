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
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.PastOperationView;
import sh.crit.e2d.internal.operation.PreparedOperation;

/**
 * Carries out an operator's command if it needs no confirmation, or if the operator has confirmed
 * its current plan, the list of its effects. Keeps a log of recent commands. Thread-safe.
 */
public final class Confirmations {

  private static final Logger LOG = LoggerFactory.getLogger(Confirmations.class);

  private final OperationLog log;

  public Confirmations(InstantSource clock) {
    log = new OperationLog(clock);
  }

  /** Returns the plan if it still needs confirmation; otherwise runs the action. */
  public OperationView decide(
      Operation operation, PreparedOperation prepared, PreparedOperation.Action action)
      throws E2dException {
    String commandLine = commandLine(operation);
    String id = id(commandLine, prepared);
    boolean grave = operation.kind().needsConfirmation() || prepared.grave();
    if (grave && operation.confirmation().isEmpty()) {
      return new OperationView(commandLine, false, id, prepared.effects());
    }
    if (!operation.confirmation().isEmpty() && !operation.confirmation().equals(id)) {
      throw changed(
          operation,
          "this is not the plan of confirmation '"
              + operation.confirmation()
              + "': the situation has changed since, or it was another command. Nothing was done;"
              + " check the plan again");
    }
    LOG.info("command accepted: {}", KeyNames.hide(commandLine));
    return new OperationView(commandLine, true, "", log.record(commandLine, action));
  }

  /** See {@link sh.crit.e2d.internal.node.NodeService#pastOperations}. */
  public List<PastOperationView> past() {
    return log.newestFirst();
  }

  static E2dException changed(Operation operation, String why) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "order", commandLine(operation), why);
  }

  private static String commandLine(Operation operation) {
    String verb = operation.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
    if (operation.kind() == Operation.Kind.UNDELETE) {
      return verb + " " + KeyNames.quote(operation.subject());
    }
    return operation.subject().isEmpty() ? verb : verb + " " + operation.subject();
  }

  private static String id(String commandLine, PreparedOperation prepared) {
    CRC32C sum = new CRC32C();
    sum.update((commandLine + "\n" + prepared.basis()).getBytes(StandardCharsets.UTF_8));
    return String.format(Locale.ROOT, "%08x", sum.getValue());
  }
}
