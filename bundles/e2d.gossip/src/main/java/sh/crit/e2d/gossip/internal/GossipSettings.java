package sh.crit.e2d.gossip.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.internal.link.PeerIdentity;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.transport.tls.PortTrust;

/**
 * The validated configuration of gossip.
 *
 * @param bind where to listen; {@code 0.0.0.0} and {@code ::} mean all interfaces. With NAT this
 *     differs from the advertised address
 * @param advertised the address that peers connect to
 * @param caKey the file with the CA key that secures gossip
 * @param peerCert the peer certificate, which secures gossip if there is no CA key
 * @param plaintext whether nodes that are secured differently or not at all are accepted as well
 */
record GossipSettings(
    HostPort bind,
    HostPort advertised,
    Optional<Path> caKey,
    Optional<PeerIdentity.Settings> peerCert,
    boolean plaintext) {
  /** Whether gossip may use the peer certificate. */
  boolean usesPeerCert() {
    return peerCert.isPresent() && (caKey.isEmpty() || plaintext);
  }

  /**
   * Whether gossip listens only on loopback. Names are not resolved, so any name but "localhost"
   * counts as open to other machines.
   */
  boolean isOnLoopback() {
    return bind.host().matches("localhost|127(\\.\\d{1,3}){3}|::1|(0:){7}1");
  }

  static GossipSettings of(Config config) throws E2dException {
    String bindHost = config.bindHost().isBlank() ? "0.0.0.0" : config.bindHost().trim();
    return new GossipSettings(
        address("listen.gossip", bindHost, config.bindPort()),
        address("host", config.advertisedHost().trim(), config.advertisedPort()),
        config.caKey().isBlank() ? Optional.empty() : Optional.of(Path.of(config.caKey())),
        config.peerCert().isBlank() ? Optional.empty() : Optional.of(peerCert(config)),
        config.plaintext());
  }

  private static PeerIdentity.Settings peerCert(Config config) {
    return new PeerIdentity.Settings(
        Path.of(config.peerCert()),
        Path.of(config.peerKey()),
        new PortTrust(
            Path.of(config.peerCaCert().isBlank() ? config.caCert() : config.peerCaCert()),
            PortRules.ofPeers(List.of(config.portRules()))),
        Stream.of(config.caCert(), config.serverCert())
            .filter(file -> !file.isBlank())
            .map(Path::of)
            .toList());
  }

  private static HostPort address(String key, String host, int port) throws E2dException {
    try {
      return new HostPort(host, port);
    } catch (IllegalArgumentException e) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          "gossip.configure",
          key,
          key + " '" + host + "' with port " + port + " is not an address: " + e.getMessage(),
          e);
    }
  }

  /** The configuration with the PID {@code sh.crit.e2d.gossip}. */
  @ObjectClassDefinition(name = "e2d gossip")
  public @interface Config {
    @AttributeDefinition(description = "The host to listen on; 0.0.0.0 and :: mean all interfaces")
    String bindHost() default "0.0.0.0";

    @AttributeDefinition(description = "The TCP port to listen on")
    int bindPort() default 7980;

    @AttributeDefinition(description = "The host that peers connect to")
    String advertisedHost() default "";

    @AttributeDefinition(description = "The port that peers connect to")
    int advertisedPort() default 7980;

    @AttributeDefinition(
        description = "PEM file of the CA key; empty: the peer certificate is used")
    String caKey() default "";

    @AttributeDefinition(description = "PEM file of the peer certificate; empty for none")
    String peerCert() default "";

    @AttributeDefinition(description = "PEM file of its private key")
    String peerKey() default "";

    @AttributeDefinition(description = "PEM file of the CA of clients, and by default of peers")
    String caCert() default "";

    @AttributeDefinition(description = "PEM file of a separate CA of peers")
    String peerCaCert() default "";

    @AttributeDefinition(description = "etcd's flags that restrict certificates, name=value")
    String[] portRules() default {};

    @AttributeDefinition(description = "PEM file of etcd's server certificate; empty for none")
    String serverCert() default "";

    @AttributeDefinition(description = "Whether nodes that are secured differently are accepted")
    boolean plaintext();
  }
}
