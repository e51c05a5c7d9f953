package sh.crit.e2d.discovery.aws.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.discovery.aws.internal.AutoScalingApi.Hook;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Readiness;

/**
 * Completes or extends the Auto Scaling lifecycle hooks that pause this EC2 instance's launch or
 * termination. Calls must not overlap.
 */
final class LifecycleHooks {
  private static final Logger LOG = LoggerFactory.getLogger(LifecycleHooks.class);

  /** The heartbeat interval: a third of the shortest timeout that a hook can have. */
  private static final long HEARTBEAT_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long STAGE_NANOS = Duration.ofMinutes(1).toNanos();

  private final AwsEnvironment platform;
  private final OwnInstance own;
  private final LongSupplier nanos;
  private final OptionalRequest state;
  private final OptionalRequest listing;
  private final OptionalRequest completion;
  private final OptionalRequest heartbeat;
  private final OptionalRequest group;
  private Stage stage;

  /** When this node first saw its instance in the current lifecycle state. */
  private long enteredNanos;

  /**
   * When the time allowed for joining the cluster began. It restarts when the node makes progress
   * in copying data, or if too few other instances are in service when it runs out.
   */
  private long joiningNanos;

  private boolean warned;

  /**
   * The cached hooks of the instance's current lifecycle state. The cache expires, because hooks
   * can be changed, and the instance can leave and re-enter a state between two calls.
   *
   * @param open the hooks that this node has not completed
   * @param sentNanos when each heartbeat or completion request was last sent
   */
  private record Stage(
      GroupInstance instance, long sinceNanos, List<Hook> open, Map<Signal, Long> sentNanos) {}

  private record Signal(String action, Hook hook) {}

  LifecycleHooks(AwsEnvironment platform, OwnInstance own, LongSupplier nanos) {
    this.platform = platform;
    this.own = own;
    this.nanos = nanos;
    this.state = new OptionalRequest("autoscaling:" + AutoScalingApi.INSTANCES, nanos);
    this.listing = new OptionalRequest("autoscaling:" + AutoScalingApi.HOOKS, nanos);
    this.completion = new OptionalRequest("autoscaling:" + AutoScalingApi.COMPLETE, nanos);
    this.heartbeat = new OptionalRequest("autoscaling:" + AutoScalingApi.HEARTBEAT, nanos);
    this.group = new OptionalRequest("autoscaling:" + AutoScalingApi.GROUPS, nanos);
  }

  /**
   * Returns the state of these instances in their autoscaling groups. The list is empty if the
   * permission is missing, or if Auto Scaling has never been reachable.
   */
  List<GroupInstance> states(AutoScalingApi api, List<String> ids) throws E2dException {
    return ids.isEmpty()
        ? List.of()
        : state.ifAvailable(() -> api.instances(ids)).orElse(List.of());
  }

  /**
   * Completes or extends e2d's hooks. Returns whether a hook pauses this instance, or is about to.
   */
  boolean answer(Query query, String byAddress, Readiness readiness) throws E2dException {
    Optional<String> id = own.id(byAddress);
    if (id.isEmpty()) {
      return false;
    }
    try (AwsCalls calls = new AwsCalls(platform, query.deadline())) {
      AutoScalingApi api = new AutoScalingApi(calls);
      List<GroupInstance> self = states(api, List.of(id.get()));
      return self.isEmpty() ? state.isRetriedSoon() : answer(api, self.get(0), readiness);
    }
  }

  private boolean answer(AutoScalingApi api, GroupInstance self, Readiness readiness)
      throws E2dException {
    // Expect a termination even if Auto Scaling does not report one yet: its API can lag behind the
    // instance metadata, and reports a spot interruption late.
    boolean ending =
        (own.hasNotice() || readiness == Readiness.DISPENSABLE)
            && self.state().matches("InService|Pending.*");
    if (!ending && !self.meetsLaunchHooks() && !self.meetsTerminationHooks()) {
      stage = null;
      return false;
    }
    boolean again = false;
    for (Hook hook : openHooks(api, self)) {
      if (hook.launch() ? self.meetsLaunchHooks() : self.meetsTerminationHooks()) {
        boolean ready =
            readiness == Readiness.DISPENSABLE
                || (readiness == Readiness.IN_SERVICE && hook.launch() && !self.isWarmed());
        again |= !self.waits() || (ready ? complete(api, hook) : extend(api, hook));
      } else {
        again |= ending && !hook.launch();
      }
    }
    return again;
  }

