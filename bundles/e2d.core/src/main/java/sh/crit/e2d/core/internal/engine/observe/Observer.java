package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.LocalNode;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.discovery.DiscoveryPace;
import sh.crit.e2d.core.internal.engine.discovery.PlatformPoller;
import sh.crit.e2d.core.internal.engine.discovery.SeedingDiscovery;
import sh.crit.e2d.core.internal.engine.owner.OwnerPoller;
import sh.crit.e2d.core.internal.engine.step.DataRefusals;
import sh.crit.e2d.core.internal.engine.step.Restorer;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HealthProblem.Cause;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.ownership.Ownership;

/**
 * Polls, in the background, all facts that the engine bases its decisions on. The methods must be
 * called on the engine's decision thread.
 */
public final class Observer {
  private static final Duration BUSY_INTERVAL = Duration.ofMillis(500);

  private static final Duration STORE = Duration.ofSeconds(10);

  private final EngineParts parts;
  private final Runnable onNews;
  private final DataPoller data;
  private final ClusterPoller cluster;
  private final HeartbeatPoller heartbeat;
  private final SeedingDiscovery discovery;
  private final FactPoller<List<HostPort>> discovered;
  private final FactPoller<BackupState> backup;
  private final RestoreOffers offers;
  private final SuccessorPoller successors;
  private final OwnerPoller owner;
  private final PlatformPoller platform;
  private final DiscoveryPace pace = new DiscoveryPace();
  private final String clientUrl;
  private final DataRefusals refusals;
  private final StoreReading storeReading = new StoreReading();
  private EtcdProcessState process;
  private boolean readsBackups;
  private boolean memberUnseen;
  private boolean waits = true;
  private boolean ownerLives;

  /** Whether the last read of the backup store failed. */
  private volatile boolean storeFailed;

  /**
   * Creates an observer that at first knows only the state of the etcd process.
   *
   * @param onNews called on the decision thread after each answer that a decision waits for
   */
  public Observer(EngineConfig config, EngineParts parts, Runnable onNews) {
    this(config, parts, onNews, new DataRefusals(), new OwnerPoller(parts, onNews));
  }

  private Observer(
      EngineConfig config,
      EngineParts parts,
      Runnable onNews,
      DataRefusals refusals,
      OwnerPoller owner) {
    this.owner = owner;
    this.parts = parts;
    this.refusals = refusals;
    this.onNews = onNews;
    this.clientUrl = config.clientUrl();
    this.data = new DataPoller(parts, config.clientUrl(), onNews);
    this.cluster = new ClusterPoller(parts, config.clientUrl(), onNews);
    this.heartbeat = new HeartbeatPoller(parts);
    this.discovery = new SeedingDiscovery(parts.discovery(), seeds -> parts.gossip().seeds(seeds));
    this.discovered = new FactPoller<>(parts.scheduler(), "discovery", this::discovered);
    this.backup = new FactPoller<BackupState>(parts.scheduler(), "backup store", onNews).lasting();
    this.offers = new RestoreOffers(parts, onNews);
    this.platform = new PlatformPoller(parts, config.gossip(), pace, discovered, onNews);
    this.successors = new SuccessorPoller(parts, onNews);
    EtcdProcessState found = parts.process().state();
    this.process = refusals.judge(found, found.sinceNanos());
  }

  /** Returns a new observer if etcd's client URL has changed, and otherwise this one. */
  public Observer at(EngineConfig changed) {
    if (changed.clientUrl().equals(clientUrl)) {
      return this;
    }
    Observer next = new Observer(changed, parts, onNews, refusals, owner);
    data.fact().value().ifPresent(next::begin);
    return next;
  }

  /** Sets the initial state of etcd's data, as read before this observer was created. */
  public void begin(DataDescriptor read) {
    data.begin(read);
  }

  private void discovered() {
    discovered.fact().value().ifPresent(parts.gossip()::seeds);
    onNews.run();
  }

