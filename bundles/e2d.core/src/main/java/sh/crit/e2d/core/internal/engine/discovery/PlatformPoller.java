package sh.crit.e2d.core.internal.engine.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Placements;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.engine.observe.FactPoller;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.ownership.Ownership;

/**
 * Polls the platform (such as a cloud) for the states of this machine and the other nodes'
 * machines. Used on the decision thread only.
 */
public final class PlatformPoller {
  private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(2);

  /**
   * How long a stopping node waits for the platform to report whether its machine is terminating.
   */
  private static final Duration LAST_QUESTION = Duration.ofSeconds(3);

  /**
   * How long a node on a terminating machine may take to leave the cluster. The limit leaves time
   * to stop etcd and back up its writes.
   */
  private static final Duration LAST_CHANCE = Duration.ofSeconds(35);

  private final Scheduler scheduler;
  private final Optional<Platform> platform;
  private final HostPort self;
  private final DiscoveryPace pace;
  private final FactPoller<?> discovered;
  private final Runnable onNews;
  private final FactPoller<Optional<List<CloudMachine>>> machines;
  private final FactPoller<MachineNotice> notices;
  private final LifecycleReporter lifecycle;
  private final MachineLookups lookups;
  private Optional<CloudMachine> own = Optional.empty();
  private MachineNotice announced = MachineNotice.NONE;
  private boolean asked;
  private boolean askedForNotice;
  private Set<String> knownOwners = Set.of();
  private Optional<CompletableFuture<Boolean>> shutdown = Optional.empty();
  private long shutdownNanos;

  /** The time of the last discovery result that triggered a refresh of the machine list. */
  private long followedNanos;

  public PlatformPoller(
      EngineParts parts,
      HostPort self,
      DiscoveryPace pace,
      FactPoller<?> discovered,
      Runnable onNews) {
    this.scheduler = parts.scheduler();
    this.platform = parts.discovery().platform();
    this.self = self;
    this.pace = pace;
    this.discovered = discovered;
    this.onNews = onNews;
    this.machines = new FactPoller<>(scheduler, "platform", this::listed);
    this.notices = new FactPoller<>(scheduler, "notice", this::noticed);
    this.lifecycle = new LifecycleReporter(scheduler);
    this.lookups = new MachineLookups(scheduler, pace, onNews);
  }

  private boolean listsMachines() {
    return platform.isPresent() && machines.fact().value().filter(Optional::isEmpty).isEmpty();
  }

  public Duration waitingInterval() {
    return listsMachines() ? platform.orElseThrow().waitingInterval() : Duration.ZERO;
  }

  public boolean isStale() {
    return listsMachines() && (machines.isStale() || lookups.isStale());
  }

  /**
   * Selects the machines to look up individually. Must be called before the engine decides, because
   * the decision depends on which lookups are pending.
   */
  public void follow(Fact<Ownership> store, Fact<DataDescriptor> data, boolean hasCluster) {
    if (hasCluster || data.value().filter(DataDescriptor::isIntact).isPresent()) {
      lookups.clear();
    } else if (data.value().isPresent()) {
      store
          .value()
          .ifPresent(ownership ->
              lookups.follow(ownership, report().machines().value().orElse(List.of())));
    }
  }

  public PlatformReport report() {
    if (!listsMachines()) {
      return PlatformReport.NONE;
    }
    Fact<Optional<List<CloudMachine>>> fact = machines.fact();
    Fact<List<CloudMachine>> list =
        fact.value().isPresent() && askedForNotice
            ? new Fact.Known<>(fact.value().get().orElseThrow(), fact.source(), fact.atNanos())
            : new Fact.Unknown<>(
                fact.problem(), fact.source(), fact.atNanos(), !asked || !askedForNotice);
    return new PlatformReport(
        list, own, notice(list.value().orElse(List.of())), shutdown.isPresent(), lookups.report());
  }

  /**
   * Returns the platform's notice for this machine, such as a termination. If the platform lists
   * this machine as gone, that counts as a termination only once the node is shutting down.
   */
  private MachineNotice notice(List<CloudMachine> list) {
    boolean terminates =
        own.filter(m ->
                m.state() == CloudMachine.State.TERMINATING
                    || (shutdown.isPresent()
                        && list.stream()
                            .anyMatch(each ->
                                each.id().equals(m.id())
                                    && each.state() == CloudMachine.State.GONE)))
            .isPresent();
    return announced == MachineNotice.NONE && terminates ? MachineNotice.TERMINATION : announced;
  }

  private void listed() {
    asked = true;
    findOwn();
  }

  /**
   * Finds this machine in the list by address, or else by its known ID, because a terminating
   * machine may be listed without its address.
   */
  private void findOwn() {
    PlatformReport now = report();
    own =
        now.at(self)
            .or(() ->
                own.map(before ->
                    now.existing().stream()
                        .filter(m -> m.id().equals(before.id()))
                        .findFirst()
                        .orElse(before)));
    onNews.run();
  }

