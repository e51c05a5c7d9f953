package sh.crit.e2d.core.internal.engine.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.QuorumLossState;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.RecoveryBallot;
import sh.crit.e2d.ownership.start.StartVerdict;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/** An engine without a quorum, whose cloud asks for 24 seconds between requests. */
class DiscoveryPaceTest {
  private final OperationBench bench = new OperationBench();
  private final Engine engine = bench.engine(new Cloud(), this::decide);
  private List<HostPort> peers = List.of();
  private List<CloudMachine> machines = List.of();
  private String action = "";
  private int requests;

  private final class Cloud implements Discovery, Platform {
    @Override
    public List<HostPort> ask() {
      requests++;
      return peers;
    }

    @Override
    public Optional<Platform> platform() {
      return Optional.of(this);
    }

    @Override
    public Duration waitingInterval() {
      return Duration.ofSeconds(24);
    }

    @Override
    public Optional<List<CloudMachine>> machines(Set<String> ids) {
      return Optional.of(machines);
    }

    @Override
    public Optional<CloudMachine.State> state(String id) {
      return Optional.empty();
    }

    @Override
    public MachineNotice notice() {
      return MachineNotice.NONE;
    }

    @Override
    public boolean lifecycle(String id, DiscoveryProvider.Readiness readiness) {
      return false;
    }

    @Override
    public boolean progress(String id) throws E2dException {
      return lifecycle(id, DiscoveryProvider.Readiness.BUSY);
    }
  }

  /** Acts once, unless the cloud knows of another machine. */
  private Decision decide(ClusterSpec spec, Observation seen, Memory memory, long now) {
    boolean alone =
        seen.peers().discovered().value().orElse(List.of()).isEmpty()
            && seen.peers().platform().existing().isEmpty();
    String reason = alone && seen.lastStep().isEmpty() ? action : "";
    Optional<Step> step =
        reason.equals("step") ? Optional.of(new Step.MoveAside("test", 0)) : Optional.empty();
    Optional<RecoveryBallot> promise =
        Optional.of(new RecoveryBallot(1, "i", "n2", "url", 1, 1, 1, ""))
            .filter(any -> reason.equals("promise"));
    return new Decision(
        Situation.NONE,
        NodeStatus.WAITING,
        reason,
        step,
        List.of(),
        List.of(),
        reason.equals("claim") ? StartVerdict.CLAIM : StartVerdict.PROCEED,
        memory.withQuorumLoss(new QuorumLossState(OptionalLong.empty(), promise, false)));
  }

  private int pass(int seconds) {
    int before = requests;
    for (int i = 0; i < seconds; i++) {
      bench.scheduler.pass(Duration.ofSeconds(1));
      engine.wake();
      bench.scheduler.run();
    }
    return requests - before;
  }

  @BeforeEach
  void waitUntilTheAnswersAreStale() {
    engine.start();
    bench.scheduler.run();
    assertEquals(12, pass(60));
    assertEquals(2, pass(60));
  }

  private boolean acts(String how) {
    action = how;
    pass(1);
    return engine.explanations(100).stream().anyMatch(each -> each.reason().equals(how));
  }

  @ParameterizedTest
  @ValueSource(strings = {"step", "promise", "claim"})
  void aStaleListOfPeersIsNotActedOn(String how) {
    peers = List.of(new HostPort("10.0.0.9", 7980));
    assertFalse(acts(how));
  }

  @Test
  void aStaleListOfMachinesIsNotActedOn() {
    machines = List.of(new CloudMachine("9", "", "", CloudMachine.State.STOPPED));
    assertFalse(acts("step"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"step", "promise", "claim"})
  void anActionWaitsOnlyForTheNewAnswers(String how) {
    assertTrue(acts(how));
  }

  @Test
  void aNewNodeBringsBackTheUsualPace() {
    bench.reachable("n2", 2, Duration.ZERO, false, DataDescriptor.absent());
    assertEquals(1, pass(1));
    assertEquals(12, pass(60));
  }

  @Test
  void aNodeInACrashLoopCountsAsOneChange() {
    for (int i = 0; i < 4; i++) {
      bench.reachable("n2", 2, Duration.ZERO, false, DataDescriptor.absent());
      int asked = pass(48);
      assertTrue(i < 2 || asked == 2, asked + " requests");
    }
  }
}
