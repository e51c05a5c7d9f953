package sh.crit.e2d.core.internal.operation.member;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.DatabaseFile;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.engine.observe.CompetingNodes;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.OperationWait;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.start.StartVerdict;

/**
 * Gives operations access to this node: its observations of etcd and the other nodes, the engine
 * that carries out steps, and the lock on cluster changes.
 */
public final class NodeControl {
  private static final Logger LOG = LoggerFactory.getLogger(NodeControl.class);
  private static final long TIMEOUT_SECONDS = 60;
  private static final long SLICE_SECONDS = 1;
  private static final Duration RENEWAL = Duration.ofSeconds(5);
  private static final int LOOKS = 25;
  private static final long PAUSE_MILLIS = 200;

  private final EtcdCluster client;
  private final Scheduler scheduler;
  private final ClusterChangeLock lock;
  private final Gossip gossip;
  private final Questions questions;
  private final Engine engine;
  private final OperationWait wait;

  public NodeControl(EngineParts parts, Engine engine, OperationWait wait) {
    this.client = parts.cluster();
    this.scheduler = parts.scheduler();
    this.lock = new ClusterChangeLock(parts.lock(), parts.scheduler());
    this.gossip = parts.gossip();
    this.questions = parts.questions();
    this.engine = engine;
    this.wait = wait;
  }

  public EngineConfig config() {
    return engine.config();
  }

  /** Whether a member is unhealthy. Such a member should become leader only as a last resort. */
  public boolean isUnhealthy(Member member) {
    return engine.isUnhealthy(member);
  }

  public EtcdCluster client() {
    return client;
  }

  public boolean hasSecuredGossip() {
    return gossip.state().secured();
  }

  /** The monotonic clock. */
  public long nanos() {
    return scheduler.nanos();
  }

  /** Whether {@code time} has elapsed since {@code sinceNanos}, a value of {@link #nanos}. */
  public boolean isOver(long sinceNanos, Duration time) {
    return nanos() - sinceNanos >= time.toNanos();
  }

  /** Reads the cluster's current state from etcd, like {@link CurrentCluster#read}. */
  public CurrentCluster cluster() throws E2dException {
    return CurrentCluster.read(client, engine);
  }

  /** Whether a member answers a quorum read. */
  public boolean serves(String clientUrl, Duration deadline) {
    return serves(List.of(clientUrl), deadline);
  }

  /** Whether any of these members answers a quorum read. */
  public boolean serves(List<String> clientUrls, Duration deadline) {
    try {
      return !client.read(clientUrls, deadline).members().isEmpty();
    } catch (E2dException e) {
      return false;
    }
  }

  /** Makes a change while holding the cluster's lock, like {@link ClusterChangeLock#whileHeld}. */
  public <T> T change(
      CurrentCluster cluster, String what, Duration life, ClusterChangeLock.Work<T> work)
      throws E2dException {
    return lock.whileHeld(cluster.endpoints(), cluster.node(), what, life, work);
  }

  /**
   * Returns a task that renews the lock at most every few seconds, however often it is run. A
   * failed renewal is ignored. This is safe, because the next node to take the lock first checks
   * that all other members answer.
   */
  public Runnable renewal(ClusterChangeLock.Lease lease) {
    AtomicLong renewed = new AtomicLong(nanos());
    return () -> {
      if (isOver(renewed.get(), RENEWAL)) {
        renewed.set(nanos());
        try {
          lease.renew();
        } catch (E2dException e) {
          LOG.debug("the lock may not last until etcd serves: {}", e.getMessage());
        }
      }
    };
  }

  /** Asks another node, like {@link Questions#ask}. */
  public CompletableFuture<Questions.Reply> ask(
      NodeInfo node, String topic, String text, Duration timeout) {
    return questions.ask(node, topic, text, timeout);
  }

  /**
   * Waits for another node's reply to a request.
   *
   * @param meanwhile runs every second until the reply arrives
   */
  public Questions.Reply reply(CompletableFuture<Questions.Reply> asked, Runnable meanwhile)
      throws E2dException {
    awaitEnd(asked.thenRun(() -> {}), meanwhile);
    return asked.join();
  }

