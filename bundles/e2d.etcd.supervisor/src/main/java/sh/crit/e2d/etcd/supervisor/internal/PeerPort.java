package sh.crit.e2d.etcd.supervisor.internal;

import static sh.crit.e2d.internal.gossip.PeerCertificates.ISSUED_NAME;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.common.text.ShellQuoting;
import sh.crit.e2d.etcd.data.internal.EtcdDataDirectory;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.gossip.PeerCertificates;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.transport.tls.CertificateNames;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.transport.tls.PortTrust;

/**
 * Keeps clients' certificates away from the peer port, which bypasses etcd's access control.
 *
 * <p>On that port etcd accepts every certificate that the CA has issued, unless the certificate
 * lists only addresses other than the caller's, or a flag requires a certain name. If e2d has
 * issued the certificates of all members, it sets that flag itself. It never derives the flag from
 * other certificates, because the next member may have another name. It prints the flag instead.
 *
 * @param others the names in the other nodes' certificates
 */
record PeerPort(EtcdSettings settings, PeerCertificates others) {
  private static final Logger LOGGER = LoggerFactory.getLogger(PeerPort.class);

  private static final String ONLY_ISSUED = "--" + PortRules.PEER_NAMES + "=" + ISSUED_NAME;

  /**
   * Returns the flag that e2d adds at this start, if any, and remembers that. After an outage etcd
   * starts before any other node can be asked. A running etcd is not restarted for this flag.
   *
   * @param with the settings of this start
   */
  List<String> restrict(EtcdSettings with, EtcdLaunch launch) {
    boolean restricts =
        !PortRules.ofPeers(with.flags()).restrictsNames()
            && ownName().equals(Optional.of(ISSUED_NAME))
            && (restricted().recall().isPresent() || areAllIssued(launch));
    try {
      if (restricts) {
        restricted().keep("true");
      } else {
        restricted().forget();
      }
    } catch (IOException e) {
      // A full disk must not keep etcd from starting.
      LOGGER.warn("cannot save whether the peer port is restricted: {}", FileErrors.reason(e));
    }
    return restricts ? List.of(ONLY_ISSUED) : List.of();
  }

  private boolean areAllIssued(EtcdLaunch launch) {
    Map<String, String> names = others.commonNames().byPeerUrl();
    Set<String> known =
        Stream.concat(Stream.of(settings.advertisePeer().text()), names.keySet().stream())
            .map(PeerPort::address)
            .collect(Collectors.toSet());
    if (!names.values().stream().allMatch(ISSUED_NAME::equals)) {
      return false;
    }
    List<String> members = peerUrls(launch);
    return !members.isEmpty() && members.stream().map(PeerPort::address).allMatch(known::contains);
  }

  /** Returns the peer URLs of the members; empty if they are unknown. */
  private List<String> peerUrls(EtcdLaunch launch) {
    if (!launch.mode().continues()) {
      return launch.initialCluster().stream().map(Ballot.InitialMember::peerUrl).toList();
    }
    return new EtcdDataDirectory(settings.files(), Clock.systemUTC())
        .inspect().members().stream().flatMap(member -> member.peerUrls().stream()).toList();
  }

  /** Leaves out the scheme, which differs while a cluster changes to TLS. */
  private static String address(String url) {
    return url.replaceFirst("^https?://", "");
  }

  private NodeMemory.Fact restricted() {
    return new NodeMemory(settings.files().dataDir(), List.of()).restrictedPeerPort();
  }

  private Optional<String> ownName() {
    return settings.peer().present()
        ? CertificateNames.commonName(Path.of(settings.peer().cert()))
        : Optional.empty();
  }

  /** A problem of the peer port, for the status and for {@code e2d doctor}. */
  record Problem(WarningCode code, String detail, String remedy) {
    Notice notice() {
      return code.of(detail + ": " + remedy);
    }
  }

  /**
   * Returns the problem of a peer port with TLS, if it has one.
   *
   * @param flags the configured flags with which etcd runs
   */
  Optional<Problem> problem(List<String> flags) {
    PeerCertificates.CommonNames known = others.commonNames();
    Set<String> names = new TreeSet<>(known.byPeerUrl().values());
    ownName().ifPresent(names::add);
    PortRules rules =
        PortRules.ofPeers(restricted().recall().isPresent() ? List.of(ONLY_ISSUED) : flags);
    if (rules.restrictsNames()) {
      return lockedOut(rules.commonNames(), names);
    }
    if (settings.peer().caCert().isEmpty() || hasSeparateCa(flags)) {
      return Optional.empty();
    }
    return Optional.of(
        new Problem(
            WarningCode.INSECURE_PORT,
            "certificates of clients may be accepted on the peer port, which bypasses etcd's access control",
            !known.complete()
                ? "e2d prints the remedy when all members are up and run e2d 2.0.0 or later"
                : names.equals(Set.of(ISSUED_NAME)) ? "run e2d restart --all" : remedy(names)));
  }

  private boolean hasSeparateCa(List<String> flags) {
    return flags.contains("--peer-trusted-ca-file=" + settings.peer().caCert())
        && PortTrust.isSeparate(
            Path.of(settings.peer().caCert()),
            Stream.of(settings.server().caCert(), settings.server().cert())
                .filter(file -> !file.isEmpty())
                .map(Path::of)
                .toList());
  }

  private static Optional<Problem> lockedOut(List<String> allowed, Set<String> names) {
    return allowed.isEmpty() || allowed.containsAll(names)
        ? Optional.empty()
        : Optional.of(
            new Problem(
                WarningCode.ETCD_SETTINGS,
                "etcd refuses a node, because the common name of its peer certificate is not allowed",
                "if that node belongs to this cluster, "
                    + remedy(Stream.concat(allowed.stream(), names.stream()).distinct().toList())));
  }

  private static String remedy(Collection<String> names) {
    return names.isEmpty() || names.stream().anyMatch(name -> name.isEmpty() || name.contains(","))
        ? "give the members' certificates a common name without a comma and list it in etcd.flags."
            + PortRules.PEER_NAMES
            + ", or set tls.peerCaCert"
        : "run on all nodes: e2d config set etcd.flags."
            + PortRules.PEER_NAMES
            + " "
            + ShellQuoting.word(String.join(",", names));
  }
}
