package sh.crit.e2d.discovery.aws.internal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.xml.stream.XMLStreamException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.PartialAnswer;

/**
 * The running instances of an autoscaling group: the configured one, or that of this instance.
 *
 * <p>An instance that the group holds back, replaces or calls unhealthy may be the one that has the
 * data. If it were left out, its replacements could found a second cluster beside it.
 *
 * <p>Instances in standby, behind a lifecycle hook or unhealthy count as peers, because they may
 * hold data.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=aws/autoscaling-group")
public final class AutoScalingGroup implements DiscoveryProvider {
  private static final int AT_ONCE = 100;

  private static final Set<String> GONE = Set.of("Terminated", "Detached");

  private final AwsEnvironment platform;

  /** Uses the environment of this process. */
  @Activate
  public AutoScalingGroup() {
    this(AwsEnvironment.real());
  }

  AutoScalingGroup(AwsEnvironment platform) {
    this.platform = platform;
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    try (AwsCalls calls = new AwsCalls(platform, query.deadline())) {
      String wanted = query.matches().getOrDefault("name", "").strip();
      String name = wanted.isEmpty() ? own(calls) : wanted;
      List<String> unfit = new ArrayList<>();
      List<String> ids = members(calls, name, unfit);
      Instances instances = new Instances(calls);
      for (int from = 0; from < ids.size(); from += AT_ONCE) {
        List<String> some = ids.subList(from, Math.min(from + AT_ONCE, ids.size()));
        instances.read(numbered("InstanceId.", some));
      }
      Answer found = instances.answer(query.defaultPort(), unfit);
      requireAll(name, ids, instances.ids(), found);
      return found;
    }
  }

  /**
   * The answer would be incomplete without an instance that EC2 does not list yet, which may be an
   * important peer.
   */
  private static void requireAll(String name, List<String> ids, Set<String> listed, Answer found)
      throws E2dException {
    Optional<String> missing = ids.stream().filter(id -> !listed.contains(id)).findFirst();
    if (missing.isPresent() || listed.size() > ids.size()) {
      throw new E2dException(
          ErrorCode.UNREACHABLE,
          "discovery.aws",
          name,
          "EC2 does not list all instances that autoscaling group '"
              + name
              + "' has"
              + missing.map(id -> ": not of " + id).orElse(", but of others"),
          ids.containsAll(listed) ? new PartialAnswer(found) : null);
    }
  }

  /** Returns the group of this instance. */
  private String own(AwsCalls calls) throws E2dException {
    String id = platform.instanceId();
    List<String> names = new ArrayList<>();
    calls.pages(
        AwsService.AUTO_SCALING,
        "DescribeAutoScalingInstances",
        numbered("InstanceIds.member.", List.of(id)),
        answer -> {
          Xml result = answer.needed("DescribeAutoScalingInstancesResult");
          for (Xml instance : result.list("AutoScalingInstances", "member")) {
            if (instance.neededText("InstanceId").equals(id)) {
              names.add(instance.neededText("AutoScalingGroupName"));
            }
          }
          return result.text("NextToken");
        });
    if (names.isEmpty()) {
      throw failure(
          ErrorCode.NOT_FOUND,
          id,
          "discovery.matches.name: instance "
              + id
              + " belongs to no autoscaling group; name the group");
    }
    return names.get(0);
  }

  /**
   * Returns the IDs of the group's instances.
   *
   * @param unfit receives those that are gone, with the reason
   */
  private static List<String> members(AwsCalls calls, String name, List<String> unfit)
      throws E2dException {
    List<Xml> groups = new ArrayList<>();
    List<String> ids = new ArrayList<>();
    calls.pages(
        AwsService.AUTO_SCALING,
        "DescribeAutoScalingGroups",
        numbered("AutoScalingGroupNames.member.", List.of(name)),
        answer -> {
          Xml result = answer.needed("DescribeAutoScalingGroupsResult");
          for (Xml group : result.list("AutoScalingGroups", "member")) {
            if (group.neededText("AutoScalingGroupName").equals(name)) {
              groups.add(group);
              sort(group.list("Instances", "member"), ids, unfit);
            }
          }
          return result.text("NextToken");
        });
    if (groups.isEmpty()) {
      throw failure(
          ErrorCode.NOT_FOUND,
          name,
          "discovery.matches.name: there is no autoscaling group '"
              + name
              + "' in region "
              + calls.region()
              + "; correct the name, or set AWS_REGION");
    }
    return ids;
  }

  private static void sort(List<Xml> instances, List<String> ids, List<String> gone)
      throws XMLStreamException {
    for (Xml instance : instances) {
      String id = instance.neededText("InstanceId");
      String state = instance.neededText("LifecycleState");
      if (GONE.contains(state)) {
        gone.add("instance " + id + ": its state in the group is " + state);
      } else {
        ids.add(id);
      }
    }
  }

  private static E2dException failure(ErrorCode code, String subject, String message) {
    return new E2dException(code, "discovery.aws", subject, message);
  }

  private static Map<String, String> numbered(String prefix, List<String> values) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (int i = 0; i < values.size(); i++) {
      parameters.put(prefix + (i + 1), values.get(i));
    }
    return parameters;
  }
}