  public static DatabaseFile file(EtcdCluster.MemberStatus status) {
    return new DatabaseFile(status.dbSize(), status.dbInUse(), status.dbQuota());
  }

  /** Whether etcd takes no writes because a database has reached its quota. */
  public static boolean isFull(EtcdCluster.MemberStatus status) {
    return status.problems().stream().anyMatch(problem -> problem.contains("NOSPACE"));
  }

  /** Whether the data directory is known to be empty. */
  public boolean lacksData() {
    return lastSeen()
        .flatMap(s -> s.etcd().data().value())
        .filter(DataDescriptor::isAbsent)
        .isPresent();
  }

  /**
   * Returns the node's last observation, after waiting briefly for it to include the contents of
   * the data directory. The wait is needed because the directory is read again whenever etcd starts
   * or stops.
   */
  public Observation seenWithData() throws E2dException {
    for (int look = 1; look < LOOKS && seen().etcd().data().value().isEmpty(); look++) {
      pause(PAUSE_MILLIS, "nothing was done");
    }
    return seen();
  }

  /**
   * Returns the observed contents of the data directory.
   *
   * @throws E2dException PRECONDITION_FAILED if they are unknown
   */
  public static DataDescriptor data(Observation seen) throws E2dException {
    Fact<DataDescriptor> fact = seen.etcd().data();
    DataDescriptor data = fact.value().orElseGet(() -> DataDescriptor.unknown(fact.problem()));
    if (data.state() == DataDescriptor.State.UNKNOWN) {
      throw refused(
          "the data directory could not be read (" + data.detail() + "); try again later");
    }
    return data;
  }

  /** The node's last observation; empty before the first. */
  public Optional<Observation> lastSeen() {
    return engine.snapshot().map(EngineState::seen);
  }

  public Observation seen() throws E2dException {
    return snapshot().seen();
  }

  private EngineState snapshot() throws E2dException {
    return engine
        .snapshot()
        .orElseThrow(() ->
            refused(
                engine.startProblem().isEmpty()
                    ? "the node has just started and has not read its state yet; try again shortly"
                    : "this node has not started: " + engine.startProblem()));
  }

  /**
   * Returns the other nodes that were recently reachable. Unreachable nodes are left out despite
   * their last gossip message, because their failure may be the reason for the operation.
   */
  public List<NodeInfo> present() throws E2dException {
    return CompetingNodes.seenSince(oldestPresence(), seen().peers().sightings());
  }

  /** Returns the last gossip message of each unreachable node, oldest first. */
  public List<NodeInfo> unresponsive() throws E2dException {
    long oldest = oldestPresence();
    return seen().peers().sightings().stream()
        .filter(s -> s.lastSeenNanos() < oldest)
        .sorted(Comparator.comparingLong(PeerSighting::lastSeenNanos))
        .map(PeerSighting::info)
        .toList();
  }

  private long oldestPresence() throws E2dException {
    return snapshot().atNanos() - engine.config().spec().presence().toNanos();
  }

  /** Refuses if the cluster has a quorum, or may have one that this node cannot see. */
  public void requireNoCluster(Observation seen) throws E2dException {
    if (seen.cluster().value().isPresent()) {
      throw refused("the cluster has a quorum, so nothing is lost; " + howToJoin(seen));
    }
    if (seen.lockout().isPresent()) {
      throw refused(
          "the cluster may still have a quorum, which this node cannot see: "
              + seen.lockout().get());
    }
  }

  /** Refuses a restore or a recovery if any of the nodes runs an e2d older than 1.1.0. */
  public static void requireSupportedVersions(List<NodeInfo> nodes) throws E2dException {
    Optional<String> conflict =
        nodes.stream().flatMap(node -> node.versionConflict().stream()).findFirst();
    if (conflict.isPresent()) {
      throw refused(conflict.get());
    }
  }

