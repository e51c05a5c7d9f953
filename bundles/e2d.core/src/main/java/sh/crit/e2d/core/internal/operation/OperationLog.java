package sh.crit.e2d.core.internal.operation;

import java.time.InstantSource;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.operation.PastOperationView;
import sh.crit.e2d.internal.operation.PreparedOperation;

/** A log of the operator's most recent commands and their outcomes. Thread-safe. */
final class OperationLog {
  private static final Logger LOG = LoggerFactory.getLogger(OperationLog.class);
  private static final int KEPT = 20;

  private final InstantSource clock;
  private final Deque<AtomicReference<PastOperationView>> entries = new ConcurrentLinkedDeque<>();

  OperationLog(InstantSource clock) {
    this.clock = clock;
  }

  /** Runs a command's action, and records its start time and its outcome. */
  List<String> record(String operation, PreparedOperation.Action action) throws E2dException {
    String time = clock.instant().toString();
    AtomicReference<PastOperationView> entry =
        new AtomicReference<>(new PastOperationView(time, operation, ""));
    entries.addFirst(entry);
    if (entries.size() > KEPT) {
      entries.pollLast();
    }
    String outcome = "failed";
    try {
      List<String> effects = action.run();
      outcome = "done";
      return effects;
    } catch (E2dException e) {
      outcome = e.getMessage();
      LOG.atInfo()
          .addKeyValue("operation", e.operation())
          .log("the command {} failed: {}", KeyNames.hide(operation), KeyNames.hide(outcome));
      throw e;
    } finally {
      entry.set(new PastOperationView(time, operation, outcome));
    }
  }

  List<PastOperationView> newestFirst() {
    return entries.stream().map(AtomicReference::get).toList();
  }
}
