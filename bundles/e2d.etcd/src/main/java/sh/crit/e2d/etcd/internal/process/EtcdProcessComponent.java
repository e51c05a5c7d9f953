package sh.crit.e2d.etcd.internal.process;

import java.io.IOException;
import java.nio.file.Files;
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
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.util.tracker.ServiceTracker;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.spi.crypto.NodeCertificates;
import sh.crit.e2d.spi.etcd.EtcdProcess;
import sh.crit.e2d.spi.notice.WarningSource;

/**
 * Registers the {@link EtcdSupervisor}. A changed configuration replaces both: the new supervisor
 * adopts the running etcd, and the change takes effect at etcd's next start.
 */
@Component(configurationPid = "sh.crit.e2d.etcd", configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = EtcdConfig.class)
public final class EtcdProcessComponent {
  private static final long CERTIFICATES_TIMEOUT_MILLIS = 10_000;

  private final ServiceTracker<NodeCertificates, NodeCertificates> certificates;
  private final List<ServiceRegistration<?>> services = new ArrayList<>();
  private Optional<EtcdSupervisor> running = Optional.empty();

  /**
   * Adopts an etcd that is already running. A companion has no etcd of its own, and no service.
   *
   * @throws E2dException BAD_CONFIGURATION or STORAGE_UNUSABLE; no service is registered then
   */
  @Activate
  public EtcdProcessComponent(BundleContext context, EtcdConfig config) throws E2dException {
    certificates = new ServiceTracker<>(context, NodeCertificates.class, null);
    if (!config.companion()) {
      supervise(context, config);
    }
  }

  private void supervise(BundleContext context, EtcdConfig config) throws E2dException {
    EtcdSettings settings = EtcdSettings.of(config, context.getProperty("e2d.home"));
    EtcdSupervisor supervisor =
        new EtcdSupervisor(
            settings,
            SearchPath.parse(System.getenv("PATH")),
            System::nanoTime,
            FreeSpace::ofSystem,
            config.certificatesIssued() ? this::awaitCertificates : () -> {},
            new RestartFile(
                settings.files(),
                settings.home().orElse(Path.of("/")),
                () -> configuration(context)));
    certificates.open();
    running = Optional.of(supervisor);
    services.add(context.registerService(EtcdProcess.class, supervisor, null));
    services.add(0, context.registerService(WarningSource.class, supervisor::warnings, null));
  }

  /** What the launcher reads before it starts anything. */
  private static byte[] configuration(BundleContext context) throws IOException {
    String file = context.getProperty("e2d.config.file");
    return file == null ? new byte[0] : Files.readAllBytes(Path.of(file));
  }

  @Deactivate
  void deactivate() {
    services.forEach(ServiceRegistration::unregister);
    running.ifPresent(EtcdSupervisor::close);
    certificates.close();
  }

  /** Waits for the files, without which etcd would end at once. */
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
