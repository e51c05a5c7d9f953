package sh.crit.e2d.core.internal.engine.owner;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.SuccessorSigns;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.engine.observe.MemberNodes;
import sh.crit.e2d.core.internal.engine.observe.SuccessorPoller;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.OwnerInfo;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.EtcdStart;
import sh.crit.e2d.ownership.node.MemberStates;
import sh.crit.e2d.ownership.node.NodeEvent;
import sh.crit.e2d.ownership.node.NodeOwnership;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.start.StartVerdict;

/**
 * Tracks which cluster owns the backup store. Updates the {@link NodeOwnership} from the store's
 * answers, the members' gossip and the command {@code e2d takeover}, and saves it to disk. Used on
 * the decision thread only.
 */
public final class OwnerPoller {
  /** A larger drift between the wall clock and the monotonic clock means that the time was set. */
  private static final long CLOCK_STEP_MILLIS = 2000;

  /**
   * How long to listen for a cluster that has replaced this one, if e2d's launcher has started etcd
   * ahead of the engine. An ordinary start waits equally long, for discovery and then for the
   * discovered nodes.
   */
  private static final Duration LISTENING = Duration.ofSeconds(20);

  private final OwnerParts parts;
  private final Scheduler scheduler;
  private final Runnable onNews;
  private final OwnerTurns turns;
  private final LoadingPause loading;
  private NodeOwnership known = NodeOwnership.NONE;
  private boolean startedFirst;

  /**
   * When that listening began: at the first quorum after the launcher started etcd, and again
   * whenever another node is seen restoring a backup.
   */
  private OptionalLong listeningSince = OptionalLong.empty();

  private OptionalLong startedNanos = OptionalLong.empty();

  /**
   * The ID of the takeover command that was run on this node. It is gossiped, and each other member
   * repeats the command once.
   */
  private String ownStoreTakeover = "";

  private String repeatedStoreTakeover = "";
  private boolean saving;

  /**
   * Whether to save even without a change. Set after each answer from the backup store, so that a
   * failed save is retried.
   */
  private boolean saveDue;

  private NodeOwnership saved = NodeOwnership.NONE;

  public OwnerPoller(EngineParts parts, Runnable onNews) {
    this.parts = parts.owner();
    this.scheduler = parts.scheduler();
    this.onNews = onNews;
    this.turns = new OwnerTurns(this.parts, scheduler, onNews);
    this.loading = new LoadingPause(scheduler, this.parts.loadedClasses());
  }

  /** Initializes the poller with the knowledge that the last run of e2d saved. */
  public void begin(NodeOwnership loaded, boolean first) {
    known = loaded;
    saved = loaded;
    startedFirst = first;
  }

  /** See {@link SuccessorSigns#startedFirst}. */
  public boolean isStartedFirst() {
    return startedFirst;
  }

  private void report(NodeEvent event) {
    known = known.next(event);
    ownStoreTakeover = known.isTakenOver() ? ownStoreTakeover : "";
  }

  /** Returns what is known about the store's owner, from the view of this node's cluster. */
  public Fact<Ownership> ownership(
      EngineConfig config, NodeState state, Fact<DataDescriptor> data) {
    follow(config, cluster(state, data));
    if (config.backupUrl().isEmpty()) {
      return SuccessorSigns.NONE.store();
    }
    takeAnswer();
    Optional<Ownership> overriding = known.overriding();
    if (overriding.isPresent()) {
      return new Fact.Known<>(overriding.get(), OwnerTurns.SOURCE, scheduler.nanos());
    }
    return known.cluster() == 0 && turns.is(Verdict.TAKEN) ? turns.last() : turns.current();
  }

  /**
   * Returns this node's cluster ID. During an in-place restore, this remains the old cluster's ID
   * until the node has the new cluster's data.
   */
  private long cluster(NodeState state, Fact<DataDescriptor> data) {
    return data.value()
        .filter(d -> d.state() != DataDescriptor.State.UNKNOWN)
        .map(d ->
            d.isIntact()
                ? d.clusterId()
                : state.inPlaceRestore().map(InPlaceRestoreRecord::clusterId).orElse(0L))
        .orElse(known.cluster());
  }

