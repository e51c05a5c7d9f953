package sh.crit.e2d.gossip.internal;

import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.ViewId;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.MERGE3;

/**
 * Merges JGroups groups that have formed separately. Groups find each other within about three
 * seconds. The search runs thirty times less often while this group seems to contain all nodes.
 */
final class Merger extends MERGE3 {
  private static final long INTERVAL_MILLIS = 1_000;
  private static final int SLOWER_AT_REST = 30;

  /** How long the other groups may take to send their views, even from another continent. */
  private static final long ANSWER_MILLIS = 1_000;

  private boolean resting;

  Merger() {
    // Use the ID of MERGE3, so that other nodes see JGroups' standard protocol.
    setId(ClassConfigurator.getProtocolId(MERGE3.class));
    rest(false);
  }

  /**
   * Slows the search for other groups down if this group contains all nodes, or else restores its
   * normal rate immediately. A view change also restores the normal rate.
   */
  synchronized void rest(boolean complete) {
    boolean resumes = resting && !complete;
    resting = complete;
    long millis = INTERVAL_MILLIS * (complete ? SLOWER_AT_REST : 1);
    min_interval = millis / 2;
    setMaxInterval(millis);
    // JGroups waits for the other groups' views for a tenth of the check interval.
    setCheckInterval(10 * ANSWER_MILLIS);
    if (resumes && isInfoSenderRunning()) {
      stopInfoSender();
      stopViewConsistencyChecker();
      startInfoSender();
      startViewConsistencyChecker();
    }
  }

  /**
   * Schedules JGroups' consistency check by the search interval. JGroups would use the check
   * interval, which this class sets only to control how long it waits for answers.
   */
  @Override
  protected synchronized void startViewConsistencyChecker() {
    if (!isViewConsistencyCheckerRunning()) {
      view_consistency_checker =
          timer.scheduleWithDynamicInterval(
              new ViewConsistencyChecker() {
                @Override
                public long nextInterval() {
                  return computeCheckInterval();
                }
              });
    }
  }

  /**
   * Restores the normal search rate when another node reports a different view, because that node
   * needs this group to take part in the merge without delay.
   */
  @Override
  protected void addInfo(Address sender, ViewId theirs, String name, PhysicalAddress address) {
    super.addInfo(sender, theirs, name, address);
    View own = view;
    if (own != null && !sender.equals(local_addr) && !own.getViewId().equals(theirs)) {
      rest(false);
    }
  }

  @Override
  public Object down(Event event) {
    if (event.getType() == Event.VIEW_CHANGE) {
      rest(false);
    }
    return super.down(event);
  }
}
