package sh.crit.e2d.discovery.aws.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.testkit.cloud.FakeAws;

/** The setting of a test that runs on an instance of an autoscaling group, with its own clock. */
abstract class InGroup {
  static final Query QUERY = new Query(Map.of("name", "etcd"), 7980, Duration.ofSeconds(30));
  static final String TARGET = "autoscaling/target-lifecycle-state";

  FakeAws cloud;
  FakeAws.Machine self;
  DiscoveryProvider group;
  DiscoveryProvider tags;
  private long nanos;

  @BeforeEach
  void begin() throws IOException {
    cloud = new FakeAws();
    self = cloud.add("10.0.0.1", Map.of("name", "etcd", "aws:autoscaling:groupName", "etcd"));
    cloud.groups.put("etcd", List.of(self.id));
    cloud.metadata.instanceId = self.id;
    start(Map.of());
  }

  void start(Map<String, String> variables) {
    Map<String, String> environment = new HashMap<>(cloud.environment());
    environment.put("AWS_REGION", cloud.region);
    environment.putAll(variables);
    group = new AutoScalingGroup(AwsEnvironment.of(environment, cloud.url()), () -> nanos);
    tags = new AwsTags(AwsEnvironment.of(environment, cloud.url()), () -> nanos);
  }

  @AfterEach
  void end() {
    cloud.close();
  }

  void pass(int seconds) {
    nanos += Duration.ofSeconds(seconds).toNanos();
  }

  int calls(String action) {
    return Collections.frequency(cloud.calls, action);
  }

  void addHooks() {
    cloud.hooks.add("e2d-in", "LAUNCHING", "ABANDON");
    cloud.hooks.add("e2d-out", "TERMINATING", "CONTINUE");
    cloud.hooks.add("logs", "TERMINATING", "CONTINUE");
  }
}