  /** Checks whether etcd has started or stopped, and if so, refreshes the dependent facts. */
  public void readProcessState() {
    EtcdProcessState now = parts.process().state();
    if (now.running() == process.running() && now.sinceNanos() == process.sinceNanos()) {
      return;
    }
    if (now.running()) {
      data.started();
      storeFailed = false;
      // Forget the newest backup: new ones are taken while etcd runs, so the store must be read
      // again when a backup is needed.
      backup.reset(Fact.Unknown.failed("not checked yet", "backup store", now.sinceNanos()));
    } else {
      data.changed();
    }
    cluster.refresh();
    process = refusals.judge(now, data.answeredNanos());
  }

  public Fact<DataDescriptor> data() {
    return data.fact();
  }

  public boolean isCorruptionReported() {
    return process.running() && data.isCorruptionReported();
  }

  /** To be called when a step has changed etcd's data directory. */
  public void dataChanged() {
    data.changed();
  }

  /** Makes the next poll read the cluster again. */
  public void refreshCluster() {
    cluster.refresh();
  }

  /** Makes the next poll ask the local etcd for its leader again. */
  public void refreshLeader() {
    data.refresh();
  }

  /** Gives the cluster more time to answer while a member is known to be slow. */
  public void allowFor(List<HealthProblem> healthProblems) {
    cluster.bePatient(
        healthProblems.stream()
            .anyMatch(a -> a.cause() == Cause.SLOW_DISK || a.cause() == Cause.LACKS_PROCESSOR));
  }

  /** Makes the next poll ask discovery again. */
  public void refreshDiscovery() {
    discovered.refresh();
    platform.refresh();
  }

  public Observation observe(
      LocalNode self,
      EngineConfig config,
      NodeState state,
      Optional<Observation.StepReport> lastStep) {
    Fact<Ownership> ownership = owner.ownership(config, state, data.fact());
    rereadAfterOwner(ownership);
    platform.follow(ownership, data.fact(), cluster.fact().value().isPresent());
    List<PeerSighting> sightings = parts.gossip().sightings();
    Observation seen =
        new Observation(
            self,
            new Observation.LocalEtcd(
                process, data.fact(), parts.measurements().get(), data.leaderId()),
            state,
            new Observation.Peers(
                discovered.fact(),
                process.running() ? offers.verifiedSightings(sightings, state, config) : sightings,
                heartbeat.heartbeats(),
                successors.signs(ownership, owner.servedBeside(), owner.isStartedFirst()),
                platform.report()),
            cluster.fact(),
            backup(config, state),
            lastStep,
            parts.scheduler().wallClock().toEpochMilli());
    pace.limitTo(platform.waitingInterval());
    if (pace.isLimited()) {
      pace.follow(seen, parts.reachable(), waits, parts.scheduler().nanos());
    }
    return seen;
  }

  /** Whether a discovery or platform result is stale because of the cloud's rate limit. */
  public boolean isDiscoveryStale() {
    return discovered.isStale() || platform.isStale();
  }

  /** Suspends the throttling of discovery, so that the next poll replaces stale results. */
  public void hurryDiscovery() {
    pace.hurry();
  }

  /**
   * Rereads the backup store when the cluster that owns it has just stopped answering, because that
   * cluster may have stored more backups since the last read.
   */
  private void rereadAfterOwner(Fact<Ownership> ownership) {
    boolean lived = ownerLives;
    ownerLives = ownership.value().filter(s -> s.verdict() == Ownership.Verdict.TAKEN).isPresent();
    if (lived && !ownerLives) {
      backup.reset(Fact.Unknown.failed("not checked yet", "backup store", ownership.atNanos()));
    }
  }

  private Fact<BackupState> backup(EngineConfig config, NodeState state) {
    long now = parts.scheduler().nanos();
    if (state.startEmpty()) {
      return new Fact.Known<>(BackupState.DISREGARDED, "the operator", now);
    }
    if (config.backupUrl().isEmpty()) {
      return new Fact.Known<>(BackupState.NOT_CONFIGURED, "configuration", now);
    }
    Fact<BackupState> fact = backup.fact();
    boolean reading = readsBackups && !storeFailed && fact.value().isEmpty();
    if (storeReading.hangs(reading, reading ? parts.restorer().progress() : 0, now)) {
      return Fact.Unknown.failed(StoreReading.HANGS, fact.source(), fact.atNanos());
    }
    return reading
        ? new Fact.Unknown<>(BackupState.STILL_READ, fact.source(), fact.atNanos(), true)
        : fact;
  }

