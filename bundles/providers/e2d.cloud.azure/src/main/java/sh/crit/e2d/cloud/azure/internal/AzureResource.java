package sh.crit.e2d.cloud.azure.internal;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.spi.discovery.MachineCensus;

/**
 * A virtual machine, scale set or network interface, as Azure's API describes it. Fields that do
 * not apply to the resource's type are null.
 */
record AzureResource(
    String id,
    String name,
    String location,
    List<String> zones,
    Map<String, String> tags,
    Sku sku,
    Details properties) {
  /**
   * The power states of a machine that is off. In all other states a machine runs, or soon will,
   * and may have etcd's data.
   */
  private static final Pattern OFF = Pattern.compile("PowerState/(stopp|deallocat)(ing|ed)");

  /** The part of a machine's resource path that follows the resource group. */
  static final String PROVIDER = "/providers/microsoft.compute/";

  record EventsProfile(Notification terminateNotificationProfile) {}

  record Notification(boolean enable) {}

  record Sku(Integer capacity) {}

  record Details(
      String vmId,
      String priority,
      EventsProfile scheduledEventsProfile,
      Details virtualMachineProfile,
      String orchestrationMode,
      Boolean overprovision,
      String provisioningState,
      InstanceView instanceView,
      NetworkProfile networkProfile,
      List<Part> ipConfigurations) {}

  record InstanceView(List<PowerStatus> statuses, boolean isVMInStandbyPool) {}

  record PowerStatus(String code) {}

  record NetworkProfile(List<Part> networkInterfaces) {}

  /** A network interface of a machine, or an IP configuration of a network interface. */
  record Part(String id, PartDetails properties) {}

  record PartDetails(boolean primary, String privateIPAddress) {}

  AzureResource {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(properties, "properties");
  }

  /** Whether the resource has all these tags. Tag names are not case-sensitive, but values are. */
  boolean has(Map<String, String> wanted) {
    Map<String, String> own = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    own.putAll(tags == null ? Map.of() : tags);
    return wanted.entrySet().stream().allMatch(tag -> tag.getValue().equals(own.get(tag.getKey())));
  }

  boolean isFlexible() {
    return "Flexible".equalsIgnoreCase(properties.orchestrationMode());
  }

  /** Whether a uniform scale set starts extra machines and later deletes them (the default). */
  boolean overprovisions() {
    return !Boolean.FALSE.equals(properties.overprovision());
  }

  /** Whether the given number of machines exceeds this scale set's capacity. */
  boolean isExceededBy(int machines) {
    return sku != null && sku.capacity() != null && machines > sku.capacity();
  }

  /** Whether this scale set is fully provisioned and has a capacity of at least one machine. */
  boolean hasMachines() {
    return is("Succeeded") && sku != null && sku.capacity() != null && sku.capacity() > 0;
  }

  /** Whether a machine is in its scale set's standby pool (Azure's term for a warm pool). */
  boolean isPooled() {
    return properties.instanceView() != null && properties.instanceView().isVMInStandbyPool();
  }

  /** Whether a machine has no power state because its creation failed or it is being deleted. */
  boolean isDefunct() {
    return is("Failed", "Deleting") && power().isEmpty();
  }

  /** Whether the resource is in one of these provisioning states. */
  boolean is(String... provisioningStates) {
    return Stream.of(provisioningStates)
        .anyMatch(state -> state.equalsIgnoreCase(properties.provisioningState()));
  }

  /**
   * Returns e2d's ID for a machine, or an empty string if a part of it is missing. The ID combines
   * the resource path, in lowercase because Azure varies its case, with the unique VM ID, because a
   * path can be reused.
   */
  String machineId() {
    String[] parts = (id + "/" + properties.vmId()).toLowerCase(Locale.ROOT).split(PROVIDER, 2);
    return properties.vmId() == null || parts.length < 2
        ? ""
        : MachineCensus.id(parts[0], parts[1]);
  }

  /** The zone in the format that Kubernetes uses, such as {@code westeurope-2}. */
  String zone() {
    return zones == null || zones.isEmpty() ? "" : location + "-" + zones.get(0);
  }

  /**
   * Returns the machine's state. If Azure reports no power state, the machine is assumed to be
   * running, unless it is being created or deleted.
   */
  State state() {
    if (is("Deleting")) {
      return State.TERMINATING;
    }
    return switch (power().orElse("")) {
      case "" -> is("Creating") ? State.STARTING : State.RUNNING;
      case "PowerState/starting" -> State.STARTING;
      case "PowerState/running" -> State.RUNNING;
      default -> State.STOPPED;
    };
  }

  /** Whether {@link #state} is what Azure reports, and not an assumption. */
  boolean hasKnownState() {
    return is("Deleting") || power().filter(code -> !code.equals("PowerState/unknown")).isPresent();
  }

  /** The resource's subscription and location. */
  String region() {
    return (id.replaceFirst("(?i)resourceGroups/.*", "") + location).toLowerCase(Locale.ROOT);
  }

  /** Whether this machine, or this scale set's machines, can get a Preempt or Terminate event. */
  boolean getsNotices() {
    Details machine = Objects.requireNonNullElse(properties.virtualMachineProfile(), properties);
    return Stream.of("Spot", "Low").anyMatch(each -> each.equalsIgnoreCase(machine.priority()))
        || Optional.ofNullable(machine.scheduledEventsProfile())
            .map(EventsProfile::terminateNotificationProfile)
            .map(Notification::enable)
            .orElse(false);
  }

  /** Returns the power state if the machine is known to be off, and otherwise empty. */
  Optional<String> off() {
    return power().filter(OFF.asMatchPredicate());
  }

  private Optional<String> power() {
    return Stream.ofNullable(properties.instanceView())
        .flatMap(view -> Stream.ofNullable(view.statuses()))
        .flatMap(List::stream)
        .map(status -> String.valueOf(status.code()))
        .filter(code -> code.startsWith("PowerState/"))
        .findFirst();
  }

  /** The ID of a machine's primary interface. */
  Optional<String> networkInterface() {
    return Optional.ofNullable(properties.networkProfile())
        .flatMap(profile -> primary(profile.networkInterfaces()))
        .map(Part::id);
  }

  /** The primary private address of an interface. */
  Optional<String> address() {
    return primary(properties.ipConfigurations())
        .map(Part::properties)
        .map(PartDetails::privateIPAddress);
  }

  /**
   * Returns the entry that is flagged as primary, or else the first one, because Azure may omit the
   * flag if there is only one entry.
   */
  private static Optional<Part> primary(List<Part> parts) {
    List<Part> all = parts == null ? List.of() : parts;
    return all.stream()
        .filter(part -> part.properties() != null && part.properties().primary())
        .findFirst()
        .or(() -> all.stream().findFirst());
  }
}
