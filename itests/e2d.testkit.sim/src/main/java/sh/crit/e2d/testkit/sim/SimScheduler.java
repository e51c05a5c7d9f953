package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.operation.OperationWait;

/**
 * One appliance's decision thread and worker threads in virtual time. After a crash nothing more
 * runs.
 *
 * <p>Work on the worker threads may be delayed at each operation. Everything else continues
 * meanwhile, and the appliance may crash in the middle.
 */
final class SimScheduler implements Scheduler, OperationWait {
  private static final long MILLI = 1_000_000L;
  private static final long MOMENT = 100 * MILLI;
  private static final double HELD_UP = 0.1;
  private static final double FAILING = 0.3;

  private final World world;
  private final SimNetwork network;
  private final long clockOffset;
  private final BooleanSupplier alive;
  private final LongSupplier frozenUntil;
  private final LongSupplier wall;
  private final Queue<Runnable> submitted = new ArrayDeque<>();
  private boolean working;
  private long longestBlock = Long.MAX_VALUE;

  /**
   * Creates it.
   *
   * @param alive whether the process is alive
   * @param frozenUntil until when it is suspended; its clock continues, and all events in between
   *     happen when it resumes
   * @param wall the wall clock
   */
  SimScheduler(
      World world,
      SimNetwork network,
      long clockOffset,
      BooleanSupplier alive,
      LongSupplier frozenUntil,
      LongSupplier wall) {
    this.world = world;
    this.network = network;
    this.clockOffset = clockOffset;
    this.alive = alive;
    this.frozenUntil = frozenUntil;
    this.wall = wall;
  }

  @Override
  public long nanos() {
    return world.now() + clockOffset;
  }

  @Override
  public Instant wallClock() {
    return Instant.EPOCH.plusNanos(wall.getAsLong());
  }

  @Override
  public void execute(Runnable task) {
    // Overlapping suspensions reorder the events, but a real executor keeps the order of its tasks.
    submitted.add(task);
    world.after(0, () -> onLane(() -> submitted.remove().run()));
  }

  @Override
  public void after(Duration delay, Runnable task) {
    world.after(delay.toNanos(), () -> onLane(task));
  }

  private void onLane(Runnable task) {
    if (!alive.getAsBoolean()) {
      return;
    }
    if (frozenFor() > 0) {
      world.after(frozenFor(), () -> onLane(task));
      return;
    }
    boolean interrupted = working;
    working = false;
    try {
      task.run();
    } finally {
      working = interrupted;
    }
  }

  @Override
  public <T> void call(String name, Callable<T> work, Consumer<Result<T>> then) {
    world.after(delay(), () -> perform(work, then));
  }

  private long delay() {
    return network.delay(SimNetwork.Channel.CLIENT) + world.between(0, 5 * MILLI);
  }

  private <T> void perform(Callable<T> work, Consumer<Result<T>> then) {
    if (!alive.getAsBoolean()) {
      return;
    }
    if (frozenFor() > 0) {
      world.after(frozenFor(), () -> perform(work, then));
      return;
    }
    boolean outer = working;
    working = true;
    Result<T> result;
    try {
      result = new Result<>(work.call(), null);
    } catch (NodeCrashed e) {
      return;
    } catch (Exception e) {
      result = new Result<>(null, e);
    } finally {
      working = outer;
    }
    Result<T> answer = result;
    world.after(world.between(0, 10 * MILLI), () -> onLane(() -> then.accept(answer)));
  }

  private long frozenFor() {
    return frozenUntil.getAsLong() - world.now();
  }

  /** Lets no operation block for longer. */
  void limitBlocking(long nanos) {
    longestBlock = nanos;
  }

  /** Called by every blocking operation, before it takes effect. */
  void block() {
    if (working && world.chance(HELD_UP)) {
      blockFor(world.chance(0.2) ? 3000 * MILLI : 300 * MILLI);
    }
  }

  /** Called instead of {@link #block} by slow operations. */
  void blockFor(long slowest) {
    if (working) {
      hold(world.between(MILLI, Math.min(slowest, longestBlock)));
    }
  }

  /** Whether an operation on bad hardware fails. */
  boolean fails() {
    return world.chance(FAILING);
  }

  private void hold(long nanos) {
    boolean outer = working;
    working = false;
    world.pass(nanos);
    if (frozenFor() > 0) {
      world.pass(frozenFor());
    }
    working = outer;
    if (!alive.getAsBoolean()) {
      throw new NodeCrashed();
    }
  }

  /** Runs an operation, but not before blocking operations allow it to wait for the engine. */
  <T> void operation(Callable<T> work, Consumer<Result<T>> then) {
    if (world.isInsideOfAnEvent() || frozenFor() > 0) {
      world.after(Math.max(MOMENT, frozenFor()), () -> operation(work, then));
    } else {
      perform(work, then);
    }
  }

  @Override
  public void await(CompletableFuture<Void> done, long seconds)
      throws InterruptedException, ExecutionException, TimeoutException {
    long until = world.now() + TimeUnit.SECONDS.toNanos(seconds);
    while (!done.isDone() && world.now() < until) {
      hold(MOMENT);
    }
    if (!done.isDone()) {
      throw new TimeoutException("not within " + seconds + " s");
    }
    done.get();
  }

  @Override
  public void pause(long millis) {
    hold(millis * MILLI);
  }

  /** Ends the work of an appliance that has crashed. */
  private static final class NodeCrashed extends Error {
    private static final long serialVersionUID = 1L;

    NodeCrashed() {
      super("the appliance is gone", null, false, false);
    }
  }

  @Override
  public <T> void callBrief(String name, Callable<T> work, Consumer<Result<T>> then) {
    call(name, work, then);
  }
}
