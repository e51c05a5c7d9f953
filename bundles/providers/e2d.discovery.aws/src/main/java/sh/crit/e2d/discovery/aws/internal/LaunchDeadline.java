package sh.crit.e2d.discovery.aws.internal;

import java.time.Duration;
import java.util.List;
import sh.crit.e2d.discovery.aws.internal.AutoScalingApi.Hook;

/**
 * Decides when a node that cannot join the cluster stops extending its Auto Scaling launch hook, so
 * that the hook times out. Otherwise, heartbeats could pause the launch for 100 times the hook's
 * timeout, and the cancellation of an instance refresh would wait that long.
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
   * Whether another heartbeat would extend a launch hook beyond TIME_TO_JOIN. A hook whose default
   * result is CONTINUE has no deadline: if it timed out, an instance refresh would go on to
   * terminate a healthy member.
   */
  static boolean isReached(Hook hook, Duration waited) {
    return hook.launch()
        && hook.abandons()
        && waited.compareTo(ALWAYS_EXTENDED) > 0
        && waited.plusSeconds(hook.timeoutSeconds()).compareTo(TIME_TO_JOIN) > 0;
  }

  /**
   * Whether the deadline applies, which requires that most other instances of the group are in
   * service. If they are not, this node may be restoring a backup or waiting for an operator, and a
   * replacement instance would only start over.
   */
  static boolean appliesTo(GroupInstance self, List<GroupInstance> group) {
    List<GroupInstance> others =
        group.stream().filter(each -> !each.id().equals(self.id())).toList();
    long inService = others.stream().filter(each -> each.state().equals("InService")).count();
    return !self.isWarmed() && 2 * inService > others.size();
  }
}
