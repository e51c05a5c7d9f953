package sh.crit.e2d.core.internal.engine.owner;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.core.internal.engine.discovery.MachineId;
import sh.crit.e2d.core.internal.state.OwnerMemory;
import sh.crit.e2d.ownership.node.HomeMachine;
import sh.crit.e2d.ownership.record.StoreOwnership;

/**
 * The dependencies that the engine needs to find out which cluster owns its backup store.
 *
 * @param service supplies the ownership protocol; empty until the OSGi bundle for backups has
 *     started
 * @param site an ID that distinguishes networks with the same addresses; may be empty
 * @param fingerprint identifies this machine if there is no site ID; may be empty
 * @param boot the kernel's boot ID; may be empty
 * @param loadedClasses counts the classes that this process has loaded
 */
public record OwnerParts(
    Supplier<Optional<StoreOwnership>> service,
    OwnerMemory memory,
    String site,
    String fingerprint,
    String boot,
    LongSupplier loadedClasses) {
  private static final Path KUBERNETES =
      Path.of("/var/run/secrets/kubernetes.io/serviceaccount/ca.crt");

  /** Creates the parts for the local machine. */
  public static OwnerParts ofThisMachine(
      Supplier<Optional<StoreOwnership>> service, OwnerMemory memory, String peerUrl) {
    String site = siteOf(peerUrl);
    return new OwnerParts(
        service,
        memory,
        site,
        site.isEmpty() ? MachineId.fingerprint() : "",
        MachineId.read(Path.of("/proc/sys/kernel/random/boot_id"), ""),
        () -> ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount());
  }

  /** Converts a peer URL to the address under which the backup store records its owner's nodes. */
  String address(String peerUrl) {
    return peerUrl.substring(peerUrl.indexOf("://") + 3) + (site.isEmpty() ? "" : " " + site);
  }

  /** Returns this node's address and fingerprint, which distinguish it from a clone of its disk. */
  HomeMachine home(String peerUrl) {
    return HomeMachine.of(address(peerUrl), fingerprint);
  }

  /**
   * Returns an ID of the machine or the Kubernetes cluster if the address alone is ambiguous. Every
   * machine has the same loopback addresses, and the pods of a Helm chart have the same names in
   * every Kubernetes cluster.
   */
  private static String siteOf(String peerUrl) {
    if (peerUrl.matches(".*://(127\\.[\\d.]+|localhost|\\[::1]):\\d+")) {
      return MachineId.read(
          Path.of("/etc/machine-id"), MachineId.read(Path.of("/proc/sys/kernel/hostname"), ""));
    }
    return Files.exists(KUBERNETES) ? MachineId.read(KUBERNETES, "") : "";
  }
}
