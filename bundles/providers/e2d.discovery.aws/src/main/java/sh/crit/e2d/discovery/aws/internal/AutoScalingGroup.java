package sh.crit.e2d.discovery.aws.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.PartialAnswer;

/**
 * Discovers the running instances of an autoscaling group: the configured group, or else the one
 * that this instance belongs to.
 *
 * <p>Instances that are in Standby, paused by a lifecycle hook or unhealthy also count as peers.
 * Such an instance may be the one that has etcd's data. If it were left out, its replacements could
 * bootstrap a second cluster alongside it.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=aws/autoscaling-group")
public final class AutoScalingGroup implements DiscoveryProvider {
  private final AwsEnvironment platform;
  private final OwnInstance own;
  private final LifecycleHooks hooks;

  /** The group in which this instance was last found; empty before that. */
  private String ownGroup = "";

  /** Uses the environment of this process. */
  @Activate
  public AutoScalingGroup() {
    this(AwsEnvironment.real());
  }

  AutoScalingGroup(AwsEnvironment platform) {
    this(platform, System::nanoTime);
  }

  AutoScalingGroup(AwsEnvironment platform, LongSupplier nanos) {
    this.platform = platform;
    this.own = new OwnInstance(platform.metadata(), nanos);
    this.hooks = new LifecycleHooks(platform, own, nanos);
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    try (AwsCalls calls = new AwsCalls(platform, query.deadline())) {
      String name = configured(query).isEmpty() ? findOwnGroup(calls) : configured(query);
      List<String> unfit = new ArrayList<>();
      List<String> ids = new ArrayList<>();
      for (GroupInstance member : members(calls, name)) {
        if (member.hasLeft()) {
          unfit.add("instance " + member.id() + ": its state in the group is " + member.state());
        } else {
          ids.add(member.id());
        }
      }
      Instances instances = new Instances(calls);
      for (Map<String, String> some : AwsCalls.batches("InstanceId.", ids)) {
        instances.read(some);
      }
      Answer found = instances.answer(query.defaultPort(), unfit);
      requireAll(name, ids, instances.ids(), found);
      return found;
    }
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    try (AwsCalls calls = new AwsCalls(platform, query.deadline())) {
      String known = configured(query).isEmpty() ? ownGroup : configured(query);
      List<GroupInstance> members =
          members(calls, known.isEmpty() ? findOwnGroup(calls) : known).stream()
              .filter(member -> !member.isDetached())
              .toList();
      return Optional.of(new Instances(calls).machines(members, ids));
    }
  }

  @Override
  public Optional<State> state(Query query, String id) throws E2dException {
    try (AwsCalls calls = new AwsCalls(platform, query.deadline())) {
      return new Instances(calls).state(id, hooks);
    }
  }

  @Override
  public MachineNotice notice(Query query) throws E2dException {
    return own.notice();
  }

  @Override
  public void noteProgress() {
    hooks.noteProgress();
  }

  @Override
  public boolean lifecycle(Query query, String id, Readiness readiness) throws E2dException {
    return hooks.answer(query, id, readiness);
  }

  @Override
  public List<Advice> examine(Query query, String id) throws E2dException {
    return GroupAdvice.of(platform, own, query, id);
  }

  private static String configured(Query query) {
    return query.matches().getOrDefault("name", "").strip();
  }

  /**
   * Fails unless EC2 has returned exactly the instances that the autoscaling group reports. An
   * instance that EC2 does not list yet may be a peer that discovery must not miss.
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
              + missing.map(id -> ": it omits " + id).orElse(", and lists other instances"),
          ids.containsAll(listed) ? new PartialAnswer(found) : null);
    }
  }

  /** Looks up and remembers the name of the autoscaling group that this instance belongs to. */
  private String findOwnGroup(AwsCalls calls) throws E2dException {
    String id = platform.instanceId();
    Optional<GroupInstance> self = new AutoScalingApi(calls).instance(id);
    if (self.isEmpty()) {
      throw failure(
          ErrorCode.NOT_FOUND,
          id,
          "discovery.matches.name: instance "
              + id
              + " belongs to no autoscaling group; specify the group");
    }
    ownGroup = self.get().group();
    return ownGroup;
  }

  private static List<GroupInstance> members(AwsCalls calls, String name) throws E2dException {
    Optional<AutoScalingApi.Group> group = new AutoScalingApi(calls).group(name);
    if (group.isEmpty()) {
      throw failure(
          ErrorCode.NOT_FOUND,
          name,
          "discovery.matches.name: there is no autoscaling group '"
              + name
              + "' in region "
              + calls.region()
              + "; correct the name, or set AWS_REGION");
    }
    return group.get().instances();
  }

  private static E2dException failure(ErrorCode code, String subject, String message) {
    return new E2dException(code, "discovery.aws", subject, message);
  }
}