  private String howToJoin(Observation seen) {
    if (seen.state().stance() != Stance.ACTIVE) {
      return "use e2d resume to let this node participate again";
    }
    var cluster = seen.cluster().value().orElseThrow();
    DataDescriptor data = seen.etcd().data().value().orElseGet(() -> DataDescriptor.unknown(""));
    if (data.isIntact() && data.clusterId() != cluster.clusterId()) {
      return "the data here belongs to another cluster, "
          + HexId.format(data.clusterId())
          + "; move the member directory away if you have abandoned that cluster";
    }
    if (data.isIntact() && cluster.member(data.memberId()).isPresent()) {
      return "this node is a member of it";
    }
    boolean listed = cluster.members().stream().anyMatch(m -> m.isAt(config().peerUrl()));
    return !listed && cluster.voters() >= config().spec().requiredClusterSize()
        ? "this node is a spare, and replaces a member that leaves"
        : "this node joins it automatically";
  }

  /** Changes the node's persistent state, and returns once the change is on disk. */
  public void remember(UnaryOperator<NodeState> change) throws E2dException {
    await(engine.remember(change));
  }

  /** Makes the node carry out a step. Returns when it is done. */
  public void perform(Step step) throws E2dException {
    await(engine.perform(step));
  }

  /**
   * Makes the node carry out a step that may take a long time. There is no timeout, because such a
   * step fails automatically when it stalls.
   *
   * @param meanwhile runs every second until the step is done
   */
  public void perform(Step step, Runnable meanwhile) throws E2dException {
    awaitEnd(engine.perform(step), meanwhile);
  }

  public void takeStore() throws E2dException {
    await(engine.takeStore());
  }

  /**
   * Whether the node refuses to start or to restore because another cluster owns its backup store.
   */
  public boolean waitsForOwner() {
    return engine.snapshot().filter(at -> at.decision().start() == StartVerdict.REFUSE).isPresent();
  }

  /** Calls {@link Engine#probeQuorum} and waits for the result. */
  public Ownership probeQuorum(Duration timeout) throws E2dException {
    CompletableFuture<Ownership> asked = engine.probeQuorum();
    CompletableFuture<Void> done = asked.thenRun(() -> {});
    long begin = nanos();
    while (!endsSoon(done)) {
      if (isOver(begin, timeout)) {
        throw new E2dException(ErrorCode.UNREACHABLE, "order", "", "the store does not answer");
      }
    }
    return asked.join();
  }

  private void awaitEnd(CompletableFuture<Void> done, Runnable meanwhile) throws E2dException {
    while (!endsSoon(done)) {
      meanwhile.run();
    }
  }

  private void await(CompletableFuture<Void> done) throws E2dException {
    long begin = nanos();
    while (!isOver(begin, Duration.ofSeconds(TIMEOUT_SECONDS))) {
      if (endsSoon(done)) {
        return;
      }
    }
    throw new E2dException(
        ErrorCode.UNREACHABLE,
        "order",
        "",
        "not done within " + TIMEOUT_SECONDS + " s; see e2d explain");
  }

  private boolean endsSoon(CompletableFuture<Void> done) throws E2dException {
    try {
      wait.await(done, SLICE_SECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof E2dException known) {
        throw known;
      }
      throw new E2dException(
          ErrorCode.FAILED, "order", "", "failed: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      throw interrupted("see e2d explain", e);
    }
  }

  /**
   * Waits between two attempts.
   *
   * @param outcome what the error message tells the operator if the wait is interrupted
   */
  public void pause(long millis, String outcome) throws E2dException {
    try {
      wait.pause(millis);
    } catch (InterruptedException e) {
      throw interrupted(outcome, e);
    }
  }

  private static E2dException interrupted(String outcome, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new E2dException(ErrorCode.CANCELLED, "order", "", "interrupted; " + outcome, cause);
  }

  public static E2dException refused(String why) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "order", "", why);
  }

  /** Describes why a node takes no automatic actions, as text that follows the node's name. */
  public static String describe(Stance stance) {
    return stance == Stance.PAUSED ? "is paused" : "is leaving, or has left";
  }
}
