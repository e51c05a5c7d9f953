package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.operation.OperationWait;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.snapshot.RestoreView;

/**
 * Waits until an accepted operation has finished. The engine carries out some operations
 * asynchronously, together with other nodes.
 */
final class OperationCompletion {
  private static final long LOOK_MILLIS = 250;

  /**
   * How many polls to wait for the operation to begin. The engine begins an operation in the next
   * iteration of its loop, unless the operation was withdrawn.
   */
  private static final int LOOKS_TO_BEGIN = 40;

  private static final int LOOKS_BETWEEN_LINES = 20;
  private static final String CONTINUES = "this continues; e2d status shows the progress";
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  private final Supplier<Optional<EngineState>> state;
  private final Supplier<Optional<RestoreView>> restore;
  private final OperationWait wait;

  /**
   * Creates the waiter.
   *
   * @param state the engine's current state; empty once the engine has been replaced because etcd's
   *     settings changed
   */
  OperationCompletion(
      Supplier<Optional<EngineState>> state,
      Supplier<Optional<RestoreView>> restore,
      OperationWait wait) {
    this.restore = restore;
    this.state = state;
    this.wait = wait;
  }

  /**
   * How to detect the end of an operation.
   *
   * @param begun whether the engine has begun the operation
   * @param done whether the operation has ended; tested only after it has begun
   * @param longest how long to wait for the end
   * @param result builds the final message from the engine's states at the beginning and the end
   */
  private record Ending(
      Predicate<EngineState> begun, Predicate<EngineState> done, Duration longest, Result result) {}

  private interface Result {
    String of(EngineState first, EngineState last) throws E2dException;
  }

  private static Optional<Ending> ending(Operation.Kind kind) {
    return switch (kind) {
      case RESTORE, FOLLOW ->
          Optional.of(
              new Ending(
                  s -> s.seen().state().inPlaceRestore().isPresent() || isEmpty(s),
                  s -> s.seen().state().inPlaceRestore().isEmpty() && runs(s),
                  Duration.ofHours(1),
                  OperationCompletion::restored));
      case LEAVE ->
          Optional.of(
              new Ending(
                  s -> true,
                  OperationCompletion::isEmpty,
                  Duration.ofMinutes(2),
                  (first, last) -> "this node has left"));
      case RESUME ->
          Optional.of(
              new Ending(
                  s -> true,
                  OperationCompletion::runs,
                  Duration.ofSeconds(20),
                  (first, last) -> "this node serves"));
      default -> Optional.empty();
    };
  }

  /**
   * Returns the final message of a restore. Throws if this node still has the previous cluster's
   * data, which means that the nodes have abandoned the restore.
   */
  private static String restored(EngineState first, EngineState last) throws E2dException {
    long previous =
        first.seen().state().inPlaceRestore().map(InPlaceRestoreRecord::clusterId).orElse(0L);
    if (last.seen().etcd().data().value().filter(d -> d.clusterId() == previous).isPresent()) {
      throw new E2dException(
          ErrorCode.FAILED,
          "order.restore",
          "",
          "the restore was cancelled, and the cluster continues"
              + " with its current data; e2d explain shows why");
    }
    return "this node serves the restored cluster";
  }

  /** Whether the node has neither a running etcd nor any etcd data. */
  private static boolean isEmpty(EngineState state) {
    return !state.seen().etcd().running()
        && state.seen().etcd().data().value().filter(DataDescriptor::isAbsent).isPresent();
  }

  private static boolean runs(EngineState state) {
    return state.decision().status() == NodeStatus.RUNNING;
  }

  /**
   * Waits for an accepted operation, and adds its outcome to the view. If the operator has not
   * confirmed the operation, the view is only a plan, and is returned unchanged.
   */
  OperationView await(Operation operation, OperationView accepted, Consumer<String> progress)
      throws E2dException {
    Optional<Ending> ending = accepted.done() ? ending(operation.kind()) : Optional.empty();
    if (ending.isEmpty()) {
      return accepted;
    }
    List<String> effects = new ArrayList<>(accepted.effects());
    effects.add(await(ending.get(), progress));
    return new OperationView(accepted.order(), true, accepted.planId(), effects);
  }

  private String await(Ending ending, Consumer<String> progress) throws E2dException {
    Optional<EngineState> first = Optional.empty();
    String said = "";
    long nextLine = 0;
    long most = ending.longest().toMillis() / LOOK_MILLIS;
    for (long look = 0; look < (first.isPresent() ? most : LOOKS_TO_BEGIN); look++) {
      Optional<EngineState> now = state.get();
      if (now.isEmpty()) {
        return CONTINUES;
      }
      first = first.or(() -> now.filter(ending.begun()));
      if (first.isPresent() && now.filter(ending.done()).isPresent()) {
        return ending.result().of(first.get(), now.get());
      }
      String reason = now.map(s -> s.decision().reason()).orElse("");
      String essence = NUMBER.matcher(reason).replaceAll("#");
      if (first.isPresent() && !essence.equals(said)) {
        said = essence;
        progress.accept(reason);
      }
      Optional<RestoreView> underWay = restore.get();
      if (underWay.isPresent() && look >= nextLine) {
        nextLine = look + LOOKS_BETWEEN_LINES;
        progress.accept(underWay.get().summary());
      }
      try {
        wait.pause(LOOK_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return CONTINUES;
      }
    }
    return "this is not done yet; e2d status shows what it waits for";
  }
}
