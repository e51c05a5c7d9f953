package sh.crit.e2d.discovery.aws.internal;

import java.util.Optional;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.MachineNotice;

/**
 * The EC2 instance that this process runs on, as the instance metadata service describes it, if
 * that service is available. Thread-safe.
 */
final class OwnInstance {
  private final Metadata metadata;
  private final OptionalRequest identity;
  private volatile MachineNotice last = MachineNotice.NONE;

  OwnInstance(Metadata metadata, LongSupplier nanos) {
    this.metadata = metadata;
    this.identity = new OptionalRequest("the instance metadata service", nanos);
  }

  /**
   * Returns the instance ID that the caller has found by looking up this node's address, if that ID
   * is valid, or else the ID from the metadata service.
   */
  Optional<String> id(String byAddress) throws E2dException {
    return Metadata.isInstanceId(byAddress)
        ? Optional.of(byAddress)
        : identity.ifAvailable(metadata::instanceId);
  }

  boolean hasMetadata() throws E2dException {
    return identity.ifAvailable(metadata::instanceId).isPresent();
  }

  MachineNotice notice() throws E2dException {
    if (!hasMetadata()) {
      return MachineNotice.NONE;
    }
    boolean interrupted =
        metadata
            .announcement("spot/instance-action")
            .filter(text -> text.contains("\"action\""))
            .isPresent();
    last =
        interrupted
            ? MachineNotice.INTERRUPTION
            : ofTarget(metadata.announcement("autoscaling/target-lifecycle-state").orElse(""));
    return last;
  }

  /** Whether the last check found a spot interruption, a termination or a move to a warm pool. */
  boolean hasNotice() {
    return last != MachineNotice.NONE;
  }

  /**
   * Converts Auto Scaling's target lifecycle state to a notice. The states Standby and Detached
   * yield no notice, because an operator uses them to keep an instance running.
   */
  private static MachineNotice ofTarget(String state) {
    return switch (state) {
      case "Terminated", "Warmed:Terminated" -> MachineNotice.TERMINATION;
      case "Warmed:Running", "Warmed:Stopped", "Warmed:Hibernated" -> MachineNotice.RESERVE;
      default -> MachineNotice.NONE;
    };
  }
}
