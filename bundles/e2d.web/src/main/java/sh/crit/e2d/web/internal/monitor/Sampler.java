package sh.crit.e2d.web.internal.monitor;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.web.internal.history.ClientLoad;
import sh.crit.e2d.web.internal.history.TimelinePoint;
import sh.crit.e2d.web.internal.history.TimelineStore;

/**
 * Samples the cluster's state, and makes all of the monitor's requests to etcd. The request rate
 * depends only on the cluster, never on open status pages. Polled by one thread; the requests run
 * on another.
 */
final class Sampler {
  private static final Logger LOG = LoggerFactory.getLogger(Sampler.class);
  private static final Duration DEADLINE = Duration.ofSeconds(2);
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);
  private static final long SOONEST = Duration.ofMillis(250).toNanos();
  private static final long UNSETTLED = Duration.ofSeconds(2).toNanos();
  private static final long BUSY = Duration.ofSeconds(15).toNanos();
  private static final long AT_REST = Duration.ofMinutes(1).toNanos();

  /**
   * How often the metrics of an idle etcd are read. Serving them costs etcd some time, and they
   * hardly change while clients neither write nor read.
   */
  private static final long METRICS_AT_REST = Duration.ofMinutes(10).toNanos();

  /**
   * Above this many reads per second, clients must be reading, because e2d's own requests cause
   * fewer.
   */
  private static final double READING = 5;

  /**
   * How many requests for etcd's metrics must fail before a warning. A busy or restarting etcd may
   * miss one.
   */
  private static final int FAILURES_BEFORE_WARNING = 3;

  private static final List<String> METRICS =
      Stream.concat(LatencyMeter.METRICS.stream(), LoadMeter.METRICS.stream()).toList();

  private final Sources sources;
  private final Executor calls;
  private final TimelineStore timeline;
  private final InstantSource clock;
  private final LongSupplier nanos;
  private final LatencyMeter meter = new LatencyMeter();
  private final LoadMeter loadMeter = new LoadMeter();
  private final Loop loop =
      new Loop("the sampling for the page and the alerts", STALL_TIMEOUT, LOG::error);
  private volatile Optional<Sample> last = Optional.empty();
  private volatile Latency latency = Latency.UNKNOWN;
  private volatile ClientLoad load = ClientLoad.UNKNOWN;
  private volatile Optional<NodeStatusView> local = Optional.empty();
  private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
  private volatile boolean running;
  private Object signs = "";
  private long revision;
  private long begunNanos;
  private Optional<Reading> point = Optional.empty();
  private long metricsNanos;
  private int failures;
  private volatile List<String> warnings = List.of();

  /**
   * One sample of the cluster, as this node sees it.
   *
   * @param members the members; without a quorum, the last known member list
   */
  record Sample(NodeStatusView status, List<MemberView> members) {
    /** Adds what is known without a request, because a sample may be a minute old. */
    Sample with(NodeStatusView local) {
      boolean same = local.clusterId().equals(status.clusterId());
      return new Sample(
          status
              .withHealthProblems(local.ailments())
              .with(local.backups(), local.rpoSeconds().filter(any -> same), local.reports())
              .withStores(
                  local.stores().stream()
                      .map(its -> its.with(its.backups(), its.rpoSeconds().filter(any -> same)))
                      .toList()),
          members);
    }
  }

  /** The state of this node's etcd when the last point was added to the timeline. */
  private record Reading(long nanos, long pid, Optional<MemberStatus> own) {}

  Sampler(
      Sources sources,
      Executor calls,
      TimelineStore timeline,
      InstantSource clock,
      LongSupplier nanos) {
    this.sources = sources;
    this.calls = calls;
    this.timeline = timeline;
    this.clock = clock;
    this.nanos = nanos;
    begunNanos = nanos.getAsLong() - AT_REST;
    metricsNanos = nanos.getAsLong() - METRICS_AT_REST;
  }

  Optional<Sample> last() {
    return last;
  }

  /**
   * Returns the status that needs no request to etcd. It may still hang on a disk or in a plugin,
   * so after a moment this returns the previous one.
   */
  Optional<NodeStatusView> local(NodeService nodeService) {
    if (reading.isDone()) {
      reading =
          CompletableFuture.runAsync(() -> local = Optional.of(nodeService.localStatus()), calls);
    }
    reading.copy().completeOnTimeout(null, SOONEST, TimeUnit.NANOSECONDS).join();
    return local;
  }

  Latency latency() {
    return latency;
  }

  ClientLoad load() {
    return load;
  }

  /**
   * Returns why the metrics of an otherwise responsive etcd cannot be read. May be called from any
   * thread.
   */
  List<String> warnings() {
    return warnings;
  }

  /**
   * Returns the last status that this node's etcd gave any caller. The core bundle requests it
   * every few seconds.
   */
  private Optional<MemberStatus> own() {
    return last.flatMap(
        sample -> sources.statistics().flatMap(all -> all.lastStatus(sample.status().clientUrl())));
  }

  /**
   * Starts a sample if one is due.
   *
   * @param news any value that changes when the cluster may have changed
   * @param unsettled whether a problem has just begun
   * @param done runs when the sample is available
   * @return whether a sample was started
   */
  boolean poll(NodeService nodeService, Object news, boolean unsettled, Runnable done) {
    Optional<MemberStatus> own = own();
    Object now = List.of(news, own.map(s -> List.of(s.leaderId(), s.term(), s.problems())));
    long written = own.map(MemberStatus::revision).orElse(-1L);
    long pause = written == revision && own.isPresent() ? AT_REST : BUSY;
    if (unsettled) {
      pause = UNSETTLED;
    }
    if (running || nanos.getAsLong() - begunNanos < (now.equals(signs) ? pause : SOONEST)) {
      return false;
    }
    signs = now;
    revision = written;
    begunNanos = nanos.getAsLong();
    running = true;
    calls.execute(() -> {
      loop.turn(() -> sample(nodeService, done));
      running = false;
    });
    return true;
  }

  private void sample(NodeService nodeService, Runnable done) {
    try {
      NodeStatusView status = nodeService.nodeStatus();
      List<MemberView> members = status.members();
      if (members.isEmpty()) {
        members =
            last.filter(s -> s.status().clusterId().equals(status.clusterId()))
                .map(Sample::members)
                .orElse(members);
        probeAll(members);
      }
      last = Optional.of(new Sample(status, members));
      done.run();
      if (point.filter(before -> nanos.getAsLong() - before.nanos() < BUSY - UNSETTLED).isEmpty()) {
        addPoint(status);
      }
    } catch (RuntimeException e) {
      LOG.debug("no sample of the cluster; the appliance may be stopping", e);
    }
  }

  void close() {
    loop.close();
  }

  /**
   * Requests the status of all members, so that {@link EtcdStatistics} knows each answer, or that
   * there is none.
   */
  private void probeAll(List<MemberView> members) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      members.stream()
          .map(MemberView::clientUrl)
          .filter(url -> !url.isEmpty())
          .forEach(url -> threads.execute(() -> probe(url)));
    }
  }

  private void probe(String clientUrl) {
    try {
      Optional<EtcdCluster> cluster = sources.cluster();
      if (cluster.isPresent()) {
        cluster.get().status(clientUrl, DEADLINE);
      }
    } catch (E2dException | RuntimeException e) {
      LOG.trace("{}", e.getMessage());
    }
  }

  private void addPoint(NodeStatusView status) {
    Reading now = new Reading(nanos.getAsLong(), status.etcdPid(), own());
    // Compare revisions only within one etcd process. A restore makes the revision jump, but also
    // starts a new process.
    Optional<Reading> before = point.filter(p -> p.pid() == now.pid() && p.own().isPresent());
    point = Optional.of(now);
    long time = clock.millis();
    if (now.own().isEmpty()) {
      timeline.add(new TimelinePoint(time, null, null, null, null, null));
      load = ClientLoad.UNKNOWN;
      forgetFailures();
      return;
    }
    MemberStatus own = now.own().get();
    Optional<Double> rate =
        before.map(p ->
            Math.round(
                    (own.revision() - p.own().orElseThrow().revision())
                        * 1e11
                        / (now.nanos() - p.nanos()))
                / 100.0);
    boolean idle = before.flatMap(Reading::own).filter(p -> p.index() == own.index()).isPresent();
    boolean read = load.reads() != null && load.reads() > READING;
    boolean due = !idle || read || failures > 0 || now.nanos() - metricsNanos >= METRICS_AT_REST;
    Double fsync = due ? measure(status).fsync() : null;
    timeline.add(
        new TimelinePoint(
            time, own.dbSize(), own.dbInUse(), rate.orElse(null), fsync, due ? load : null));
  }

  /** Updates latency and load, and returns the latencies since the previous call. */
  private Latency measure(NodeStatusView status) {
    metricsNanos = nanos.getAsLong();
    Optional<EtcdStatistics> statistics = sources.statistics();
    try {
      if (statistics.isPresent()) {
        List<String> lines = statistics.get().metrics(status.clientUrl(), METRICS, DEADLINE);
        load = loadMeter.next(lines, status.etcdPid(), nanos.getAsLong());
        Latency measured = meter.next(lines);
        latency = measured.or(latency);
        forgetFailures();
        return measured;
      }
    } catch (E2dException e) {
      noteFailure(e);
    }
    load = ClientLoad.UNKNOWN;
    return Latency.UNKNOWN;
  }

  private void noteFailure(E2dException failure) {
    if (++failures == FAILURES_BEFORE_WARNING) {
      String warning =
          "latency and load are unknown: "
              + failure.getMessage()
              + "; set listen-client-http-urls or listen-metrics-urls in etcd.flags to where etcd serves HTTP";
      LOG.warn("{}", warning);
      warnings = List.of(warning);
      latency = Latency.UNKNOWN;
    } else {
      LOG.debug("{}", failure.getMessage());
    }
  }

  private void forgetFailures() {
    failures = 0;
    warnings = List.of();
  }
}
