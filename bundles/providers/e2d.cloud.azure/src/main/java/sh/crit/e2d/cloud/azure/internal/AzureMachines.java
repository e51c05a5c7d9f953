package sh.crit.e2d.cloud.azure.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.discovery.PeerSearch;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Reply;

/** Adds virtual machines of one resource group to the results of a peer search. */
final class AzureMachines {
  static final String COMPUTE = "?api-version=2024-07-01";
  static final String WITH_STATE = COMPUTE + "&$expand=instanceView";
  static final String SETS = "/providers/Microsoft.Compute/virtualMachineScaleSets";
  static final String MACHINES = "/providers/Microsoft.Compute/virtualMachines";
  private static final String NETWORK = "?api-version=2024-05-01";

  /** The last Network API version that supports the network interfaces of uniform scale sets. */
  static final String UNIFORM_NETWORK = "?api-version=2018-10-01";

  private final ResourceManager api;
  private final PeerSearch search;
  private final String group;
  private final Map<String, AzureResource> interfaces =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Set<String> added = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
  private boolean listed;

  /**
   * @param group the path of the resource group
   */
  AzureMachines(ResourceManager api, PeerSearch search, String group) {
    this.api = api;
    this.search = search;
    this.group = group;
  }

  /**
   * Adds the machines of a scale set. The machines of a flexible set are ordinary virtual machines,
   * while those of a uniform set have their own resource type.
   *
   * @param asPeers whether the machines may bootstrap a cluster, in which case discovery waits
   *     until overprovisioned machines are deleted
   */
  void addSet(AzureResource set, boolean asPeers) throws E2dException {
    api.events().consider(set);
    if (set.isFlexible()) {
      addFlexible(set);
      return;
    }
    List<AzureResource> machines = api.list(search, set.id() + "/virtualMachines", WITH_STATE);
    if (asPeers && set.overprovisions()) {
      awaitExtras(set, machines);
    }
    know(api.interfacesOf(search, set));
    for (AzureResource machine : machines) {
      add(machine, UNIFORM_NETWORK);
    }
  }

  /**
   * Adds the machines of a flexible scale set. If the list is unexpectedly empty, the search is
   * marked as incomplete, because Azure may omit machines that the caller is not allowed to read
   * instead of returning an error.
   */
  private void addFlexible(AzureResource set) throws E2dException {
    String filter = HttpApi.encoded("'virtualMachineScaleSet/id' eq '" + set.id() + "'");
    List<AzureResource> machines =
        api.list(search, group + MACHINES, WITH_STATE + "&$filter=" + filter);
    if (machines.isEmpty() && set.hasMachines()) {
      search.mayLack(
          search.failure(
              ErrorCode.UNREACHABLE,
              "lists none of the machines of the scale set "
                  + Reply.line(set.name())
                  + "; check that this node has the role Reader for the whole resource group"));
    }
    for (AzureResource machine : machines) {
      addOrdinary(machine);
    }
  }

  boolean contains(AzureResource machine) {
    return added.contains(machine.id());
  }

  /**
   * Fails or marks the search as incomplete while a scale set may have overprovisioned machines.
   * Azure deletes these extra machines once enough have started, and does not say which they are.
   * If they were initial members, their deletion would break the quorum. If extra machines
   * certainly exist, no peers are returned at all, so that they cannot join a cluster either.
   */
  private void awaitExtras(AzureResource set, List<AzureResource> machines) throws E2dException {
    boolean changing = set.is("Creating", "Updating");
    boolean extras = set.isExceededBy(machines.size());
    E2dException unsettled =
        search.failure(
            ErrorCode.REFUSED_FOR_NOW,
            "is changing the scale set "
                + Reply.line(set.name())
                + ", and may delete overprovisioned machines; wait, or set overprovision to false");
    if (changing && extras) {
      throw unsettled;
    }
    if (changing || extras || machines.stream().anyMatch(each -> each.is("Creating", "Deleting"))) {
      search.mayLack(unsettled);
    }
  }

  void addOrdinary(AzureResource machine) throws E2dException {
    if (!listed) {
      know(api.list(search, group + "/providers/Microsoft.Network/networkInterfaces", NETWORK));
      listed = true;
    }
    add(machine, NETWORK);
  }

  private void know(List<AzureResource> found) {
    found.forEach(each -> interfaces.put(each.id(), each));
  }

  private void add(AzureResource machine, String networkVersion) throws E2dException {
    added.add(machine.id());
    api.events().consider(machine);
    api.noteRegion(machine);
    String name = "machine " + machine.name();
    if (machine.isPooled()) {
      search.leaveOut(name, "it is in a standby pool");
      return;
    }
    Optional<String> address;
    try {
      address = primaryInterface(machine, networkVersion).flatMap(AzureResource::address);
    } catch (E2dException e) {
      search.mayLack(e);
      return;
    }
    search.describe(machine.machineId(), address, machine.zone(), machine.state());
    if (machine.off().isPresent()) {
      search.leaveOut(name, "its state is " + machine.off().get());
    } else if (address.isPresent()) {
      search.add(address.get());
    } else {
      search.leaveOut(name, "it has no private address");
    }
  }

  /**
   * Returns a machine's primary network interface. An interface that was not in the list is
   * requested by its ID, because it may be new, deleted, or in another resource group.
   */
  private Optional<AzureResource> primaryInterface(AzureResource machine, String version)
      throws E2dException {
    Optional<String> id = machine.networkInterface();
    Optional<AzureResource> known = id.map(interfaces::get);
    boolean needed = id.isPresent() && machine.off().isEmpty();
    if (known.isPresent() || !needed) {
      return known;
    }
    Optional<AzureResource> found = api.find(search, id.get(), version);
    if (found.isEmpty() && !machine.isDefunct()) {
      throw search.failure(
          ErrorCode.UNREACHABLE, "does not list the interface of " + Reply.line(machine.name()));
    }
    return found;
  }
}
