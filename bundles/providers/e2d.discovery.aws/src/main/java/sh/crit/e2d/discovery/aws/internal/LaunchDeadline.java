package sh.crit.e2d.discovery.aws.internal;

import java.time.Duration;
import java.util.List;
import sh.crit.e2d.discovery.aws.internal.AutoScalingApi.Hook;

/**
 * Decides when a node that cannot join lets its launch hook time out. Otherwise, heartbeats could
 * hold the launch for 100 times the hook's timeout, and the cancellation of an instance refresh
 * would wait that long.
 */
final class LaunchDeadline {
  /**
   * How long a node may take to join. Together with the boot time, this stays below the 15 minutes
   * that Terraform waits for the cancellation of an instance refresh.
   */
  private static final Duration TIME_TO_JOIN = Duration.ofMinutes(12);

  /**
   * How long a learner may take to catch up before it counts as stalled. This is enough to copy 8
   * GB at about 1 MB/s.
   */
  static final Duration TIME_TO_COPY = Duration.ofHours(2);

  private static final Duration ALWAYS_EXTENDED = Duration.ofMinutes(2);

  private LaunchDeadline() {}

  /**
   * Whether another heartbeat would extend the hook beyond the time to join. A hook whose default
   * result is CONTINUE has no deadline, because an instance refresh would go on to terminate a
   * healthy member.
   */
  static boolean isReached(Hook hook, Duration waited) {
    return hook.launch()
        && hook.abandons()
        && waited.compareTo(ALWAYS_EXTENDED) > 0
        && waited.plusSeconds(hook.timeoutSeconds()).compareTo(TIME_TO_JOIN) > 0;
  }

  /**
   * Whether the deadline applies, which requires that most other instances are in service.
   * Otherwise this node may be restoring a backup or waiting for an operator, and its replacement
   * would only start over.
   */
  static boolean appliesTo(GroupInstance self, List<GroupInstance> group) {
    List<GroupInstance> others =
        group.stream().filter(each -> !each.id().equals(self.id())).toList();
    long inService = others.stream().filter(each -> each.state().equals("InService")).count();
    return !self.isWarmed() && 2 * inService > others.size();
  }
}
