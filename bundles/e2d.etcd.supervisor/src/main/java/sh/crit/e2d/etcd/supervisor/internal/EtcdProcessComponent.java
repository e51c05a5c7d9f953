package sh.crit.e2d.etcd.supervisor.internal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.util.tracker.ServiceTracker;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.internal.crypto.NodeCertificates;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.gossip.PeerCertificates;
import sh.crit.e2d.internal.node.EffectiveConfiguration;
import sh.crit.e2d.internal.node.PlatformCheck;
import sh.crit.e2d.internal.notice.WarningSource;

/**
 * Registers the {@link EtcdSupervisor}. A changed configuration replaces this component and its
 * supervisor. The new supervisor adopts the running etcd, and the change takes effect at etcd's
 * next start.
 */
@Component(configurationPid = "sh.crit.e2d.etcd", configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class EtcdProcessComponent {
  private static final long CERTIFICATES_TIMEOUT_MILLIS = 10_000;

  private final ServiceTracker<NodeCertificates, NodeCertificates> certificates;
  private final ServiceTracker<EffectiveConfiguration, EffectiveConfiguration> configuration;
  private final ServiceTracker<PeerCertificates, PeerCertificates> peers;
  private final List<ServiceRegistration<?>> services = new ArrayList<>();
  private final EtcdSupervisor supervisor;

  /**
   * Adopts an etcd that is already running.
   *
   * @throws E2dException BAD_CONFIGURATION or STORAGE_UNUSABLE; no service is registered then
   */
  @Activate
  public EtcdProcessComponent(BundleContext context, EtcdConfig config) throws E2dException {
    certificates = new ServiceTracker<>(context, NodeCertificates.class, null);
    configuration = new ServiceTracker<>(context, EffectiveConfiguration.class, null);
    peers = new ServiceTracker<>(context, PeerCertificates.class, null);
    EtcdSettings settings = EtcdSettings.of(config, context.getProperty("e2d.home"));
    supervisor =
        new EtcdSupervisor(
            settings,
            SearchPath.parse(System.getenv("PATH")),
            System::nanoTime,
            FreeSpace::ofSystem,
            config.certificatesIssued() ? this::awaitCertificates : () -> {},
            new RestartFile(
                settings.files(), settings.home().orElse(Path.of("/")), this::fileInForce),
            () ->
                Optional.ofNullable(peers.getService())
                    .map(PeerCertificates::commonNames)
                    .orElse(PeerCertificates.CommonNames.UNKNOWN));
    certificates.open();
    configuration.open();
    peers.open();
    services.add(context.registerService(EtcdProcess.class, supervisor, null));
    // Add this service at the front, so that the services are unregistered in reverse order.
    services.add(0, context.registerService(WarningSource.class, supervisor, null));
    services.add(
        0,
        context.registerService(PlatformCheck.class, (PlatformCheck) supervisor::findings, null));
  }

  private Optional<byte[]> fileInForce() {
    return Optional.ofNullable(configuration.getService())
        .flatMap(EffectiveConfiguration::fileInForce);
  }

  @Deactivate
  void deactivate() {
    services.forEach(ServiceRegistration::unregister);
    supervisor.close();
    certificates.close();
    configuration.close();
    peers.close();
  }

  /** Waits for the certificate files, without which etcd would exit at once. */
  private void awaitCertificates() throws E2dException {
    NodeCertificates issuer;
    try {
      issuer = certificates.waitForService(CERTIFICATES_TIMEOUT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      issuer = certificates.getService();
    }
    if (issuer == null) {
      throw new E2dException(
          ErrorCode.FAILED,
          "etcd.start",
          "caKey",
          "etcd waits for its certificates, but the bundle e2d.crypto, which issues them, is"
              + " not running");
    }
    issuer.await();
  }
}
