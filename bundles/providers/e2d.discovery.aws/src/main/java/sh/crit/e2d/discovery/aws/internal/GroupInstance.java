package sh.crit.e2d.discovery.aws.internal;

import javax.xml.stream.XMLStreamException;

/**
 * An EC2 instance as its autoscaling group reports it.
 *
 * @param state the lifecycle state, for example {@code Pending:Wait}
 */
record GroupInstance(String id, String group, String zone, String state) {
  static GroupInstance of(Xml item, String group) throws XMLStreamException {
    return new GroupInstance(
        item.neededText("InstanceId"),
        group,
        item.text("AvailabilityZone"),
        item.neededText("LifecycleState"));
  }

  boolean isDetached() {
    return state.equals("Detached");
  }

  boolean hasLeft() {
    return isDetached() || state.equals("Terminated");
  }

  boolean isWarmed() {
    return state.startsWith("Warmed:");
  }

  boolean isTerminating() {
    return state.startsWith("Terminating") || state.equals("Terminated");
  }

  /** Whether a lifecycle hook is currently pausing the instance. */
  boolean waits() {
    return state.endsWith(":Wait");
  }

  /** Whether the instance is in a state in which launch hooks pause it, or are about to. */
  boolean meetsLaunchHooks() {
    return state.matches("(Warmed:)?Pending(:Wait)?");
  }

  /**
   * Whether the instance is in a state in which termination hooks pause it, or are about to. These
   * hooks also pause an instance that returns to a warm pool.
   */
  boolean meetsTerminationHooks() {
    return state.matches("(Terminating|Warmed:Terminating|Warmed:Pending)(:Wait)?");
  }
}
