package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Starts the rounds of the engine's control loop: at regular intervals, and immediately when the
 * etcd process or a peer changes.
 */
final class RoundTriggers implements AutoCloseable {
  static final Duration TICK = Duration.ofMillis(500);

  /**
   * The interval between rounds while there is nothing to do or wait for. Any event still starts a
   * round at once.
   */
  static final Duration REST_TICK = Duration.ofSeconds(3);

  private final EngineParts parts;
  private final Scheduler scheduler;
  private final Runnable round;
  private final BooleanSupplier rests;
  private final Runnable nextTick = this::scheduleTick;
  private boolean roundPending;
  private long retryNanos = Long.MIN_VALUE;
  private volatile boolean closed;
  private volatile EtcdProcess.Subscription processChanges;
  private volatile Gossip.Subscription gossipChanges;

  /**
   * Creates the triggers, which are inactive until {@link #start} is called.
   *
   * @param rests whether the engine is idle, so that the interval can be {@link #REST_TICK}
   */
  RoundTriggers(EngineParts parts, Runnable round, BooleanSupplier rests) {
    this.parts = parts;
    this.scheduler = parts.scheduler();
    this.round = round;
    this.rests = rests;
  }

  /** Subscribes to changes and runs the first round. Called on the decision thread. */
  void start() {
    processChanges = parts.process().onChange(() -> scheduler.execute(round));
    gossipChanges = parts.gossip().onChange(() -> scheduler.execute(this::wake));
    if (closed) {
      unsubscribe();
    } else {
      tick();
    }
  }

  private void tick() {
    try {
      round.run();
    } finally {
      Loop.retryWhileOutOfMemory(nextTick);
    }
  }

  private void scheduleTick() {
    if (!closed) {
      scheduler.after(rests.getAsBoolean() ? REST_TICK : TICK, this::tick);
    }
  }

  /**
   * Schedules an extra round if a learner may retry its promotion before the next regular round.
   */
  void follow(Decision decision) {
    long due = decision.memory().retries().notBeforeNanos();
    long now = scheduler.nanos();
    boolean soon = due != retryNanos && due < now + TICK.toNanos();
    if (soon && decision.status() == NodeStatus.LEARNER) {
      scheduler.after(Duration.ofNanos(Math.max(due, now) - now), round);
      retryNanos = due;
    }
  }

  /** Schedules a round unless one is pending, so that a burst of changes causes only one. */
  private void wake() {
    if (!roundPending) {
      scheduler.execute(() -> {
        roundPending = false;
        round.run();
      });
      roundPending = true;
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Stops triggering rounds. May be called on any thread. */
  @Override
  public void close() {
    closed = true;
    unsubscribe();
  }

  private void unsubscribe() {
    if (processChanges != null) {
      processChanges.close();
    }
    if (gossipChanges != null) {
      gossipChanges.close();
    }
  }
}
