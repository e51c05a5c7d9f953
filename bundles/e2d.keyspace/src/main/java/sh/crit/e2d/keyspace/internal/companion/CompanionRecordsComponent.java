package sh.crit.e2d.keyspace.internal.companion;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.data.DatabaseFiles;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.CodedWarnings;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.keyspace.internal.KeyspaceConfig;

/**
 * Registers the {@code DatabaseRecords} service on a companion (a node that accompanies an
 * externally managed etcd). Other nodes read the records from their own member's database file.
 */
@Component(
    service = {},
    immediate = true,
    configurationPid = {"sh.crit.e2d.companion", "sh.crit.e2d.keyspace"},
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class CompanionRecordsComponent {

  private static final Logger LOG = LoggerFactory.getLogger(CompanionRecordsComponent.class);
  private static final Duration PAUSE = Duration.ofSeconds(3);
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  @Reference DatabaseFiles databases;
  @Reference EtcdCluster cluster;
  @Reference EtcdChanges changes;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile NodeService nodeService;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile StoredHistory stored;

  private final Loop loop = new Loop("the reading of the cluster's keys", Loop.LASTING, LOG::error);
  private List<ServiceRegistration<?>> services = List.of();
  private Optional<Thread> thread = Optional.empty();

  @Activate
  void activate(BundleContext context, KeyspaceConfig config) {
    Path directory = new NodeFiles(Path.of(config.dataDir())).storedCopy();
    InstantSource clock = InstantSource.system();
    CompanionRecords records =
        new CompanionRecords(
            Optional.of(config.database()).filter(file -> !file.isEmpty()).map(Path::of),
            databases,
            new CopyKeeper(databases, changes, directory, clock, System::nanoTime),
            this::present,
            clock);
    thread = Optional.of(DaemonThreads.start("e2d-keys", () -> run(records, directory)));
    services =
        List.of(
            context.registerService(DatabaseRecords.class, records, null),
            context.registerService(
                WarningSource.class,
                CodedWarnings.of(WarningCode.COMPANION_SETTINGS, records::warnings),
                null));
  }

  private void run(CompanionRecords records, Path directory) {
    try {
      FileTree.deleteGradually(directory);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", directory, FileErrors.reason(e));
    }
    try (records) {
      loop.repeat(
          Duration.ZERO,
          woken -> records.turn(Optional.ofNullable(stored)) ? Duration.ZERO : PAUSE,
          PAUSE);
    }
  }

  /** Returns the cluster's current state; empty while its ID is unknown. */
  private Optional<CopyKeeper.Present> present() {
    Optional<NodeStatusView> status =
        Optional.ofNullable(nodeService)
            .map(NodeService::localStatus)
            .filter(it -> !it.clusterId().isEmpty());
    if (status.isEmpty()) {
      return Optional.empty();
    }
    long id = HexId.parse(status.get().clusterId());
    String url = status.get().clientUrl();
    Instant time = Instant.now();
    try {
      if (!url.isEmpty()) {
        EtcdCluster.MemberStatus member = cluster.status(url, DEADLINE);
        return Optional.of(
            new CopyKeeper.Present(
                member.clusterId(),
                url,
                member.memberId(),
                member.revision(),
                member.dbInUse(),
                time));
      }
    } catch (E2dException e) {
      LOG.debug("the cluster's revision is not known", e);
    }
    return Optional.of(new CopyKeeper.Present(id, "", 0, 0, 0, time));
  }

  @Deactivate
  void deactivate() {
    services.forEach(ServiceRegistration::unregister);
    loop.close();
    thread.ifPresent(Thread::interrupt);
  }
}
