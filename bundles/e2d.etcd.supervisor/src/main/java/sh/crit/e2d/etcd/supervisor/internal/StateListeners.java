package sh.crit.e2d.etcd.supervisor.internal;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;

/** The listeners for changes of etcd's state. Thread-safe. */
final class StateListeners {
  private static final Logger LOGGER = LoggerFactory.getLogger(StateListeners.class);

  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  EtcdProcess.Subscription add(Runnable listener) {
    Listener entry = new Listener(listener);
    listeners.add(entry);
    return () -> listeners.remove(entry);
  }

  /** Not a record, because a task may be registered twice and each entry needs its own identity. */
  private static final class Listener {
    private final Runnable task;

    Listener(Runnable task) {
      this.task = task;
    }
  }

  /** Calls all listeners, even if one of them fails. */
  void notifyListeners() {
    for (Listener listener : listeners) {
      try {
        listener.task.run();
      } catch (RuntimeException | Error e) {
        LOGGER.error("a listener for changes of etcd's state failed", e);
      }
    }
  }
}
