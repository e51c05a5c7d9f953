package sh.crit.e2d.gossip.internal;

import java.util.Collection;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.VERIFY_SUSPECT2;

/**
 * Probes a suspected node before the group excludes it. JGroups polls for suspects every second;
 * this subclass polls only while there are any.
 */
final class SuspectCheck extends VERIFY_SUSPECT2 {
  private boolean looking;

  /**
   * @param millis the time that a node has to answer
   */
  SuspectCheck(long millis) {
    // Use the ID of the JGroups superclass, so that other nodes see the standard protocol.
    setId(ClassConfigurator.getProtocolId(VERIFY_SUSPECT2.class));
    setTimeout(millis);
  }

  @Override
  public synchronized void start() {
    running = true;
  }

  @Override
  protected synchronized void addSuspects(Collection<Address> nodes) {
    super.addSuspects(nodes);
    scheduleCheck();
  }

  private synchronized void scheduleCheck() {
    if (!looking && !suspects.isEmpty()) {
      looking = true;
      Future<?> _ = timer.schedule(this::checkSuspects, timeout, TimeUnit.MILLISECONDS);
    }
  }

  private void checkSuspects() {
    synchronized (this) {
      looking = false;
    }
    try {
      run();
    } finally {
      scheduleCheck();
    }
  }
}
