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
import sh.crit.e2d.internal.operation.PastOrderView;
import sh.crit.e2d.internal.operation.PreparedOrder;

/** The last orders and their outcomes. Any thread. */
final class OrderLog {
  private static final Logger LOG = LoggerFactory.getLogger(OrderLog.class);
  private static final int KEPT = 20;

  private final InstantSource clock;
  private final Deque<AtomicReference<PastOrderView>> entries = new ConcurrentLinkedDeque<>();

  OrderLog(InstantSource clock) {
    this.clock = clock;
  }

  /** Carries an order out, and records its beginning and its outcome. */
  List<String> record(String order, PreparedOrder.Action action) throws E2dException {
    String time = clock.instant().toString();
    AtomicReference<PastOrderView> entry =
        new AtomicReference<>(new PastOrderView(time, order, ""));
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
          .log("the command {} failed: {}", KeyNames.hide(order), KeyNames.hide(outcome));
      throw e;
    } finally {
      entry.set(new PastOrderView(time, order, outcome));
    }
  }

  List<PastOrderView> newestFirst() {
    return entries.stream().map(AtomicReference::get).toList();
  }
}