  private BackupState askStore(EngineConfig config) throws E2dException {
    try {
      BackupState state = readStore();
      storeFailed = false;
      return state.in(config.sharedStore());
    } catch (E2dException | RuntimeException | Error e) {
      storeFailed = parts.restorer().isReady();
      throw e;
    }
  }

  /**
   * Reads which backup is the newest. If the operator must first choose what to restore, that
   * backup is still reported, so that no node restores an inferior one.
   */
  private BackupState readStore() throws E2dException {
    Restorer restorer = parts.restorer();
    try {
      BackupState state = restorer.newest().map(BackupState::holds).orElse(BackupState.EMPTY);
      return restorer.choice().filter(BackupState.Choice::made).map(state::with).orElse(state);
    } catch (E2dException e) {
      return restorer
          .choice()
          .filter(asked -> e.code() == ErrorCode.PRECONDITION_FAILED)
          .filter(asked -> asked.newest().id().equals(e.subject()))
          .map(asked -> BackupState.holds(asked.newest()).with(asked))
          .filter(BackupState::awaitsChoice)
          .orElseThrow(() -> e);
    }
  }

  /** Makes the next poll read the backup store again. */
  public void refreshBackup() {
    backup.refresh();
  }

  /**
   * Polls the backup store, but only while etcd is stopped, and either the majority is lost or this
   * node has neither data nor a cluster to join.
   */
  private void pollBackup(EngineConfig config, boolean majorityLost) {
    boolean nothingElse =
        data.fact().value().filter(DataDescriptor::isAbsent).isPresent()
            && cluster.fact().value().isEmpty()
            && parts.reachable().stream().noneMatch(p -> p.status() == NodeStatus.RUNNING);
    readsBackups = !process.running() && (majorityLost || nothingElse);
    if (readsBackups && !config.backupUrl().isEmpty()) {
      backup.poll(STORE, () -> askStore(config));
    }
  }

  /**
   * Starts the requests that are due.
   *
   * @param atGoal whether the node's status is RUNNING, so that longer intervals are enough
   * @param busy whether a step is in progress, which may be changing the data
   * @param majorityLost whether the cluster must be recovered from the remaining data
   */
  public void poll(
      EngineConfig config, String name, boolean atGoal, boolean busy, boolean majorityLost) {
    if (!busy) {
      data.poll(process.running(), owner.isStartedFirst(), atGoal, name, cluster.members());
    }
    cluster.poll(
        atGoal ? idleInterval(config) : BUSY_INTERVAL,
        process.running(),
        data.fact().value(),
        parts.gossip().sightings());
    List<NodeInfo> reachable = parts.reachable();
    List<Member> unseen =
        cluster.members().stream()
            .filter(m ->
                !m.isAt(config.peerUrl()) && reachable.stream().noneMatch(p -> m.isAt(p.peerUrl())))
            .toList();
    heartbeat.poll(
        cluster.fact().value(), data.fact().value().filter(any -> process.running()), unseen);
    pollBackup(config, majorityLost);
    data.fact().value().ifPresent(own -> discovery.members(own.members(), config.gossip().port()));
    memberUnseen = !unseen.isEmpty();
    waits = !atGoal || memberUnseen;
    Duration usual = waits ? DiscoveryPace.BUSY : DiscoveryPace.IDLE;
    discovered.poll(usual, waits ? pace.stretch(usual) : usual, discovery::ask);
  }

  /**
   * Runs the polls that depend on the engine's latest decision, and reports the node's readiness to
   * the platform.
   */
  public void pollAfter(EngineConfig config, EngineState at) {
    successors.poll(config, at);
    owner.poll(config, at);
    platform.poll(config, at, memberUnseen);
  }

  public OwnerPoller owner() {
    return owner;
  }

  public PlatformPoller platform() {
    return platform;
  }

  /** The interval for reading a healthy cluster, short enough that the result never expires. */
  private static Duration idleInterval(EngineConfig config) {
    Duration most = Duration.ofNanos(config.spec().readingLifetime().toNanos() / 3);
    return config.healthCheckInterval().compareTo(most) < 0 ? config.healthCheckInterval() : most;
  }
}
