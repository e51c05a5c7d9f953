package sh.crit.e2d.core.internal.osgi;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.util.tracker.ServiceTracker;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.core.internal.engine.EngineConfig.CoreConfig;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.crypto.NodeCertificates;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.data.DataDirectory;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.measurements.MeasurementSource;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.NodeAddress;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.Orchestrator;
import sh.crit.e2d.internal.node.PlatformCheck;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.internal.standby.Standbys;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * Connects the engine to the OSGi services and the configuration. A changed configuration is passed
 * to the running engine. If a required service changes, a new engine is created, while etcd keeps
 * serving.
 */
@Component(
    service = {},
    immediate = true,
    configurationPid = "sh.crit.e2d.core",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = CoreConfig.class)
public final class CoreComponent {
  private final AtomicReference<Backups> backups = new AtomicReference<>();
  private final AtomicReference<MeasurementSource> measurements = new AtomicReference<>();
  private final BundleContext context;
  private final CoreAssembly core;
  private final ServiceTracker<NodeAddress, NodeAddress> address;
  private final ServiceRegistration<PlatformCheck> platformCheck;
  private ServiceRegistration<?> e2d;

  @Reference private volatile List<WarningSource> warnings = List.of();

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Snapshots snapshots;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile StoreOwnership ownership;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile NodeCertificates certificates;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Undeletions undeletions;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Orchestrator orchestrator;

  /** Starts the engine. */
  @Activate
  public CoreComponent(
      BundleContext context,
      @Reference Standbys standbys,
      @Reference DataDirectory data,
      @Reference EtcdCluster cluster,
      @Reference EtcdLock lock,
      @Reference EtcdRestore restore,
      @Reference EtcdContent content,
      @Reference Gossip gossip,
      @Reference Questions questions,
      CoreConfig config) {
    this.context = context;
    // Use a tracker, because a field reference would be injected only after the engine has started.
    address = new ServiceTracker<>(context, NodeAddress.class, null);
    address.open();
    CoreServices services =
        new CoreServices(
            standbys,
            data,
            cluster,
            lock,
            restore,
            content,
            gossip,
            questions,
            () -> Optional.ofNullable(backups.get()),
            () -> Optional.ofNullable(snapshots),
            () -> Optional.ofNullable(ownership),
            () -> Optional.ofNullable(certificates),
            () -> Optional.ofNullable(undeletions),
            () -> Optional.ofNullable(orchestrator),
            () -> Optional.ofNullable(address.getService()),
            () -> warnings,
            () ->
                Optional.ofNullable(measurements.get())
                    .map(MeasurementSource::measurements)
                    .orElse(Measurements.NONE));
    core =
        new CoreAssembly(
            services,
            config,
            NodeMemory.directories(context::getProperty),
            () -> FrameworkStop.begin(context));
    core.start();
    PlatformCheck check = core::findings;
    platformCheck = context.registerService(PlatformCheck.class, check, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY,
      unbind = "removeBackups")
  void addBackups(Backups service) {
    backups.set(service);
    core.engine().providersChanged();
  }

  void removeBackups(Backups service) {
    backups.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY,
      unbind = "removeMeasurements")
  void addMeasurements(MeasurementSource service) {
    measurements.set(service);
    service.onSilence(core.engine()::wake);
  }

  void removeMeasurements(MeasurementSource service) {
    service.onSilence(() -> {});
    measurements.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.MULTIPLE,
      policy = ReferencePolicy.DYNAMIC,
      unbind = "removeDiscovery")
  void addDiscovery(ServiceReference<DiscoveryProvider> reference) {
    core.providers().add(LazyProvider.type(reference), new LazyProvider(context, reference));
    core.engine().providersChanged();
  }

  void removeDiscovery(ServiceReference<DiscoveryProvider> reference) {
    core.providers().remove(LazyProvider.type(reference), new LazyProvider(context, reference));
    core.engine().providersChanged();
  }

  /** Registers this node's services. Called after all available references have been bound. */
  @Activate
  void register() {
    String[] types = {
      Appliance.class.getName(), NodeService.class.getName(), ClusterManager.class.getName()
    };
    e2d = context.registerService(types, core.nodeService(), null);
  }

  @Modified
  void modified(CoreConfig config) {
    core.reconfigure(config);
  }

  @Deactivate
  void deactivate() {
    e2d.unregister();
    platformCheck.unregister();
    core.close();
    address.close();
  }
}
