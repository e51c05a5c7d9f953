package sh.crit.e2d.crypto.internal.pki;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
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
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.ClientCertificates;
import sh.crit.e2d.internal.crypto.NodeCertificates;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.CodedWarnings;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.standby.StandbyView;

/** Syncs the list of client certificates with etcd, and provides it to commands and monitoring. */
@Component(
    service = {},
    immediate = true,
    configurationPid = "sh.crit.e2d.certificates",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ClientRegisterComponent implements ClientRegister.SharedList {
  private static final Logger LOG = LoggerFactory.getLogger(ClientRegisterComponent.class);

  /**
   * The etcd key that stores the list. It is outside {@code /_e2d/}, because restores clear that
   * prefix and standby clusters do not replicate it.
   */
  private static final Bytes KEY = Bytes.of("/_e2d.certificates");

  private static final Duration FIRST = Duration.ofSeconds(5);
  private static final Duration RETRY = Duration.ofSeconds(15);
  private static final Duration PAUSE = Duration.ofMinutes(1);

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile EtcdKeys etcd;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  volatile NodeService nodeService;

  private final Loop loop =
      new Loop("the list of client certificates", Duration.ofMinutes(10), LOG::error);
  private final List<String> endpoints;
  private final ClientRegister register;
  private final List<ServiceRegistration<?>> services;
  private volatile boolean merged;

  /** Delays the first update by a few seconds, while etcd starts. */
  @Activate
  public ClientRegisterComponent(
      BundleContext context, CertificatesComponent.Config config, @Reference NodeCertificates own) {
    endpoints = config.clientUrl().isEmpty() ? List.of() : List.of(config.clientUrl());
    register =
        new ClientRegister(
            new NodeFiles(Path.of(config.dataDir())).clientCertificates(),
            Path.of(config.caCert()),
            Optional.of(config.caKey()).filter(file -> !file.isEmpty()).map(Path::of),
            own::state,
            this,
            Clock.systemUTC());
    services =
        List.of(
            context.registerService(ClientCertificates.class, register, null),
            context.registerService(
                WarningSource.class,
                CodedWarnings.of(WarningCode.CLIENT_CERTIFICATE, register::warnings),
                null));
    loop.start("e2d-client-certificates", FIRST, () -> merged ? PAUSE : RETRY, this::update);
  }

  private void update() {
    try {
      merged = register.update().isEmpty();
    } catch (E2dException e) {
      LOG.warn("the list of client certificates is not saved: {}", e.getMessage());
    }
  }

  @Override
  public Optional<EtcdKeys.Entry> read() throws E2dException {
    return active(etcd).get(endpoints, KEY);
  }

  @Override
  public boolean write(String json, long revision) throws E2dException {
    NodeStatusView status = active(nodeService).nodeStatus();
    if (status.standby().filter(its -> its.role() != StandbyView.Role.PRIMARY).isPresent()) {
      throw ClientRegister.refusal(ErrorCode.REFUSED_FOR_NOW, "only the primary accepts writes");
    } else if (status.state() != NodeStatus.RUNNING) {
      throw ClientRegister.refusal(ErrorCode.REFUSED_FOR_NOW, status.reason());
    }
    return active(etcd)
            .put(endpoints, List.of(new EtcdKeys.Entry(KEY, Bytes.of(json), 0, revision)))
        == EtcdKeys.Outcome.WRITTEN;
  }

  private <T> T active(T service) throws E2dException {
    if (service == null || endpoints.isEmpty()) {
      throw ClientRegister.refusal(ErrorCode.REFUSED_FOR_NOW, "the node is not ready");
    }
    return service;
  }

  @Deactivate
  void deactivate() {
    services.forEach(ServiceRegistration::unregister);
    loop.close();
  }
}
