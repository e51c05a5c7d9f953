package sh.crit.e2d.discovery.aws.internal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * Discovers the running EC2 instances that have all the configured tags. EC2 does the matching,
 * which is case-sensitive.
 *
 * <p>In a value, {@code *} matches any characters, {@code ?} matches a single character, and {@code
 * \*} is a literal asterisk. An empty value matches only empty values.
 */
@Component(property = DiscoveryProvider.TYPE_PROPERTY + "=aws/tags")
public final class AwsTags implements DiscoveryProvider {
  /** The page size. Even thousands of instances need few requests, and no response is large. */
  private static final String A_PAGE = "250";

  private final AwsEnvironment platform;
  private final OwnInstance own;
  private final LifecycleHooks hooks;

  /**
   * Whether the last listing found instances, and none of them was in an autoscaling group. In that
   * case no lifecycle hook can pause them.
   */
  private boolean ungrouped;

  /** Uses the environment of this process. */
  @Activate
  public AwsTags() {
    this(AwsEnvironment.real());
  }

  AwsTags(AwsEnvironment platform) {
    this(platform, System::nanoTime);
  }

  AwsTags(AwsEnvironment platform, LongSupplier nanos) {
    this.platform = platform;
    this.own = new OwnInstance(platform.metadata(), nanos);
    this.hooks = new LifecycleHooks(platform, own, nanos);
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    Map<String, String> filters = filters(query.matches());
    try (AwsCalls calls = new AwsCalls(platform, query.deadline())) {
      Instances instances = new Instances(calls);
      instances.read(filters);
      return instances.answer(query.defaultPort(), List.of());
    }
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    Map<String, String> filters = filters(query.matches());
    try (AwsCalls calls = new AwsCalls(platform, query.deadline())) {
      Instances instances = new Instances(calls);
      instances.read(filters);
      List<GroupInstance> members = hooks.states(new AutoScalingApi(calls), instances.grouped());
      ungrouped = !instances.ids().isEmpty() && instances.grouped().isEmpty();
      return Optional.of(instances.machines(members, ids));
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
    boolean free = ungrouped && !id.isEmpty() && !own.hasNotice();
    return !free && hooks.answer(query, id, readiness);
  }

  @Override
  public List<Advice> examine(Query query, String id) throws E2dException {
    return GroupAdvice.of(platform, own, query, id);
  }

  private static Map<String, String> filters(Map<String, String> tags) throws E2dException {
    if (tags.isEmpty()) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "discovery.aws",
          "discovery.matches",
          "discovery.matches: has no tag; specify the tags of the instances, as in {Name: etcd}");
    }
    Map<String, String> filters = new LinkedHashMap<>();
    filters.put("MaxResults", A_PAGE);
    int number = 1;
    for (Map.Entry<String, String> tag : new TreeMap<>(tags).entrySet()) {
      filters.put("Filter." + number + ".Name", "tag:" + tag.getKey());
      filters.put("Filter." + number + ".Value.1", tag.getValue());
      number++;
    }
    return filters;
  }
}
