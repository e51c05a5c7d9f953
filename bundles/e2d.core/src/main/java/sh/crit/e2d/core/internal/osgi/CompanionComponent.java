package sh.crit.e2d.core.internal.osgi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DiskSpace;
import sh.crit.e2d.common.time.MaintenanceWindow;
import sh.crit.e2d.core.internal.companion.CompanionDefrag;
import sh.crit.e2d.core.internal.companion.CompanionService;
import sh.crit.e2d.core.internal.operation.OperationWait;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.CodedWarnings;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * Runs a companion: an e2d node that monitors an externally managed etcd cluster. A node is
 * configured either with this component or with CoreComponent, never both.
 */
@Component(
    service = {},
    immediate = true,
    configurationPid = "sh.crit.e2d.companion",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = CompanionComponent.Config.class)
public final class CompanionComponent {

  private static final Logger LOG = LoggerFactory.getLogger(CompanionComponent.class);
  private static final Duration PAUSE = Duration.ofSeconds(3);

  @Reference volatile List<WarningSource> warnings = List.of();

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile Snapshots snapshots;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile Undeletions undeletions;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile EtcdRestore restore;

  private volatile List<String> missingEtcd = List.of();

  private final Loop polling = new Loop("cluster polling", Loop.BRIEF, LOG::error);
  private final Loop watch = new Loop("the task watchdog", Loop.BRIEF, LOG::error);
  private final Loop maintenance = new Loop("defragmentation", Loop.LASTING, LOG::error);
  private final CompanionService nodeService;
  private Thread maintaining;
  private ServiceRegistration<?> service;
  private String logged = "";

  /** The configuration of a companion in Config Admin. */
  @ObjectClassDefinition(name = "e2d companion", description = "An externally managed etcd")
  public @interface Config {

    @AttributeDefinition(description = "the name of this node; empty for that of the machine")
    String name() default "";

    @AttributeDefinition(description = "client URLs of members, the preferred one first")
    String[] endpoints();

    @AttributeDefinition(description = "the data directory, absolute")
    String dataDir();

    @AttributeDefinition(description = "PEM file of the client certificate; empty for none")
    String cert() default "";

    @AttributeDefinition(description = "the database file of this machine's member; empty for none")
    String database() default "";

    @AttributeDefinition(description = "when the node defragments automatically; empty for never")
    String maintenanceWindow() default "";
  }

  @Activate
  public CompanionComponent(
      BundleContext context,
      @Reference EtcdCluster client,
      @Reference EtcdLock lock,
      Config config) {
    String name = config.name().isEmpty() ? machine() : config.name();
    CompanionDefrag.Parts parts =
        new CompanionDefrag.Parts(
            name,
            client,
            lock,
            () -> disk(config.database()),
            () -> Optional.ofNullable(snapshots),
            InstantSource.system(),
            System::nanoTime,
            OperationWait.REAL);
    nodeService =
        new CompanionService(
            new CompanionService.Setup(
                name,
                List.of(config.endpoints()),
                new NodeFiles(Path.of(config.dataDir())),
                Optional.of(config.cert()).filter(file -> !file.isEmpty()).map(Path::of),
                client,
                new CompanionDefrag(parts, MaintenanceWindow.ifSet(config.maintenanceWindow())),
                () -> Optional.ofNullable(snapshots),
                () -> Optional.ofNullable(undeletions),
                this::warningSources,
                () -> FrameworkStop.begin(context),
                InstantSource.system(),
                System::nanoTime));
  }

  private static Optional<DiskSpace> disk(String database) {
    return Optional.of(Path.of(database))
        .filter(Files::isRegularFile)
        .map(file -> DiskReserve.of(file, 0).measure(0));
  }

  /**
   * Returns a random pause, so that companions that have requested the lock at the same time do not
   * collide again.
   */
  private static Duration maintenancePause() {
    return Duration.ofMillis(ThreadLocalRandom.current().nextLong(10_000, 20_000));
  }

  /**
   * Reads the host name from the kernel, because the name service may hang, or not know the
   * machine.
   */
  private static String machine() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException e) {
      return "companion";
    }
  }

  @Activate
  void start(BundleContext context) {
    polling.start("e2d-companion", Duration.ZERO, PAUSE, this::look);
    watch.start("e2d-loops", Loop.BRIEF, Duration.ofSeconds(15), Loop::interruptStuck);
    maintaining =
        maintenance.start(
            "e2d-defrag",
            maintenancePause(),
            CompanionComponent::maintenancePause,
            nodeService::maintain);
    String[] types = {Appliance.class.getName(), NodeService.class.getName()};
    service = context.registerService(types, nodeService, null);
  }

  private List<WarningSource> warningSources() {
    return Stream.concat(
            warnings.stream(),
            Stream.<WarningSource>of(
                CodedWarnings.of(WarningCode.COMPANION_SETTINGS, () -> missingEtcd)))
        .toList();
  }

  /**
   * Returns a warning if no local etcd binary is at least as new as the cluster's version. An older
   * binary cannot replay the cluster's incremental backups.
   */
  private List<String> missingEtcd(String version) {
    EtcdRestore tools = restore;
    try {
      if (tools != null && !version.isEmpty()) {
        tools.requireSupported(version);
      }
      return List.of();
    } catch (E2dException e) {
      return List.of("restore tests and exports will fail: " + e.getMessage());
    }
  }

  private void look() {
    nodeService.poll();
    NodeStatusView status = nodeService.nodeStatus();
    missingEtcd = missingEtcd(status.etcdVersion());
    String line =
        status.state() == NodeStatus.RUNNING
            ? "reads cluster " + status.clusterId() + " at " + status.clientUrl()
            : status.reason();
    if (!line.equals(logged)) {
      logged = line;
      LOG.atLevel(status.state() == NodeStatus.RUNNING ? Level.INFO : Level.WARN).log("{}", line);
    }
  }

  @Deactivate
  void deactivate() {
    service.unregister();
    maintenance.close();
    maintaining.interrupt();
    polling.close();
    watch.close();
  }
}
