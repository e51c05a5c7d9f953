package sh.crit.e2d.discovery.aws.internal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.stream.XMLStreamException;
import sh.crit.e2d.api.error.E2dException;

/** A client for the AWS Auto Scaling API. */
record AutoScalingApi(AwsCalls calls) {
  static final String INSTANCES = "DescribeAutoScalingInstances";
  static final String GROUPS = "DescribeAutoScalingGroups";
  static final String HOOKS = "DescribeLifecycleHooks";
  static final String COMPLETE = "CompleteLifecycleAction";
  static final String HEARTBEAT = "RecordLifecycleActionHeartbeat";
  private static final int DEFAULT_TIMEOUT_SECONDS = 3600;

  /** An autoscaling group. {@code healthChecks} is a comma-separated list of check types. */
  record Group(List<GroupInstance> instances, String healthChecks) {}

  /**
   * A lifecycle hook.
   *
   * @param launch whether it pauses launches; otherwise it pauses terminations
   * @param abandons whether the instance is terminated when the hook times out
   */
  record Hook(String name, boolean launch, boolean abandons, int timeoutSeconds) {}

  /** Returns those of the given instances that belong to an autoscaling group. */
  List<GroupInstance> instances(List<String> ids) throws E2dException {
    List<GroupInstance> found = new ArrayList<>();
    for (Map<String, String> some : AwsCalls.batches("InstanceIds.member.", ids)) {
      found.addAll(
          list(
              INSTANCES,
              some,
              "AutoScalingInstances",
              item ->
                  Optional.of(GroupInstance.of(item, item.neededText("AutoScalingGroupName")))
                      .filter(instance -> ids.contains(instance.id()))));
    }
    return found;
  }

  Optional<GroupInstance> instance(String id) throws E2dException {
    return instances(List.of(id)).stream().findFirst();
  }

  Optional<Group> group(String name) throws E2dException {
    Map<String, String> parameters = Map.of("AutoScalingGroupNames.member.1", name);
    return list(GROUPS, parameters, "AutoScalingGroups", item -> readGroup(item, name)).stream()
        .findFirst();
  }

  private static Optional<Group> readGroup(Xml item, String name) throws XMLStreamException {
    if (!item.neededText("AutoScalingGroupName").equals(name)) {
      return Optional.empty();
    }
    List<GroupInstance> instances = new ArrayList<>();
    for (Xml instance : item.list("Instances", "member")) {
      instances.add(GroupInstance.of(instance, name));
    }
    return Optional.of(new Group(instances, item.text("HealthCheckType")));
  }

  /** Returns the group's lifecycle hooks whose names begin with "e2d". Other tools own the rest. */
  List<Hook> hooks(String group) throws E2dException {
    return list(
        HOOKS, Map.of("AutoScalingGroupName", group), "LifecycleHooks", AutoScalingApi::readHook);
  }

  private static Optional<Hook> readHook(Xml item) throws XMLStreamException {
    String name = item.neededText("LifecycleHookName");
    if (!name.startsWith("e2d")) {
      return Optional.empty();
    }
    boolean launch = item.neededText("LifecycleTransition").endsWith("_LAUNCHING");
    String timeout = item.text("HeartbeatTimeout");
    int seconds =
        timeout.matches("[0-9]{1,9}") ? Integer.parseInt(timeout) : DEFAULT_TIMEOUT_SECONDS;
    return Optional.of(
        new Hook(name, launch, !item.text("DefaultResult").equals("CONTINUE"), seconds));
  }

  /**
   * Sends {@link #COMPLETE} or {@link #HEARTBEAT} for a lifecycle hook.
   *
   * @return false if the instance is not waiting in that hook
   */
  boolean signal(String action, GroupInstance instance, String hook) throws E2dException {
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("AutoScalingGroupName", instance.group());
    parameters.put("InstanceId", instance.id());
    parameters.put("LifecycleHookName", hook);
    if (action.equals(COMPLETE)) {
      parameters.put("LifecycleActionResult", "CONTINUE");
    }
    try {
      return calls.ask(AwsService.AUTO_SCALING, action, parameters, answer -> true);
    } catch (E2dException e) {
      if (AwsErrors.isInvalid(e)) {
        return false;
      }
      throw e;
    }
  }

  private <T> List<T> list(
      String action,
      Map<String, String> parameters,
      String list,
      AwsCalls.Reading<Optional<T>> reading)
      throws E2dException {
    List<T> items = new ArrayList<>();
    calls.pages(
        AwsService.AUTO_SCALING,
        action,
        parameters,
        answer -> {
          Xml result = answer.needed(action + "Result");
          for (Xml item : result.list(list, "member")) {
            reading.of(item).ifPresent(items::add);
          }
          return result.text("NextToken");
        });
    return items;
  }
}
