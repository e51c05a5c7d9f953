package sh.crit.e2d.etcd.client.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.machine.PortState;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.transport.MemberUrl;
import sh.crit.e2d.transport.http.EtcdPage;

/**
 * Probes the peer port of a member whose client port does not respond.
 *
 * @param pem this node's peer certificate
 */
record PeerProbe(PemFiles pem) {
  private static final Logger LOGGER = LoggerFactory.getLogger(PeerProbe.class);
  private static final Duration SILENCE = Duration.ofSeconds(1);

  /** See {@link sh.crit.e2d.internal.etcd.client.EtcdCluster#answersPeers}. */
  boolean answers(Member member, long clusterId, boolean proxied) {
    return member.peerUrls().stream().anyMatch(url -> answersAt(url, clusterId))
        && (proxied || member.clientUrls().stream().noneMatch(PeerProbe::acceptsConnections));
  }

  private boolean answersAt(String peerUrl, long clusterId) {
    try (EtcdPage page = new EtcdPage(peerUrl + "/members", SILENCE)) {
      if (peerUrl.startsWith("https:")) {
        page.useTls(pem.context().getSocketFactory());
      }
      return page.isOk() && page.hasHeader("X-Etcd-Cluster-Id", Long.toHexString(clusterId));
    } catch (IOException | GeneralSecurityException | E2dException e) {
      LOGGER.debug("the peer port {} does not answer: {}", peerUrl, e.getMessage());
      return false;
    }
  }

  private static boolean acceptsConnections(String clientUrl) {
    return MemberUrl.parse(clientUrl)
        .map(url -> new InetSocketAddress(url.host(), url.port()))
        .filter(port -> PortState.connect(port, (int) SILENCE.toMillis()) == PortState.OPEN)
        .isPresent();
  }
}
