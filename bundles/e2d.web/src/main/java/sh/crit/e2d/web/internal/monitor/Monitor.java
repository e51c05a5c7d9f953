package sh.crit.e2d.web.internal.monitor;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealingCause;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PlanView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.runtime.SideChannel;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.web.internal.alert.Alert;
import sh.crit.e2d.web.internal.alert.Alerter;
import sh.crit.e2d.web.internal.alert.DeletionAlerts;
import sh.crit.e2d.web.internal.alert.Receiver;
import sh.crit.e2d.web.internal.alert.SentAlerts;
import sh.crit.e2d.web.internal.history.TimelineEvent;
import sh.crit.e2d.web.internal.history.TimelineStore;
import sh.crit.e2d.web.internal.monitor.PeerReports.Peer;
import sh.crit.e2d.web.internal.monitor.Sampler.Sample;

/**
 * Monitors the cluster: records the timelines, sends alerts, and pushes changes to open status
 * pages. One thread evaluates the data that is already in memory, and never blocks. Calls that may
 * block run on other threads.
 */
public final class Monitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Monitor.class);
  private static final Duration WATCHED = Duration.ofMillis(250);
  private static final Duration UNSETTLED = Duration.ofSeconds(1);
  private static final Duration AT_REST = Duration.ofSeconds(5);

  /** How long the cluster is polled more often after a new problem has begun. */
  private static final Duration SETTLING = Duration.ofMinutes(2);

  /**
   * How often the node's plan is refreshed for the page. A plan includes elapsed times, so every
   * refresh counts as a change.
   */
  private static final long PLAN_NANOS = Duration.ofSeconds(2).toNanos();

  /** The approximate memory that one line of the history uses. */
  private static final int LINE_BYTES = 2 << 10;

  /** The time after which a write of the history to disk counts as blocked. */
  private static final Duration DISK = Duration.ofSeconds(5);

  private final Sources sources;
  private final String version;
  private final String dataDir;
  private final InstantSource clock;
  private final LongSupplier nanos;
  private final ExecutorService pool =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          10,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          DaemonThreads.named("e2d-monitor-call"),
          new ThreadPoolExecutor.DiscardPolicy());
  private final Executor calls = task -> Loop.retryWhileOutOfMemory(() -> pool.execute(task));
  private final Loop loop =
      new Loop("the monitor for the page and the alerts", Loop.BRIEF, LOG::error);
  private final Thread thread =
      DaemonThreads.named("e2d-monitor")
          .newThread(() -> loop.repeat(AT_REST, woken -> turn(), AT_REST));
  private final Lock rendering = new ReentrantLock();
  private final SideChannel files;
  private final Viewers viewers = new Viewers(loop::wake);
  private final TimelineStore timeline;
  private final Sampler sampler;
  private final PeerReports peers;
  private final BackupList backups;
  private final BackupList secondary;
  private final EventRecorder events;
  private final SentAlerts sent;
  private final Alerter alerter;
  private final TerminationNotices ends = new TerminationNotices();
  private final Optional<DeletionAlerts> deletionAlerts;

  /** For each alert topic, the current cause and the time when that cause began. */
  private final Map<String, Map.Entry<String, Instant>> topics = new HashMap<>();

  private Headline headline = Headline.STARTING;
  private Instant since;

  private boolean sampled;

  private PlanView plan;
  private long planNanos;
  private WeakReference<Rendered> rendered = new WeakReference<>(null);

  /**
   * The configuration of the monitor.
   *
   * @param version the e2d version
   * @param alertAfter how long a new state must last before an alert is sent
   * @param alertDeletions whether mass deletions cause alerts
   */
  public record Setup(
      String version,
      NodeFiles files,
      List<Receiver> receivers,
      Duration alertAfter,
      boolean alertDeletions) {}

  private record Rendered(String changes, String json) {}

  /** Does nothing until {@link #start}. */
  public Monitor(Sources sources, Setup setup, InstantSource clock, LongSupplier nanos) {
    this.sources = sources;
    this.version = setup.version();
    this.dataDir = setup.files().dataDir().toString();
    this.clock = clock;
    this.nanos = nanos;
    planNanos = nanos.getAsLong() - PLAN_NANOS;
    since = clock.instant();
    String remedy = "check the disk of " + setup.files().history();
    files =
        new SideChannel(
            new SideChannel.Setup(
                "the status page's history", remedy, "e2d-history", 1 << 20, DISK),
            lines -> LOG.warn("{} lines of the history were dropped", lines));
    Executor writer = write -> files.offer(LINE_BYTES, write::run);
    timeline = new TimelineStore(setup.files().history(), writer);
    sampler = new Sampler(sources, calls, timeline, clock, nanos);
    peers = new PeerReports(sources, calls, timeline::add, nanos);
    backups = new BackupList(calls, clock);
    secondary = new BackupList(calls, clock);
    events = new EventRecorder(timeline, peers::share, clock.millis());
    sent = new SentAlerts(setup.files().history().resolve("alerts.json"), writer);
    alerter = new Alerter(setup.receivers(), setup.alertAfter(), sent, calls, nanos);
    deletionAlerts =
        Optional.of(new DeletionAlerts(alerter, sent, nanos)).filter(any -> setup.alertDeletions());
  }

  /**
   * Starts monitoring after a short delay, in which a starting node can start its etcd. Opening a
   * status page ends the delay.
   */
  public void start() {
    thread.start();
  }

  public Viewers viewers() {
    return viewers;
  }

  public Alerter alerter() {
    return alerter;
  }

  /**
   * Returns warnings about failures to send alerts, to write the history, and to read etcd's
   * metrics. May be called from any thread.
   */
  public List<String> warnings() {
    return Stream.of(alerter.warnings(), files.warnings(), sampler.warnings())
        .flatMap(List::stream)
        .toList();
  }

  /** Runs one iteration, and returns the delay before the next. */
  private Duration turn() {
    boolean watched = viewers.any();
    Optional<NodeService> nodeService = sources.nodeService();
    Optional<Overview.Details> details = nodeService.flatMap(core -> assess(core, watched));
    // Publish nothing while the first sample is pending, or the page would wrongly show the node as
    // starting.
    if (watched && (details.isPresent() || nodeService.isEmpty())) {
      if (details.isEmpty()) {
        follow(Headline.STARTING, List.of());
      }
      viewers.publish(
          Gsons.UNESCAPED.toJson(
              new Overview(
                  version,
                  dataDir,
                  headline,
                  since.toEpochMilli(),
                  changes(),
                  Overview.Deletion.latest(sources.recentDeletions()),
                  sources.clientCertificates(),
                  details.orElse(null))));
    }
    Duration unwatched = isUnsettled() || isAlertPending() ? UNSETTLED : AT_REST;
    return watched ? WATCHED : unwatched;
  }

  private boolean arePeersProven() {
    return sources.gossip().filter(gossip -> gossip.state().secured()).isPresent();
  }

  private boolean isAlertPending() {
    return alerter.isPending() || deletionAlerts.filter(DeletionAlerts::isPending).isPresent();
  }

  private boolean isUnsettled() {
    return !headline.isFine()
        && Duration.between(since, clock.instant()).abs().compareTo(SETTLING) < 0;
  }

  /**
   * Evaluates the cluster, records events, and sends the alerts that are due. Returns the details
   * for the page if one is open and the cluster has been sampled.
   */
  private Optional<Overview.Details> assess(NodeService nodeService, boolean watched) {
    List<Peer> others = peers.poll(watched || sampled || isAlertPending());

    Optional<NodeStatusView> known = sampler.local(nodeService);
    if (known.isEmpty()) {
      return Optional.empty();
    }
    NodeStatusView local = known.get().withHealthProblems(nodeService.healthProblems());
    sampled =
        sampler.poll(nodeService, news(nodeService, local, others), isUnsettled(), loop::wake);
    Optional<Sample> sample = sampler.last().map(last -> last.with(local));
    if (sample.isEmpty()) {
      return Optional.empty();
    }
    ClusterState cluster = ClusterState.of(sample.get(), report(sample.get()), others, this::etcd);

    boolean proven = arePeersProven();
    List<Peer> trusted = proven ? others : List.of();
    trusted.forEach(peer -> peer.report().alerts().forEach(sent::hear));
    follow(Headline.of(cluster.status()), trusted);
    peers.offer(report(sample.get()));
    List<ExplanationView> healed = events.record(nodeService, cluster, headline, clock.millis());
    if (alerter.hasReceivers()) {
      NodeStatusView reported =
          proven || cluster.isCompanion()
              ? cluster.status()
              : HealthProblemText.withoutWordsOfPeers(sample.get());
      send(cluster, alerts(reported, trusted, proven || cluster.isCompanion()), healed, proven);
      deletionAlerts.ifPresent(alerts -> sendDeletions(alerts, cluster, proven));
    }
    return watched ? Optional.of(details(nodeService, cluster, others)) : Optional.empty();
  }

  private void send(
      ClusterState cluster, List<Alert> alerts, List<ExplanationView> healed, boolean proven) {
    for (ExplanationView step : healed) {
      Optional<String> reason = Optional.of(step.reason()).filter(any -> proven);
      alerter.announce(
          HealthProblemText.of(HealingCause.of(step).orElseThrow(), cluster.status().node(), reason)
              .alert(Alert.HEALING, Instant.parse(step.time()), cluster.status()));
    }
    alerter.deputize(
        proven
            && cluster.isInCharge(node -> node.report().alerting() && !cluster.isUnhealthy(node)));
    alerter.sendDue(alerts, cluster.isInCharge(node -> node.report().alerting()), proven);
  }

  /**
   * Sends the alerts about mass deletions. A standby sends none, because it only replicates the
   * deletions of its primary, which has sent the alerts.
   */
  private void sendDeletions(DeletionAlerts alerts, ClusterState cluster, boolean proven) {
    boolean standby =
        cluster
            .status()
            .standby()
            .filter(its -> its.role() == StandbyView.Role.STANDBY)
            .isPresent();
    int ahead =
        (int) cluster.where(NodeCard::heard).stream().takeWhile(node -> !node.self()).count();
    int place = cluster.isInCharge(node -> node.report().alerting()) ? 0 : 1 + ahead;
    alerts.sendDue(
        standby ? List.of() : sources.recentDeletions(),
        cluster.status(),
        place,
        proven,
        clock.instant());
  }

  private Overview.Details details(
      NodeService nodeService, ClusterState cluster, List<Peer> others) {
    if (nanos.getAsLong() - planNanos >= PLAN_NANOS) {
      plan = nodeService.plan();
      planNanos = nanos.getAsLong();
    }
    Map<String, Measurements> measurements = new TreeMap<>();
    others.stream()
        .filter(Peer::heard)
        .map(Peer::info)
        .forEach(info -> info.vitals().ifPresent(its -> measurements.put(info.clientUrl(), its)));
    measurements.put(cluster.status().clientUrl(), nodeService.measurements());
    Optional<Snapshots> first = sources.snapshots();
    List<BackupList.Shown> stores =
        Stream.concat(
                first.map(backups::view).stream(),
                first.flatMap(Snapshots::secondary).map(secondary::view).stream())
            .toList();
    List<NodeInfo> reachable =
        Stream.concat(
                others.stream().map(Peer::info),
                sources.gossip().flatMap(Gossip::published).stream())
            .toList();
    return Overview.Details.of(cluster, plan, stores, measurements, reachable);
  }

  private Optional<MemberStatus> etcd(String clientUrl) {
    return sources.statistics().flatMap(all -> all.lastStatus(clientUrl));
  }

  /**
   * Returns a value that is known without a request, and that changes whenever the cluster may have
   * changed.
   */
  private static Object news(NodeService nodeService, NodeStatusView local, List<Peer> others) {
    List<Object> news = new ArrayList<>(nodeService.explain(1));
    news.add(HealthProblemText.essence(local.ailments()));
    news.add(
        List.of(local.state(), local.leader(), local.paused(), local.backups(), local.reports()));
    local.stores().forEach(store -> news.add(List.of(store.backups(), store.reports())));
    news.add(
        Notice.concat(local.codedWaits(), local.codedWarnings()).stream()
            .map(Notice::code)
            .toList());
    for (Peer peer : others) {
      NodeInfo info = peer.info();
      news.add(
          Arrays.asList(
              peer.heard(), info.instance(), info.status(), info.reason(), info.etcdRunning()));
    }
    return news;
  }

  /**
   * Sets the page's headline, and tracks when its cause began. Uses a peer's time for the same
   * cause if it is earlier, so that the time survives a restart of this node.
   */
  private void follow(Headline now, List<Peer> others) {
    if (!now.cause().equals(headline.cause())) {
      since = clock.instant();
    }
    headline = now;
    for (Peer peer : others) {
      boolean same = !now.isFine() && peer.heard() && peer.report().cause().equals(now.cause());
      if (same && peer.report().since() > 0 && peer.report().since() < since.toEpochMilli()) {
        since = Instant.ofEpochMilli(peer.report().since());
      }
    }
  }

  private NodeReport report(Sample sample) {
    return new NodeReport(
        headline.cause(),
        since.toEpochMilli(),
        sampler.latency(),
        sampler.load(),
        // Sort healthy client certificates last, because the report keeps only the first few, and
        // must not omit a problem.
        sample.status().certificates().stream()
            .sorted(Comparator.comparing(each -> each.isForClient() && each.problem().isEmpty()))
            .toList(),
        alerter.hasReceivers(),
        // Share alerts only over secured gossip, because they may contain the names of etcd keys.
        // On unencrypted gossip anybody can request the report, and no node trusts it.
        arePeersProven() ? sent.all() : List.of(),
        sources.snapshots().map(service -> service.state().reach()).orElse(""),
        sources.nodeService().map(NodeService::restores).orElse(List.of()).stream()
            .map(NodeReport.Restoring::of)
            .toList());
  }

  /**
   * Returns the current alert of each topic. A backup alert is resolved only if the RPO is known,
   * which it is not on a node that has just started. A missing first backup is no alert until it is
   * late.
   */
  private List<Alert> alerts(NodeStatusView status, List<Peer> trusted, boolean proven) {
    List<Alert> alerts = new ArrayList<>();
    Set<Cause> apart = Set.of(Cause.BACKUP_LATE, Cause.BACKUP_PENDING, Cause.CLIENT_CERTIFICATE);
    Headline cluster =
        Headline.of(status, cause -> !apart.contains(cause), Headline.members(status), proven);
    if (!ends.explain(status, cluster, trusted, nanos.getAsLong())) {
      alerts.add(alert(Alert.CLUSTER, cluster, status));
    }
    if (!status.members().isEmpty()) {
      Headline backup = Headline.of(status, Cause.BACKUP_LATE::equals, "no backup is late", proven);
      boolean known =
          status.rpoSeconds().isPresent()
              && status.stores().stream().allMatch(its -> its.rpoSeconds().isPresent());
      if (!backup.isFine() || known || sources.snapshots().isEmpty()) {
        alerts.add(alert(Alert.BACKUP, backup, status));
      }
      Headline clients =
          Headline.of(
              status,
              Cause.CLIENT_CERTIFICATE::equals,
              "no client certificate needs renewal",
              proven);
      alerts.add(alert(Alert.CERTIFICATE, clients, status));
    }
    return alerts;
  }

  private Alert alert(String topic, Headline state, NodeStatusView status) {
    Map.Entry<String, Instant> begun =
        topics.merge(
            topic,
            Map.entry(state.cause(), clock.instant()),
            (old, now) -> old.getKey().equals(now.getKey()) ? old : now);
    return state.alert(
        topic, state.equals(headline) && !state.isFine() ? since : begun.getValue(), status);
  }

  private String changes() {
    return timeline.changes() + "." + Objects.hash(backups.contents(), sources.recentDeletions());
  }

  /**
   * Returns the timelines and the backups as JSON. Thread-safe; concurrent requests share the work.
   *
   * @return empty if an earlier request is still waiting for the disk, so that such requests do not
   *     use up the threads that also serve health and metrics
   */
  public Optional<String> history() {
    try {
      if (!rendering.tryLock(2, TimeUnit.SECONDS)) {
        return Optional.empty();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    try {
      return Optional.of(render());
    } finally {
      rendering.unlock();
    }
  }

  /**
   * Returns the timeline's events, merged with the mass deletions. Deletions are stored in a
   * separate list, and their entries change while they are in progress.
   */
  private List<TimelineEvent> eventsWithDeletions(Instant now) {
    long begin = now.minus(TimelineStore.SHOWN).toEpochMilli();
    Stream<TimelineEvent> deletions =
        sources.recentDeletions().stream()
            .map(TimelineEvent::of)
            .filter(event -> event.time() >= begin);
    return Stream.concat(timeline.events(now).stream(), deletions)
        .sorted(Comparator.comparingLong(TimelineEvent::time))
        .toList();
  }

  private String render() {
    String changes = changes();
    Rendered last = rendered.get();
    if (last == null || !last.changes().equals(changes)) {
      Instant now = clock.instant();
      last =
          new Rendered(
              changes,
              Gsons.UNESCAPED.toJson(
                  Map.of(
                      "points",
                      timeline.points(now),
                      "events",
                      eventsWithDeletions(now),
                      "backups",
                      backups.contents().backups())));
      rendered = new WeakReference<>(last);
    }
    return last.json();
  }

  @Override
  public void close() {
    loop.close();
    sampler.close();
    thread.interrupt();
    pool.shutdownNow();
    try {
      // Wait for the thread to exit, because the monitor that replaces this one also answers other
      // nodes, and writes the same files.
      TimeUnit.SECONDS.timedJoin(thread, 5);
      if (thread.isAlive()) {
        LOG.warn("the monitor does not stop");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    peers.close();
    files.flush(Duration.ofSeconds(2));
  }
}