  /** Resets the knowledge if the store or the cluster has changed. */
  private void follow(EngineConfig config, long cluster) {
    String store = NodeOwnership.digest(config.backupUrl());
    if (!store.equals(known.store()) || cluster != known.cluster()) {
      turns.forget();
    }
    report(new NodeEvent.Inspected(store, cluster, parts.home(config.peerUrl())));
  }

  private void takeAnswer() {
    boolean owned = turns.is(Verdict.OWNER);
    Optional<Ownership> answer = turns.takeAnswer();
    saveDue |= answer.isPresent();
    answer.ifPresent(ownership -> report(new NodeEvent.Answered(ownership, owned)));
  }

  /**
   * The other clusters whose nodes were reachable while this cluster served as the store's owner.
   */
  public Set<Long> servedBeside() {
    return known.servedBeside();
  }

  /** Returns the ownership information that this node gossips to its peers. */
  public OwnerInfo announcement(EngineConfig config) {
    return new OwnerInfo(
        parts.address(config.peerUrl()),
        parts.fingerprint(),
        known.announced(turns.current().value()),
        known.state().replacedBy().orElse(""),
        ownStoreTakeover,
        known.store());
  }

  /**
   * Records the results of an engine round, and runs the store's ownership protocol if it is due.
   */
  public void poll(EngineConfig config, EngineState at) {
    if (startedFirst) {
      noteEarlyStart(config, at);
    }
    Optional<ClusterReading> running = at.seen().cluster().value();
    if (known.cluster() == 0 && running.isPresent()) {
      turns.forget();
      report(
          new NodeEvent.ClusterFound(
              running.get().clusterId(),
              at.decision().step().filter(Step.Join.class::isInstance).isPresent()));
    } else if (!known.store().isEmpty()) {
      MemberNodes nodes = new MemberNodes(config, at, known.cluster());
      noteStart(config, at, nodes);
      noteMembers(config, nodes);
      turns.poll(new Participants(config, at, parts, nodes), known);
      repeatStoreTakeover(nodes);
    }
    save();
  }

  /**
   * Tracks an etcd that the launcher has started ahead of the engine. The start counts as ongoing
   * until etcd has a quorum, because another cluster can replace this one until then.
   */
  private void noteEarlyStart(EngineConfig config, EngineState at) {
    EtcdProcessState etcd = at.seen().etcd().process();
    if (!etcd.running()) {
      return;
    }
    boolean awaitsQuorum = etcd.adopted() && listeningSince.isEmpty();
    if (awaitsQuorum && !known.isTakenOver() && !config.backupUrl().isEmpty()) {
      if (startedNanos.isEmpty()) {
        startedNanos = OptionalLong.of(at.atNanos());
        report(
            new NodeEvent.Started(
                at.seen().wallMillis(), Optional.empty(), config.hasDirectoryStore()));
      }
      report(new NodeEvent.StartedEarly());
    }
    MemberNodes nodes = new MemberNodes(config, at, known.cluster());
    if (nodes.quorum().isPresent()
        && (awaitsQuorum
            || nodes.present().anyMatch(node -> node.status() == NodeStatus.RESTORING))) {
      listeningSince = OptionalLong.of(at.atNanos());
      saveDue |= awaitsQuorum;
      loading.restart();
    } else if (listeningSince.isPresent()) {
      long pause = loading.take(!SuccessorPoller.hasSeenAll(at.seen()));
      listeningSince = OptionalLong.of(listeningSince.getAsLong() + pause);
    }
    if (!etcd.adopted() || hasListened(at)) {
      startedFirst = false;
      saveDue = true;
    }
  }

  private boolean hasListened(EngineState at) {
    return at.atNanos() - listeningSince.orElse(at.atNanos()) > LISTENING.toNanos()
        && !at.seen().peers().signs().store().isPending()
        && at.decision().start() != StartVerdict.SUCCESSOR_FOUND;
  }

