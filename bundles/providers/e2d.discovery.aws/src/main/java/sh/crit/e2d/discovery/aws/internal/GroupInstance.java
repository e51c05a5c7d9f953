package sh.crit.e2d.discovery.aws.internal;

import javax.xml.stream.XMLStreamException;

/**
 * An instance as its autoscaling group sees it.
 *
 * @param state for example {@code Pending:Wait}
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

  /** Whether a hook currently holds the instance. */
  boolean waits() {
    return state.endsWith(":Wait");
  }

  /** Whether launch hooks hold the instance, or are about to. */
  boolean meetsLaunchHooks() {
    return state.matches("(Warmed:)?Pending(:Wait)?");
  }

  /**
   * Whether termination hooks hold the instance, or are about to. They also hold an instance that
   * returns to a warm pool.
   */
  boolean meetsTerminationHooks() {
    return state.matches("(Terminating|Warmed:Terminating|Warmed:Pending)(:Wait)?");
  }
}
