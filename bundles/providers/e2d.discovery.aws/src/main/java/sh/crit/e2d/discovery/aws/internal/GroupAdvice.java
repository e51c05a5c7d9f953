package sh.crit.e2d.discovery.aws.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.discovery.aws.internal.AutoScalingApi.Hook;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Advice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;

/** Checks the autoscaling group of this instance for one run of {@code e2d doctor}. */
final class GroupAdvice {
  /** The shortest advisable launch hook timeout. e2d sends no heartbeats while a machine boots. */
  private static final int BOOT_SECONDS = 120;

  private final AutoScalingApi api;
  private final List<Advice> advice = new ArrayList<>();
  private final List<String> denied = new ArrayList<>();

  private GroupAdvice(AutoScalingApi api) {
    this.api = api;
  }

  static List<Advice> of(AwsEnvironment platform, OwnInstance own, Query query, String byAddress)
      throws E2dException {
    try (AwsCalls calls = new AwsCalls(platform, query.deadline())) {
      return new GroupAdvice(new AutoScalingApi(calls)).examine(own, byAddress);
    }
  }

  private List<Advice> examine(OwnInstance own, String byAddress) throws E2dException {
    if (!own.hasMetadata()) {
      warn(
          "the instance metadata cannot be read, so this node learns of its termination late, and"
              + " not of a spot interruption",
          "enable IMDSv2, with a hop limit of 2 for containers, and unset " + Metadata.DISABLED);
    }
    Optional<GroupInstance> self =
        own.id(byAddress)
            .flatMap(id -> ask(AutoScalingApi.INSTANCES, () -> api.instance(id)))
            .flatMap(found -> found);
    self.ifPresent(this::checkGroup);
    if (!denied.isEmpty()) {
      warn(
          "this node lacks permission to check an autoscaling group or to answer its lifecycle hooks,"
              + " which make the group wait until a member has joined or left",
          (self.isEmpty() ? "if this instance is in a group, allow " : "allow ")
              + String.join(", ", denied));
    }
    if (advice.isEmpty()) {
      advice.add(
          new Advice(
              Result.PASSED,
              self.map(found -> label(found) + " waits for e2d at launches and terminations")
                  .orElse("this instance is not in an autoscaling group"),
              ""));
    }
    return advice;
  }

  private void checkGroup(GroupInstance self) {
    ask(AutoScalingApi.GROUPS, () -> api.group(self.group()))
        .flatMap(found -> found)
        .ifPresent(group -> checkHealthChecks(self, group.healthChecks()));
    Optional<List<Hook>> hooks = ask(AutoScalingApi.HOOKS, () -> api.hooks(self.group()));
    hooks.ifPresent(found -> checkHooks(self, found));
    // Auto Scaling has no dry run, so test the permissions by completing and extending a hook that
    // does not exist, which changes nothing.
    String absent = "e2d-doctor-" + UUID.randomUUID();
    for (String action : List.of(AutoScalingApi.COMPLETE, AutoScalingApi.HEARTBEAT)) {
      ask(action, () -> api.signal(action, self, absent));
    }
  }

  private void checkHealthChecks(GroupInstance self, String types) {
    if (types.contains("ELB") || types.contains("VPC_LATTICE")) {
      warn(
          label(self)
              + " has the health check type "
              + types
              + ", so it terminates nodes that are not ready: spares, and a survivor with the"
              + " last copy of the data",
          "set the group's health check type to EC2, and use /ready only for the load balancer");
    }
  }

  private void checkHooks(GroupInstance self, List<Hook> hooks) {
    if (hooks.stream().noneMatch(Hook::launch)) {
      warn(
          label(self)
              + " has no launch hook for e2d; with one, it would replace the next instance only"
              + " when the new member has caught up",
          addHook("e2d-launch", "LAUNCHING"));
    }
    if (hooks.stream().allMatch(Hook::launch)) {
      warn(
          label(self)
              + " has no termination hook for e2d; with one, it would wait until a member has"
              + " handed over its voting membership or stored its data",
          addHook("e2d-terminate", "TERMINATING"));
    }
    hooks.stream().filter(Hook::launch).forEach(this::checkLaunchHook);
  }

  private void checkLaunchHook(Hook hook) {
    if (!hook.abandons()) {
      warn(
          "the launch hook "
              + hook.name()
              + " continues when it times out, so the group would keep replacing members with"
              + " instances on which e2d does not work",
          "set its default result to ABANDON");
    }
    if (hook.timeoutSeconds() < BOOT_SECONDS) {
      warn(
          "the launch hook %s times out after %d s, which can be before e2d has started"
              .formatted(hook.name(), hook.timeoutSeconds()),
          "set its heartbeat timeout to 300 s or more");
    }
  }

  private static String addHook(String name, String transition) {
    return "add a lifecycle hook named " + name + " for autoscaling:EC2_INSTANCE_" + transition;
  }

  private static String label(GroupInstance self) {
    return "autoscaling group '" + self.group() + "'";
  }

  private <T> Optional<T> ask(String action, OptionalRequest.Sender<T> sender) {
    try {
      return Optional.of(sender.send());
    } catch (E2dException e) {
      if (AwsErrors.isDenied(e)) {
        denied.add("autoscaling:" + action);
      } else {
        advice.add(
            new Advice(
                Result.UNCHECKED,
                action + ": " + e.getMessage(),
                "try again when Auto Scaling answers"));
      }
      return Optional.empty();
    }
  }

  private void warn(String detail, String remedy) {
    advice.add(new Advice(Result.WARNING, detail, remedy));
  }
}