  private List<Hook> openHooks(AutoScalingApi api, GroupInstance self) throws E2dException {
    long now = nanos.getAsLong();
    boolean entered = stage == null || !stage.instance().equals(self);
    if (entered) {
      enteredNanos = now;
      joiningNanos = now;
    }
    if (entered || now - stage.sinceNanos() >= STAGE_NANOS) {
      List<Hook> hooks = listing.ifAllowed(() -> api.hooks(self.group())).orElse(List.of());
      stage = new Stage(self, now, new ArrayList<>(hooks), new HashMap<>());
    }
    return List.copyOf(stage.open());
  }

  /**
   * Tries to complete a hook. Returns whether to try again, which is needed if the hook has not
   * started to pause the instance yet.
   */
  private boolean complete(AutoScalingApi api, Hook hook) throws E2dException {
    Optional<Boolean> done = send(api, completion, new Signal(AutoScalingApi.COMPLETE, hook));
    if (done.orElse(false)) {
      LOG.info(
          "completed the lifecycle hook {} in the state {}", hook.name(), stage.instance().state());
      stage.open().remove(hook);
    }
    return !done.orElse(true);
  }

  /**
   * Extends a hook with a heartbeat, unless the deadline for joining the cluster is reached.
   * Returns false if this node lacks the permission to send heartbeats.
   */
  private boolean extend(AutoScalingApi api, Hook hook) throws E2dException {
    if (!isOverdue(api, hook)) {
      return send(api, heartbeat, new Signal(AutoScalingApi.HEARTBEAT, hook)).isPresent();
    }
    if (!warned) {
      warned = true;
      LOG.warn(
          "the lifecycle hook {} is no longer extended; the group will replace this instance unless"
              + " the node joins the cluster within {} s",
          hook.name(),
          hook.timeoutSeconds());
    }
    return true;
  }

  void noteProgress() {
    long now = nanos.getAsLong();
    if (now - enteredNanos < LaunchDeadline.TIME_TO_COPY.toNanos()) {
      joiningNanos = now;
    }
  }

  private boolean isOverdue(AutoScalingApi api, Hook hook) {
    GroupInstance self = stage.instance();
    if (!LaunchDeadline.isReached(hook, Duration.ofNanos(nanos.getAsLong() - joiningNanos))) {
      return false;
    }
    try {
      boolean applies =
          group
              .ifAllowed(() -> api.group(self.group()))
              .flatMap(found -> found)
              .filter(found -> LaunchDeadline.appliesTo(self, found.instances()))
              .isPresent();
      if (!applies) {
        joiningNanos = nanos.getAsLong();
      }
      return applies;
    } catch (E2dException e) {
      LOG.debug("extending the hook, because the state of the group is unknown", e);
      return false;
    }
  }

  /**
   * Sends a heartbeat or completion request, unless the same one was sent within the heartbeat
   * interval. Returns whether it was sent and accepted; empty if the permission is missing.
   */
  private Optional<Boolean> send(AutoScalingApi api, OptionalRequest request, Signal signal)
      throws E2dException {
    long now = nanos.getAsLong();
    Long before = stage.sentNanos().get(signal);
    if (before != null && now - before < HEARTBEAT_NANOS) {
      return Optional.of(false);
    }
    Optional<Boolean> accepted =
        request.ifAllowed(
            () -> api.signal(signal.action(), stage.instance(), signal.hook().name()));
    if (accepted.isPresent()) {
      stage.sentNanos().put(signal, now);
    }
    return accepted;
  }
}
