package sh.crit.e2d.testkit.cloud;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The lifecycle hooks of all groups. A test moves the instances from state to state itself. */
public final class FakeHooks {
  /** The names of the hooks that hold an instance now. */
  public final Set<String> active = ConcurrentHashMap.newKeySet();

  /** The accepted signals in order: the hook's name, and the result or {@code heartbeat}. */
  public final List<String> signals = new CopyOnWriteArrayList<>();

  /** The heartbeat timeout of the hooks that are added from now on. */
  public volatile int timeoutSeconds = 300;

  private final List<String> items = new CopyOnWriteArrayList<>();

  /** Adds an active hook for {@code LAUNCHING} or {@code TERMINATING}. */
  public void add(String name, String transition, String defaultResult) {
    active.add(name);
    items.add(
        "<member><LifecycleHookName>%s</LifecycleHookName><LifecycleTransition>autoscaling:EC2_INSTANCE_%s</LifecycleTransition><DefaultResult>%s</DefaultResult><HeartbeatTimeout>%s</HeartbeatTimeout></member>"
            .formatted(name, transition, defaultResult, timeoutSeconds));
  }

  String describe() {
    return AwsAnswers.autoScaling(
        "DescribeLifecycleHooks", "LifecycleHooks", String.join("", items), "");
  }

  boolean refuses(Map<String, String> asked) {
    return asked.containsKey("LifecycleHookName")
        && !(asked.containsKey("InstanceId")
            && asked.containsKey("AutoScalingGroupName")
            && active.contains(asked.get("LifecycleHookName")));
  }

  String signal(String action, Map<String, String> asked) {
    String name = asked.get("LifecycleHookName");
    signals.add(name + " " + asked.getOrDefault("LifecycleActionResult", "heartbeat"));
    if (action.equals("CompleteLifecycleAction")) {
      active.remove(name);
    }
    return "<%1$sResponse><%1$sResult/></%1$sResponse>".formatted(action);
  }
}
