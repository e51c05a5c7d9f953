package sh.crit.e2d.discovery.aws.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Advice;

class GroupAdviceTest extends InGroup {
  private void assertAdvice(Result result, String... parts) throws E2dException {
    List<Advice> advice = group.examine(QUERY, self.id);
    assertEquals(parts.length, advice.size(), advice.toString());
    for (int i = 0; i < parts.length; i++) {
      assertEquals(result, advice.get(i).result());
      assertTrue(advice.get(i).toString().contains(parts[i]), advice.toString());
    }
    assertEquals(List.of(), cloud.hooks.signals);
  }

  @Test
  void tellsWhatHooksWouldAdd() throws Exception {
    assertAdvice(Result.WARNING, "no launch hook", "no termination hook");
    addHooks();
    assertAdvice(Result.PASSED, "waits for e2d");
  }

  @Test
  void warnsOfSettingsThatCanCostData() throws Exception {
    start(Map.of(Metadata.DISABLED, "true"));
    addHooks();
    cloud.hooks.timeoutSeconds = 30;
    cloud.hooks.add("e2d-lax", "LAUNCHING", "CONTINUE");
    cloud.healthChecks = "EBS,ELB";
    assertAdvice(Result.WARNING, "metadata", "last copy", "e2d-lax continues", "after 30 s");
  }

  @Test
  void namesMissingRights() throws Exception {
    cloud.denied.addAll(List.of(AutoScalingApi.HOOKS, AutoScalingApi.COMPLETE));
    assertAdvice(
        Result.WARNING,
        "allow autoscaling:DescribeLifecycleHooks, autoscaling:CompleteLifecycleAction]");
  }

  @Test
  void aFailureSaysNothingAboutTheGroup() throws Exception {
    cloud.groups.clear();
    assertAdvice(Result.PASSED, "not in an autoscaling group");
    cloud.status = 500;
    assertAdvice(Result.UNCHECKED, "500");
  }
}
