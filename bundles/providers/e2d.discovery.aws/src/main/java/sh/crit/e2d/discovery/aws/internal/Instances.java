package sh.crit.e2d.discovery.aws.internal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;

/** Reads instances from EC2, and collects them over several requests. */
final class Instances {
  private final AwsCalls calls;
  private final Map<String, Instance> found = new LinkedHashMap<>();

  Instances(AwsCalls calls) {
    this.calls = calls;
  }

  /**
   * An EC2 instance.
   *
   * @param name the value of its Name tag; empty if it has none
   * @param state the EC2 state, for example {@code running}
   * @param address the private IPv4 address of its first interface, or else its IPv6 address; empty
   *     if it has neither
   * @param grouped whether it has the tag that an autoscaling group gives to its instances
   */
  private record Instance(
      String id, String name, String state, String address, String zone, boolean grouped) {
    static Instance of(Xml item) throws XMLStreamException {
      String name =
          item.optional("tagSet", "item").stream()
              .filter(tag -> tag.text("key").equals("Name"))
              .map(tag -> tag.text("value"))
              .findFirst()
              .orElse("");
      String four = item.text("privateIpAddress");
      return new Instance(
          item.neededText("instanceId"),
          name,
          item.needed("instanceState").neededText("name"),
          four.isEmpty() ? item.text("ipv6Address") : four,
          item.first("availabilityZone").orElse(""),
          item.optional("tagSet", "item").stream()
              .anyMatch(tag -> tag.text("key").equals("aws:autoscaling:groupName")));
    }

    CloudMachine machine(boolean terminating) {
      if (state.equals("terminated")) {
        // Report no address for a terminated instance, because another instance may have it by now.
        return CloudMachine.gone(id);
      }
      State own =
          switch (state) {
            case "pending" -> State.STARTING;
            case "running" -> State.RUNNING;
            case "shutting-down" -> State.TERMINATING;
            default -> State.STOPPED;
          };
      return new CloudMachine(id, address, zone, terminating ? State.TERMINATING : own);
    }

    /** Returns why the instance is not a peer; empty if it is one. */
    Optional<String> whyExcluded() {
      if (!state.equals("running")) {
        return Optional.of("its state is " + state);
      }
      return address.isEmpty() ? Optional.of("it has no private address") : Optional.empty();
    }

    String label() {
      return "instance " + id + (name.isEmpty() ? "" : " (" + name + ")");
    }
  }

  /** Reads and collects all instances that match the given DescribeInstances parameters. */
  void read(Map<String, String> selection) throws E2dException {
    calls.pages(AwsService.EC2, "DescribeInstances", selection, this::page);
  }

  /**
   * Reads and collects the instances with these IDs, skipping any that EC2 does not know. The
   * request uses a filter, because a request by IDs fails as a whole if one ID is unknown.
   */
  private void readKnown(Stream<String> ids) throws E2dException {
    List<String> missing =
        ids.filter(id -> Metadata.isInstanceId(id) && !found.containsKey(id)).distinct().toList();
    for (Map<String, String> some : AwsCalls.batches("Filter.1.Value.", missing)) {
      some.put("Filter.1.Name", "instance-id");
      read(some);
    }
  }

  private String page(Xml answer) throws XMLStreamException {
    for (Xml reservation : answer.list("reservationSet", "item")) {
      for (Xml item : reservation.list("instancesSet", "item")) {
        Instance instance = Instance.of(item);
        found.put(instance.id(), instance);
      }
    }
    return answer.text("nextToken");
  }

  Set<String> ids() {
    return found.keySet();
  }

  /**
   * Returns the peers among the instances.
   *
   * @param unfit descriptions of the instances that the caller has already excluded
   */
  Answer answer(int port, List<String> unfit) {
    List<HostPort> peers = new ArrayList<>();
    List<String> leftOut = new ArrayList<>(unfit);
    for (Instance instance : found.values()) {
      instance
          .whyExcluded()
          .ifPresentOrElse(
              why -> leftOut.add(instance.label() + ": " + why),
              () -> peers.add(new HostPort(instance.address(), port)));
    }
    return new Answer(peers, leftOut);
  }

  /** Returns the IDs of the instances that may be in an autoscaling group. */
  List<String> grouped() {
    return found.values().stream()
        .filter(each -> each.grouped() && !each.state().equals("terminated"))
        .map(Instance::id)
        .toList();
  }

  /**
   * Describes the collected instances, the given autoscaling group members, and those unresponsive
   * instances that EC2 reports as terminated. Instances in a warm pool are left out.
   */
  List<CloudMachine> machines(List<GroupInstance> members, Set<String> unresponsive)
      throws E2dException {
    Map<String, CloudMachine> machines = new LinkedHashMap<>();
    found.forEach((id, instance) -> machines.put(id, instance.machine(false)));
    readKnown(Stream.concat(members.stream().map(GroupInstance::id), unresponsive.stream()));
    for (GroupInstance member : members) {
      Instance instance = found.get(member.id());
      if (member.isWarmed()) {
        machines.remove(member.id());
      } else if (instance != null) {
        machines.put(member.id(), instance.machine(member.isTerminating()));
      } else if (!member.hasLeft()) {
        State state = member.isTerminating() ? State.TERMINATING : State.STARTING;
        machines.put(member.id(), new CloudMachine(member.id(), "", member.zone(), state));
      }
    }
    for (Instance instance : found.values()) {
      if (unresponsive.contains(instance.id()) && instance.state().equals("terminated")) {
        machines.put(instance.id(), CloudMachine.gone(instance.id()));
      }
    }
    return List.copyOf(machines.values());
  }

  /**
   * Returns the state of an instance in this account and region; empty if it is unknown or in a
   * warm pool.
   */
  Optional<State> state(String id, LifecycleHooks hooks) throws E2dException {
    readKnown(Stream.of(id));
    return machines(hooks.states(new AutoScalingApi(calls), grouped()), Set.of()).stream()
        .filter(machine -> machine.id().equals(id))
        .findFirst()
        .map(CloudMachine::state);
  }
}
