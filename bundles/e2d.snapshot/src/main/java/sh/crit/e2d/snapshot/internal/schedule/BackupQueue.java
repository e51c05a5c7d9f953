package sh.crit.e2d.snapshot.internal.schedule;

import java.util.concurrent.atomic.AtomicReference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.rules.BackupPolicy;
import sh.crit.e2d.snapshot.internal.rules.BackupPolicy.Action;

/** Queues the backup requests for the leader's node. Thread-safe, and a request never blocks. */
public final class BackupQueue {
  /** The last request, which stays pending until a backup that began after it has succeeded. */
  private final AtomicReference<Request> pending = new AtomicReference<>();

  private volatile boolean running;
  private volatile Runnable wake = () -> {};

  private record Request(BackupCause cause) {}

  public interface Maker {
    void make(BackupCause cause) throws E2dException;
  }

  public void wakes(Schedule schedule) {
    wake = schedule::soon;
  }

  /** Requests a backup, and returns whether the caller has to {@link #serve} the request now. */
  public boolean request(BackupCause cause) {
    Action action = BackupPolicy.ofLeader(cause, running);
    if (action == Action.BACK_UP_SOON || action == Action.BACK_UP_NOW) {
      pending.set(new Request(cause));
    }
    if (action == Action.BACK_UP_SOON || action == Action.CHECK_SOON) {
      wake.run();
    }
    return action == Action.BACK_UP_NOW;
  }

  /** Calls the maker with the requested cause, or with the regular cause if there is no request. */
  public void serve(BackupCause regular, Maker maker) throws E2dException {
    Request request = pending.get();
    running = true;
    try {
      maker.make(request == null ? regular : request.cause());
      pending.compareAndSet(request, null);
    } finally {
      running = false;
    }
  }
}
