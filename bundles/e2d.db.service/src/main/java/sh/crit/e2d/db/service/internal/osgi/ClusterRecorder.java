package sh.crit.e2d.db.service.internal.osgi;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.db.ClusterRecord;
import sh.crit.e2d.db.ClusterRecord.Seat;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;

/**
 * Writes the {@link ClusterRecord} at startup and then every minute. Several nodes may do so,
 * because writing an identical row changes nothing.
 */
final class ClusterRecorder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterRecorder.class);
  private static final long SECONDS = 60;

  private final E2dbConfig config;
  private final OwnCluster cluster;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(work -> {
        Thread made = new Thread(work, "e2db-cluster-record");
        made.setDaemon(true);
        return made;
      });

  /**
   * Starts the thread.
   *
   * @param config the connection settings; their namespace is ignored
   * @param context a context in the OSGi framework in which e2d runs
   */
  ClusterRecorder(E2dbConfig config, BundleContext context) {
    this.config = config.withPassingNamespace(ClusterRecord.NAMESPACE);
    this.cluster = new OwnCluster(context);
    Future<?> _ = thread.scheduleWithFixedDelay(this::record, 0, SECONDS, TimeUnit.SECONDS);
  }

  private void record() {
    try {
      cluster.get().ifPresent(this::write);
    } catch (RuntimeException | Error e) {
      // The write is retried in a minute, and nothing in e2d depends on the record.
      LOG.debug("the cluster's record was not written: {}", e.getMessage());
    }
  }

  private void write(ClusterRecord now) {
    // Connect each time, or most nodes would hold a connection open for one row that never changes.
    try (E2db db = E2db.connect(config)) {
      E2dbTable<ClusterRecord> table = db.table(ClusterRecord.class);
      db.execute(tx -> {
        E2dbTable<ClusterRecord> rows = tx.in(table);
        Instant since = rows.get(now.id()).map(ClusterRecord::since).orElse(now.since());
        rows.upsert(new ClusterRecord(now.id(), now.requiredClusterSize(), now.members(), since));
      });
    } catch (E2dbException e) {
      LOG.debug("the cluster's record was not written: {}", e.getMessage());
    }
  }

  /** Stops the thread; a write in progress may be incomplete. */
  @Override
  public void close() {
    thread.shutdownNow();
  }

  /**
   * Gets the cluster's ID and members from the e2d node in the same OSGi framework. This is a
   * separate class, so that {@link ClusterRecorder} can be loaded where the node's API is missing.
   */
  private static final class OwnCluster {
    private final BundleContext context;

    OwnCluster(BundleContext context) {
      this.context = context;
    }

    Optional<ClusterRecord> get() {
      ServiceReference<NodeService> reference = context.getServiceReference(NodeService.class);
      NodeService appliance = reference == null ? null : context.getService(reference);
      if (appliance == null) {
        return Optional.empty();
      }
      try {
        return Optional.of(appliance.nodeStatus())
            .filter(status -> !status.members().isEmpty())
            .map(OwnCluster::record);
      } finally {
        context.ungetService(reference);
      }
    }

    private static ClusterRecord record(NodeStatusView status) {
      List<Seat> members =
          status.members().stream()
              .sorted(Comparator.comparing(MemberView::id))
              .map(member -> new Seat(member.name(), member.peerUrl(), member.clientUrl()))
              .toList();
      return new ClusterRecord(
          status.clusterId(),
          status.requiredClusterSize(),
          members,
          Instant.now().truncatedTo(ChronoUnit.SECONDS));
    }
  }
}
