package sh.crit.e2d.api.model;

import java.util.Objects;

/**
 * A machine as its platform, such as a cloud provider, describes it.
 *
 * @param id the machine's ID, which is never empty and never reused
 * @param host the address that discovery lists for the running machine; empty if it has none
 * @param zone the machine's failure domain; empty if it is unknown
 */
public record CloudMachine(String id, String host, String zone, State state) {
  public CloudMachine {
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(zone, "zone");
    Objects.requireNonNull(state, "state");
    if (id.isEmpty()) {
      throw new IllegalArgumentException("a machine needs an ID");
    }
  }

  /** A machine that will never run again. */
  public static CloudMachine gone(String id) {
    return new CloudMachine(id, "", "", State.GONE);
  }

  /** The stages of a machine's lifecycle. */
  public enum State {
    /** The machine is being created or started. */
    STARTING,
    RUNNING,
    /** The platform has begun to terminate the machine, which may still be running. */
    TERMINATING,
    /**
     * The machine may run again with its disks. A discovery provider should also report this for
     * any state that it does not recognise.
     */
    STOPPED,
    /** The platform has confirmed that the machine is not running and will never run again. */
    GONE
  }
}
