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

/** A machine, scale set or network interface. Fields that do not apply to its type are null. */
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

  /** The part of a machine's ID that follows the resource group. */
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

  /** An interface of a machine, or an address of an interface. */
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

  /** Whether a uniform set starts more machines than it keeps, as it does by default. */
  boolean overprovisions() {
    return !Boolean.FALSE.equals(properties.overprovision());
  }

  /** Whether a set has more machines than its capacity. */
  boolean isExceededBy(int machines) {
    return sku != null && sku.capacity() != null && machines > sku.capacity();
  }

  /** Whether a set has finished scaling to at least one machine. */
  boolean hasMachines() {
    return is("Succeeded") && sku != null && sku.capacity() != null && sku.capacity() > 0;
  }

  /** Whether a machine is in its set's standby pool, which is Azure's kind of warm pool. */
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
   * Returns an ID made of the lowercase path and the VM ID, because a path can be reused and Azure
   * varies its case. Empty if a part is missing.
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
   * The machine's state. A machine whose power state is not reported counts as running, just as it
   * counts as a peer.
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

  /** Whether this machine, or the machines of this set, can get a Preempt or Terminate event. */
  boolean getsNotices() {
    Details machine = Objects.requireNonNullElse(properties.virtualMachineProfile(), properties);
    return Stream.of("Spot", "Low").anyMatch(each -> each.equalsIgnoreCase(machine.priority()))
        || Optional.ofNullable(machine.scheduledEventsProfile())
            .map(EventsProfile::terminateNotificationProfile)
            .map(Notification::enable)
            .orElse(false);
  }

  /** The power state of a machine that is known to be off. */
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
   * Returns the primary part, or else the first, because a single part need not be flagged as
   * primary.
   */
  private static Optional<Part> primary(List<Part> parts) {
    List<Part> all = parts == null ? List.of() : parts;
    return all.stream()
        .filter(part -> part.properties() != null && part.properties().primary())
        .findFirst()
        .or(() -> all.stream().findFirst());
  }
}