  private void noticed() {
    MachineNotice before = announced;
    announced = notices.fact().value().orElse(before);
    if (announced != before) {
      machines.refresh();
    }
    askedForNotice = true;
    findOwn();
  }

  /**
   * Makes the next poll list the machines again. If the last request failed, the list becomes
   * pending again, because the provider may have become available.
   */
  public void refresh() {
    if (machines.fact().value().isEmpty()) {
      asked = false;
      askedForNotice = false;
      machines.reset(machines.fact());
      notices.reset(notices.fact());
    }
    machines.refresh();
  }

  public void poll(EngineConfig config, EngineState at, boolean memberUnseen) {
    if (platform.isEmpty()) {
      return;
    }
    Turnover turnover = at.decision().memory().turnover();
    boolean settled =
        (at.isAtGoal() || turnover.holds(Turnover.Condition.STANDING_BY))
            && !memberUnseen
            && !turnover.holds(Turnover.Condition.NOTICE)
            && report().lists(self);
    Set<String> owners = ownerMachines(at.seen());
    refreshForNews(owners);
    Optional<String> ownId = own.filter(any -> shutdown.isPresent()).map(CloudMachine::id);
    pollMachines(
        settled || !listsMachines(),
        () -> {
          Set<String> ids =
              new TreeSet<>(new Placements(config.spec(), at.seen(), at.atNanos()).inDoubt());
          ownId.ifPresent(ids::add);
          ids.addAll(owners);
          ids.addAll(recordedUnderOtherIds(at.seen()));
          return platform.get().machines(ids);
        });
    if (listsMachines()) {
      notices.poll(NOTICE_INTERVAL, platform.get()::notice);
      lookups.poll(platform.get()::state);
      if (machines.fact().value().isPresent() || own.isPresent()) {
        lifecycle.poll(platform.get(), at);
      }
    }
    shutdown.filter(any -> mayStop(at)).ifPresent(done -> done.complete(isTerminating()));
  }

  /**
   * Polls the machines. A rate-limited provider is asked right after discovery, so that it can
   * reuse the list that it fetched for discovery.
   */
  private void pollMachines(boolean idle, Callable<Optional<List<CloudMachine>>> question) {
    if (pace.isLimited()) {
      if (discovered.fact().atNanos() != followedNanos) {
        followedNanos = discovered.fact().atNanos();
        machines.refresh();
      } else if (discovered.isAsking()) {
        return;
      }
    }
    Duration usual = idle ? DiscoveryPace.IDLE : DiscoveryPace.BUSY;
    machines.poll(usual, idle ? usual : pace.stretch(usual), question);
  }

  /**
   * Returns the machine IDs that the backup store records for the cluster that owns it, unless this
   * machine's ID is among them. New credentials can change all IDs. This machine's old ID then
   * shows the provider that the other recorded machines belong to the same account.
   */
  private static Set<String> recordedUnderOtherIds(Observation seen) {
    Set<String> recorded =
        seen.peers().signs().store().value().map(Ownership::machines).orElse(Set.of());
    boolean unrecorded =
        seen.peers().platform().own().filter(m -> !recorded.contains(m.id())).isPresent();
    return unrecorded && seen.cluster().value().isEmpty() ? recorded : Set.of();
  }

  /**
   * Returns the machines of the cluster that owns the backup store. If they are gone, this node
   * need not ask that cluster whether it is alive.
   */
  private static Set<String> ownerMachines(Observation seen) {
    return seen.peers()
        .signs()
        .store()
        .value()
        .filter(s -> seen.cluster().value().isEmpty() && s.verdict() != Ownership.Verdict.OWNER)
        .map(Ownership::machines)
        .orElse(Set.of());
  }

  /** Refreshes the machine list when the cluster that owns the backup store has a new machine. */
  private void refreshForNews(Set<String> owners) {
    if (!knownOwners.containsAll(owners)) {
      knownOwners = owners;
      machines.refresh();
    }
  }

  /** Starts the shutdown check that {@link Engine#depart} describes. */
  public void shutDown(CompletableFuture<Boolean> done) {
    if (!listsMachines()) {
      done.complete(false);
      return;
    }
    shutdown = Optional.of(done);
    shutdownNanos = scheduler.nanos();
    machines.refresh();
    notices.refresh();
    scheduler.after(
        LAST_QUESTION,
        () -> {
          if (!isTerminating()) {
            done.complete(false);
          }
        });
    scheduler.after(LAST_CHANCE, () -> done.complete(isTerminating()));
  }

  private boolean isTerminating() {
    return report().notice() != MachineNotice.NONE;
  }

  private boolean mayStop(EngineState at) {
    Turnover turnover = at.decision().memory().turnover();
    return isTerminating()
        ? turnover.holds(Turnover.Condition.RELEASED)
            || turnover.holds(Turnover.Condition.ALL_GO)
            || at.seen().state().stance() == Stance.PAUSED
        : Math.min(machines.fact().atNanos(), notices.fact().atNanos()) >= shutdownNanos;
  }
}