  /**
   * Records when etcd is started without a quorum. If the wall clock is set later, the recorded
   * time is corrected with the monotonic clock. That is common on a machine that boots without a
   * network.
   */
  private void noteStart(EngineConfig config, EngineState at, MemberNodes nodes) {
    boolean starts =
        !startedNanos.equals(OptionalLong.of(at.atNanos()))
            && known.tracksStart()
            && nodes.startsCold();
    if (starts) {
      startedNanos = OptionalLong.of(at.atNanos());
      report(
          new NodeEvent.Started(
              at.seen().wallMillis(),
              at.seen().peers().signs().store().value(),
              config.hasDirectoryStore()));
    } else if (startedNanos.isPresent()) {
      long millis =
          scheduler
              .wallClock()
              .minusNanos(scheduler.nanos() - startedNanos.getAsLong())
              .toEpochMilli();
      if (isMisdated(millis)) {
        report(new NodeEvent.Redated(millis));
      }
    }
  }

  /** The launcher's start stays undated until the cluster has a quorum and owns the store. */
  private boolean isMisdated(long millis) {
    EtcdStart start = known.lastStart();
    return switch (start) {
      case EtcdStart.Confirmed _ -> false;
      case EtcdStart.Undated _ -> listeningSince.isPresent() && turns.is(Verdict.OWNER);
      default ->
          start.isAfter(millis + CLOCK_STEP_MILLIS) || !start.isAfter(millis - CLOCK_STEP_MILLIS);
    };
  }

  private void noteMembers(EngineConfig config, MemberNodes nodes) {
    Optional<Ownership> ownership = turns.current().value();
    MemberStates members = nodes.states();
    report(new NodeEvent.Gossiped(members, ownership));
    if (members.quorum() && ownership.isPresent() && !startedFirst) {
      report(
          new NodeEvent.Served(
              parts.home(config.peerUrl()), nodes.otherClusterIds(), ownership.get()));
    }
  }

  /**
   * Repeats a takeover of the store that another member announces, because each member may have its
   * own store directory, or no access to the store.
   */
  private void repeatStoreTakeover(MemberNodes nodes) {
    if (known.state().replacedBy().isPresent() || turns.is(Verdict.ASKING)) {
      nodes
          .firstAnnounced(OwnerInfo::takeover)
          .filter(id -> !id.equals(repeatedStoreTakeover))
          .ifPresent(id -> {
            repeatedStoreTakeover = id;
            order(() -> {});
          });
    }
  }

  private void save() {
    if (saving || (!saveDue && saved.equals(known.saved()))) {
      return;
    }
    NodeOwnership content = known.saved();
    boolean first = startedFirst && listeningSince.isEmpty();
    scheduler.callBrief(
        OwnerTurns.SOURCE,
        () -> {
          parts.memory().save(content, first);
          return content;
        },
        result -> saving = false);
    saving = true;
    saved = content;
    saveDue = false;
  }

  /**
   * Makes this cluster the store's owner at the operator's request. The takeover applies on this
   * node even if the request to the store fails.
   */
  public void takeOver(EngineConfig config, CompletableFuture<Void> done) {
    order(() -> {
      ownStoreTakeover = config.instance() + "-" + scheduler.nanos();
      done.complete(null);
    });
  }

  private void order(Runnable then) {
    turns.once(
        Participant.Intent.ORDER,
        result -> {
          report(new NodeEvent.Ordered());
          then.run();
          onNews.run();
        });
  }

  /**
   * Asks through the backup store whether this node's cluster has a quorum elsewhere. See {@link
   * Participant.Intent#PROBE}.
   */
  public void probe(CompletableFuture<Ownership> done) {
    turns.once(
        Participant.Intent.PROBE,
        result -> {
          if (result.ok()) {
            done.complete(result.value());
          } else {
            done.completeExceptionally(result.failure());
          }
        });
  }
}
