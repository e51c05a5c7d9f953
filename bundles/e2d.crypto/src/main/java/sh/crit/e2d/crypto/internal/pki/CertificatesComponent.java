package sh.crit.e2d.crypto.internal.pki;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.crypto.NodeCertificates;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.PlatformCheck;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.runtime.Loop;

/** Monitors, issues and renews the node's certificates, if any are configured. */
@Component(
    service = {NodeCertificates.class, WarningSource.class, PlatformCheck.class},
    immediate = true,
    configurationPid = "sh.crit.e2d.certificates",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = CertificatesComponent.Config.class)
public final class CertificatesComponent implements NodeCertificates, WarningSource, PlatformCheck {
  private static final Logger LOG = LoggerFactory.getLogger(CertificatesComponent.class);
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);

  /**
   * The number of checks during a certificate's lifetime. This allows several renewal attempts in
   * the last third of the lifetime.
   */
  private static final int CHECKS = 15;

  /**
   * Reports which CAs the running etcd trusts. This service is registered soon after this component
   * starts; until then, no CA counts as trusted.
   */
  @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
  private volatile EtcdProcess etcd;

  private final CertificateKeeper keeper;
  private final Loop checks = new Loop("the renewal of certificates", Loop.BRIEF, LOG::error);

  /**
   * The configuration with the PID {@code sh.crit.e2d.certificates}. A value that is not set is
   * empty.
   */
  @ObjectClassDefinition(name = "e2d certificates")
  public @interface Config {
    @AttributeDefinition(description = "the node's data directory, absolute")
    String dataDir() default "";

    @AttributeDefinition(description = "PEM file of the CAs")
    String caCert() default "";

    @AttributeDefinition(description = "PEM file of the CA key; empty: no certificates are issued")
    String caKey() default "";

    @AttributeDefinition(description = "PEM file of the certificate for the client port")
    String serverCert() default "";

    @AttributeDefinition(description = "PEM file of its private key")
    String serverKey() default "";

    @AttributeDefinition(description = "PEM file of the certificate for the peer port")
    String peerCert() default "";

    @AttributeDefinition(description = "PEM file of its private key")
    String peerKey() default "";

    @AttributeDefinition(description = "Names and addresses of this node")
    String[] hosts() default {};

    @AttributeDefinition(description = "More names and addresses for the client port")
    String[] serverNames() default {};

    @AttributeDefinition(description = "Certificates of clients to keep renewed, each as name=file")
    String[] clients() default {};

    @AttributeDefinition(description = "The client URL of this node's etcd")
    String clientUrl() default "";

    @AttributeDefinition(description = "Validity of issued certificates; 0: none are issued")
    long lifeMillis();
  }

  /** Starts the checks in the background and returns; {@link #await} waits for the certificates. */
  @Activate
  public CertificatesComponent(Config config) {
    Duration life = Duration.ofMillis(config.lifeMillis());
    boolean issues = !config.caKey().isEmpty() && !life.isZero();
    keeper =
        new CertificateKeeper(
            Path.of(config.caCert()),
            issues ? Optional.of(Path.of(config.caKey())) : Optional.empty(),
            leaves(config, life),
            this::trusted,
            Clock.systemUTC());
    Duration interval = interval(issues ? life : MAX_INTERVAL.multipliedBy(CHECKS));
    checks.start("e2d-certificates", Duration.ZERO, interval, keeper::update);
  }

  private boolean trusted(X509Certificate ca) {
    EtcdProcess process = etcd;
    return process != null && process.binaryManager().trusts(ca);
  }

  private static Duration interval(Duration life) {
    Duration part = life.dividedBy(CHECKS);
    return part.compareTo(MIN_INTERVAL) < 0
        ? MIN_INTERVAL
        : part.compareTo(MAX_INTERVAL) > 0 ? MAX_INTERVAL : part;
  }

  private static List<KeptCertificate> leaves(Config config, Duration life) {
    Path own = new NodeFiles(Path.of(config.dataDir())).pki();
    List<KeptCertificate> leaves = new ArrayList<>();
    for (CertificateProfile leaf : List.of(CertificateProfile.SERVER, CertificateProfile.PEER)) {
      String certificate =
          leaf == CertificateProfile.SERVER ? config.serverCert() : config.peerCert();
      String key = leaf == CertificateProfile.SERVER ? config.serverKey() : config.peerKey();
      if (!certificate.isEmpty()) {
        CertificatePair pair = new CertificatePair(Path.of(certificate), Path.of(key));
        boolean exclusive = pair.certificate().startsWith(own);
        Set<String> hosts = new HashSet<>(List.of(config.hosts()));
        if (leaf == CertificateProfile.SERVER) {
          hosts.addAll(List.of(config.serverNames()));
        }
        leaves.add(new IssuedLeaf(leaf, pair, exclusive, hosts, life));
      }
    }
    for (String client : config.clients()) {
      String[] parts = client.split("=", 2);
      leaves.add(new KeptClient(parts[0], Path.of(parts[1]), Path.of(config.caCert()), life));
    }
    return leaves;
  }

  @Deactivate
  void deactivate() {
    checks.close();
  }

  @Override
  public void await() throws E2dException {
    for (CertificateView each : keeper.update()) {
      if (!each.usable() && !each.isForClient()) {
        throw new E2dException(
            ErrorCode.BAD_CONFIGURATION, "certificates.await", each.file(), line(each));
      }
    }
  }

  @Override
  public List<CertificateView> state() {
    return keeper.state();
  }

  @Override
  public List<String> warnings() {
    return keeper.state().stream()
        .filter(each -> !each.problem().isEmpty())
        .map(CertificatesComponent::line)
        .toList();
  }

  @Override
  public List<Notice> notices() {
    return WarningCode.CERTIFICATE.all(warnings());
  }

  @Override
  public List<Finding> findings(String node) {
    return keeper.update().stream()
        .filter(each -> !each.problem().isEmpty())
        .map(each ->
            new Finding(
                node,
                "certificates",
                each.usable() ? Result.WARNING : Result.FAILED,
                line(each),
                "replace the file"))
        .toList();
  }

  /** Formats a problem, and adds the file's path unless the problem already contains it. */
  private static String line(CertificateView view) {
    String problem = view.problem().isEmpty() ? "is not valid" : view.problem();
    return view.use()
        + (view.isForClient() ? " in tls.clients: " : "Cert: ")
        + (problem.contains(view.file()) ? problem : view.file() + " " + problem);
  }
}
