package sh.crit.e2d.shell.internal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PlanView;
import sh.crit.e2d.internal.node.SpaceView;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.PastOperationView;
import sh.crit.e2d.internal.snapshot.RestoreView;

/** An appliance whose answers the test sets. {@code health} can be made to hang. */
public final class FakeNodeService implements ClusterManager {
  public final CountDownLatch hanging = new CountDownLatch(1);
  public final CountDownLatch interrupted = new CountDownLatch(1);
  public final AtomicInteger shutdowns = new AtomicInteger();
  public volatile NodeStatusView status = SampleViews.running();
  public volatile List<MemberView> members = List.of(SampleViews.LEADER);
  public volatile DiscoveryView discovery = SampleViews.discovery("");
  public volatile boolean quorum = true;
  public volatile boolean hang;
  public final List<Operation> operations = new CopyOnWriteArrayList<>();
  public volatile OperationView operationAnswer = SampleViews.done("an order");
  public volatile E2dException operationRefusal;
  public volatile List<String> operationProgress = List.of();
  public volatile List<String> newerBackups = List.of();

  @Override
  public NodeStatusView nodeStatus() {
    return status;
  }

  @Override
  public List<MemberView> members() throws E2dException {
    if (!quorum) {
      throw new E2dException(
          ErrorCode.NO_QUORUM, "etcd.members", "10.0.0.1:2379", "no quorum answers");
    }
    return members;
  }

  @Override
  public DiscoveryView discover() {
    return discovery;
  }

  @Override
  public List<String> newerBackups(String backup) {
    return newerBackups;
  }

  @Override
  public PlanView plan() {
    return SampleViews.plan();
  }

  @Override
  public List<ExplanationView> explain(int limit) {
    return IntStream.range(0, Math.min(limit, 20))
        .mapToObj(i -> SampleViews.decision(100 - i, "done"))
        .toList();
  }

  @Override
  public HealthChecksView healthChecks() {
    if (hang) {
      hanging.countDown();
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException e) {
        interrupted.countDown();
        Thread.currentThread().interrupt();
      }
    }
    return SampleViews.health(true);
  }

  @Override
  public OperationView operation(Operation operation, Consumer<String> progress)
      throws E2dException {
    operations.add(operation);
    operationProgress.forEach(progress);
    if (operationRefusal != null) {
      throw operationRefusal;
    }
    return operationAnswer;
  }

  @Override
  public void shutdown() {
    shutdowns.incrementAndGet();
  }

  @Override
  public NodeStatusView localStatus() {
    return nodeStatus();
  }

  @Override
  public List<HealthProblem> healthProblems() {
    return List.of();
  }

  @Override
  public List<RestoreView> restores() {
    return List.of();
  }

  @Override
  public Measurements measurements() {
    return Measurements.NONE;
  }

  @Override
  public Optional<SpaceView> space() {
    return Optional.empty();
  }

  @Override
  public List<PastOperationView> pastOperations() {
    return List.of();
  }
}
