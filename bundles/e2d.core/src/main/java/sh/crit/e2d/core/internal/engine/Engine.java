package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.LocalNode;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Placements;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.core.internal.engine.discovery.DiscoveryPace;
import sh.crit.e2d.core.internal.engine.observe.ObservationNotes;
import sh.crit.e2d.core.internal.engine.observe.Observer;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;
import sh.crit.e2d.core.internal.engine.step.Recoveries;
import sh.crit.e2d.core.internal.engine.step.RequestedRestart;
import sh.crit.e2d.core.internal.engine.step.StepRunner;
import sh.crit.e2d.core.internal.engine.step.StepSlot;
import sh.crit.e2d.core.internal.engine.step.Turn;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.ownership.Ownership;

/**
 * The control loop. Each round observes the node and its cluster, lets {@code Brain} decide,
 * carries out at most one step, and announces the result to the peers. The scheduler's decision
 * thread owns all state; other threads only see {@link #snapshot}.
 */
public final class Engine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

  private static final Duration START_RETRY = Duration.ofSeconds(5);

  /** A node that has been unable to join gossip for this long decides without the other nodes. */
  private static final long DEAF_NANOS = Duration.ofMinutes(1).toNanos();

  private final EngineParts parts;
  private final Scheduler scheduler;
  private final DecisionMaker decisionMaker;
  private final RestartPermits permits;
  private final StepSlot slot;
  private final Turn turn;
  private final RoundTriggers triggers;
  private Observer observer;
  private final DecisionHistory history = new DecisionHistory();

  private volatile EngineConfig config;
  private String name = "";
  private NodeState state = NodeState.NEW;
  private final long begun;
  private Memory memory;
  private Optional<Observation.StepReport> lastStep = Optional.empty();
  private boolean ready;
  private boolean permitting;
  private long unsavedNanos = Long.MIN_VALUE;
  private boolean stopping;
  private volatile Optional<EngineState> snapshot = Optional.empty();
  private volatile List<HealthProblem> healthProblems = List.of();
  private volatile String startProblem = "";
  private volatile boolean adoptionRefused;
  private volatile boolean corruptionReported;

  /** Creates an engine that does nothing until {@link #start} is called. */
  public Engine(EngineConfig config, EngineParts parts, DecisionMaker decisionMaker) {
    this.config = config;
    this.parts = parts;
    this.scheduler = parts.scheduler();
    this.decisionMaker = decisionMaker;
    this.permits = new RestartPermits(parts);
    StepRunner runner = new StepRunner(parts, permits);
    this.turn = runner.turn();
    this.slot = new StepSlot(scheduler, runner, this::round);
    this.triggers = new RoundTriggers(parts, this::round, this::rests);
    this.observer = new Observer(config, parts, this::round);
    this.begun = scheduler.nanos();
    this.memory = Memory.fresh(begun);
  }

  /** Starts the loop and returns at once. */
  public void start() {
    scheduler.call("start", () -> InitialState.read(config, parts), this::begin);
  }

  private void begin(Scheduler.Result<InitialState> result) {
    if (triggers.isClosed()) {
      return;
    }
    if (!result.ok()) {
      String before = startProblem;
      adoptionRefused =
          EngineErrors.operation(result.failure()).equals(WaitingState.ADOPTION.code());
      startProblem = EngineErrors.line(result.failure());
      if (!startProblem.equals(before)) {
        LOG.error("cannot start: {}", WaitingState.RETRY.of(startProblem));
      }
      scheduler.after(START_RETRY, this::start);
      return;
    }
    startProblem = "";
    name = result.value().state().name();
    state = result.value().state();
    result.value().data().ifPresent(observer::begin);
    observer.owner().begin(result.value().owner(), result.value().startedFirst());
    ready = true;
    triggers.start();
  }

  private boolean rests() {
    boolean hasTime = config.healthCheckInterval().compareTo(RoundTriggers.REST_TICK) >= 0;
    return hasTime && snapshot.filter(EngineState::isAtRest).isPresent();
  }

  private boolean isIdle() {
    return slot.isFree() && !permitting;
  }

  private void round() {
    slot.settle();
    if (!ready || triggers.isClosed()) {
      return;
    }
    observer.readProcessState();
    Observation seen = observer.observe(self(), config, state, lastStep);
    healthProblems = Brain.healthProblems(config.spec(), seen, scheduler.nanos());
    observer.allowFor(healthProblems);
    corruptionReported = observer.isCorruptionReported();
    if (isIdle() && !stopping) {
      rememberData(seen);
    }
    if (isIdle() && !stopping) {
      decide(seen);
    }
    publish(seen);
    boolean atGoal =
        snapshot.filter(EngineState::isAtGoal).isPresent()
            && !memory.turnover().holds(Turnover.Condition.NOTICE);
    boolean majorityLost = memory.quorumLoss().sinceNanos().isPresent();
    observer.poll(config, name, atGoal, slot.hasStep(), majorityLost);
    snapshot.ifPresent(at -> observer.pollAfter(config, at));
  }

  private void decide(Observation seen) {
    if (!parts.gossip().state().joined() && scheduler.nanos() - begun < DEAF_NANOS) {
      memory = memory.listeningSince(scheduler.nanos());
    }
    Decision decision = decisionMaker.decide(config.spec(), seen, memory, scheduler.nanos());
    memory = decision.memory();
    Decision last = snapshot.map(EngineState::decision).orElse(decision);
    if (observer.isDiscoveryStale() && DiscoveryPace.needsFreshAnswers(last, decision, seen)) {
      // Neither carry out nor announce a decision that is based on stale discovery results. The
      // fresh results trigger another round.
      observer.hurryDiscovery();
      return;
    }
    triggers.follow(decision);
    snapshot = Optional.of(new EngineState(decision, seen, scheduler.nanos()));
    history.decided(scheduler.wallClock(), snapshot.orElseThrow());
    decision
        .step()
        .ifPresentOrElse(s -> carryOut(s, new CompletableFuture<>()), this::permitRestart);
  }

  /**
   * Saves what the observation shows about etcd's data in the node's state. If saving fails, the
   * node keeps making decisions, and tries again after the data has been read again.
   */
  private void rememberData(Observation seen) {
    if (observer.data().atNanos() == unsavedNanos) {
      return;
    }
    NodeState next =
        Recoveries.withPromise(ObservationNotes.of(state, seen), seen, memory.quorumLoss())
            .withPlacements(new Placements(config.spec(), seen, scheduler.nanos()).toSave());
    if (!next.equals(state)) {
      long at = observer.data().atNanos();
      slot.save(state, before -> next, outcome -> remembered(outcome, at));
    }
  }

  private void remembered(StepRunner.Outcome outcome, long at) {
    state = outcome.state();
    if (outcome.failure() != null) {
      unsavedNanos = at;
      LOG.warn(
          "cannot save what is known about the data directory: {}",
          EngineErrors.line(outcome.failure()));
    }
  }

  private void permitRestart() {
    permitting = permits.grant(snapshot.orElseThrow(), () -> permitting = false);
  }

  /**
   * Changes the node's saved state as soon as no step is in progress.
   *
   * @return a future that completes when the state is on disk, or fails if it cannot be written
   */
  public CompletableFuture<Void> remember(UnaryOperator<NodeState> change) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    scheduler.execute(() -> whenIdle(done, () -> remember(change, done)));
    return done;
  }

  private void remember(UnaryOperator<NodeState> change, CompletableFuture<Void> done) {
    NodeState before = state;
    slot.save(
        before,
        change,
        outcome -> {
          state = outcome.state();
          if (before.heldData() && !state.heldData()) {
            memory = memory.withPast(false, false);
          }
          EngineErrors.complete(done, outcome.failure());
        });
  }

  /**
   * Carries out a step that the operator requested, as soon as no other step is in progress.
   *
   * @return a future that completes when the step is done, or fails if the step fails
   */
  public CompletableFuture<Void> perform(Step step) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    scheduler.execute(() ->
        whenIdle(
            done,
            () -> {
              history.ordered(scheduler.wallClock(), step);
              snapshot = snapshot.map(before -> RequestedRestart.during(step, before));
              carryOut(step, done);
            }));
    return done;
  }

  /** Takes over the backup store from the cluster that owns it, at the operator's request. */
  public CompletableFuture<Void> takeStore() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    scheduler.execute(() -> observer.owner().takeOver(config, done));
    return done;
  }

  /**
   * Asks through the backup store whether this node's cluster has a quorum on other machines. This
   * runs one round of the protocol by which a cluster claims ownership of the store.
   */
  public CompletableFuture<Ownership> probeQuorum() {
    CompletableFuture<Ownership> done = new CompletableFuture<>();
    scheduler.execute(() -> observer.owner().probe(done));
    return done;
  }

  /**
   * Runs a task once no step is in progress. Fails {@code done} instead if the node is stopping, or
   * has not read its saved state yet. Saving before that read would overwrite the promises that
   * this node has made to other nodes.
   */
  private void whenIdle(CompletableFuture<Void> done, Runnable task) {
    if (!ready || stopping || triggers.isClosed()) {
      String why = ready ? "this node is stopping" : "this node has not started: " + startProblem;
      done.completeExceptionally(
          new E2dException(
              ErrorCode.PRECONDITION_FAILED, "core.order", name, why + "; nothing was changed"));
    } else if (!isIdle()) {
      scheduler.after(RoundTriggers.TICK, () -> whenIdle(done, task));
    } else {
      task.run();
    }
  }

  private LocalNode self() {
    return new LocalNode(
        name, config.instance(), config.peerUrl(), config.clientUrl(), config.gossip());
  }

  private void carryOut(Step step, CompletableFuture<Void> done) {
    slot.run(step, name, state, outcome -> carriedOut(step, outcome, done));
  }

  private void carriedOut(Step step, StepRunner.Outcome outcome, CompletableFuture<Void> done) {
    state = outcome.state();
    Exception failure = outcome.failure();
    EngineErrors.complete(done, failure);
    Optional<ErrorCode> code = Optional.ofNullable(failure).map(EngineErrors::code);
    String message = failure == null ? "" : EngineErrors.line(failure);
    lastStep =
        Optional.of(
            new Observation.StepReport(step, code, message, outcome.added(), scheduler.nanos()));
    history.ended(name, step, failure);
    if (StepSlot.changesData(step)) {
      observer.dataChanged();
    }
    if (step instanceof Step.TakeLeadership || step instanceof Step.GiveUpLeadership) {
      observer.refreshLeader();
    }
    if (failure != null && (step instanceof Step.Prepare || step instanceof Step.Prove)) {
      observer.refreshBackup();
    }
    observer.refreshCluster();
  }

  private void publish(Observation seen) {
    parts
        .gossip()
        .publish(
            Announcement.of(
                config,
                state,
                seen,
                snapshot.map(EngineState::decision),
                observer.owner().announcement(config),
                stopping,
                scheduler.nanos()));
  }

  /** Applies the settings that can change at run time: timeouts, health interval and address. */
  public void reconfigure(EngineConfig changed) {
    scheduler.execute(() -> {
      observer = observer.at(changed);
      config = changed;
      observer.refreshDiscovery();
      observer.refreshCluster();
      round();
    });
  }

  /**
   * Asks the platform, such as a cloud provider, whether this node is stopping because its machine
   * is being terminated. If so, leaves the cluster.
   *
   * @return a future for whether the machine is being terminated; it completes once the node has
   *     left, or when further waiting is useless
   */
  public CompletableFuture<Boolean> depart() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    scheduler.execute(() -> {
      observer.platform().shutDown(done);
      round();
    });
    return done;
  }

  /**
   * Stops making decisions, and announces to the peers that this node is stopping.
   *
   * @return a future that completes once no step is in progress
   */
  public CompletableFuture<Void> quiesce() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    scheduler.execute(() -> {
      stopping = true;
      round();
      CompletableFuture<Void> _ = slot.whenFree().thenRun(() -> done.complete(null));
    });
    return done;
  }

  /** Returns the current configuration, which {@code reconfigure} may replace at any time. */
  public EngineConfig config() {
    return config;
  }

  /** The state after the last round; empty before the first. */
  public Optional<EngineState> snapshot() {
    return snapshot;
  }

  /**
   * The health problems of the reachable nodes, the most urgent first. Updated even while a step
   * hangs.
   */
  public List<HealthProblem> healthProblems() {
    return healthProblems;
  }

  /** Whether a member has a health problem that is more than a warning. */
  public boolean isUnhealthy(Member member) {
    return healthProblems.stream()
        .anyMatch(a -> a.cause().impairs() && a.member().equals(member.name()));
  }

  /** Returns a one-line reason why the engine could not start; empty if there is no problem. */
  public String startProblem() {
    return startProblem;
  }

  /**
   * Whether the engine could not start because the operator has to confirm the adoption of existing
   * data.
   */
  public boolean isAdoptionRefused() {
    return adoptionRefused;
  }

  public List<ExplanationView> explanations(int limit) {
    return history.newest(limit);
  }

  /**
   * Returns what {@code Brain} would decide now. The result includes a step even if the retry
   * backoff still delays that step.
   */
  public Optional<Decision> plan() {
    return snapshot.map(of -> decisionMaker.plan(config.spec(), of, scheduler.nanos()));
  }

  public List<String> facts(EngineState of) {
    return FactLines.of(of.seen(), scheduler.nanos());
  }

  /** Polls discovery and the backup store immediately, because a provider was added or removed. */
  public void providersChanged() {
    scheduler.execute(() -> {
      observer.refreshDiscovery();
      observer.refreshBackup();
      round();
    });
  }

  /**
   * Starts a round immediately, because a measurement must be acted on before the next regular
   * round.
   */
  public void wake() {
    scheduler.execute(this::round);
  }

  /**
   * Returns the coordinator that keeps two nodes from taking voters out of service at the same
   * time. It works without a lock in etcd.
   */
  public Turn turn() {
    return turn;
  }

  /** Whether the local etcd reported the alarm CORRUPT when it last answered. */
  public boolean isCorruptionReported() {
    return corruptionReported;
  }

  /** Whether the loop has stopped, so that {@link #snapshot} does not change any more. */
  public boolean isClosed() {
    return triggers.isClosed();
  }

  /** Stops the loop; etcd keeps running. */
  @Override
  public void close() {
    triggers.close();
  }
}
