package sh.crit.e2d.core.internal.operation.restart;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.observe.TlsMembers;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.data.Lineage;

/**
 * Switches this member's peer URL to TLS in a cluster that was bootstrapped without TLS. The URL is
 * updated in the member list right before the local etcd is restarted. The other members can
 * connect to an https URL only if they have certificates themselves.
 */
final class PeerTls {
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final Duration ANSWER = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 100;

  private final EtcdCluster client;
  private final NodeControl control;

  PeerTls(NodeControl control) {
    this.client = control.client();
    this.control = control;
  }

  /**
   * Returns this node's member if it is configured with TLS but the others still connect to it
   * without TLS. Empty until its etcd has been restarted with certificates.
   *
   * @throws E2dException PRECONDITION_FAILED if another member has no TLS, or if this member is a
   *     learner and the etcd version would wrongly list it as a voter after the URL change
   */
  Optional<Member> due(Optional<CurrentCluster> answering) throws E2dException {
    if (answering.isEmpty()) {
      return Optional.empty();
    }
    CurrentCluster cluster = answering.get();
    String wanted = control.config().peerUrl();
    Optional<Member> own =
        cluster
            .own(control.seen())
            .filter(m -> wanted.startsWith("https:") && m.isAt(wanted))
            .filter(m -> !m.peerUrls().contains(wanted))
            .filter(m -> TlsMembers.answers(client, m));
    if (own.isPresent()) {
      requireLastingRole(cluster, own.get());
      requireTls(cluster.reading().members().stream().filter(m -> m.id() != own.get().id()));
    }
    return own;
  }

  private static void requireLastingRole(CurrentCluster cluster, Member own) throws E2dException {
    if (own.learner() && cluster.versions().stream().anyMatch(Lineage::forgetsLearners)) {
      throw NodeControl.refused("this node is still a learner; it changes to TLS as a voter");
    }
  }

  /**
   * Refuses unless all these members serve clients over TLS. That shows that they were started with
   * certificates, which they also use to connect to their peers.
   */
  private void requireTls(Stream<Member> others) throws E2dException {
    List<Member> without = others.filter(m -> !TlsMembers.answers(client, m)).toList();
    if (!without.isEmpty()) {
      throw NodeControl.refused(
          "no TLS with a certificate from caCert yet on "
              + CurrentCluster.labels(without)
              + "; the members change to TLS when all have certificates, see allowPlaintext");
    }
  }

  /**
   * Updates the member's peer URL in the cluster, and waits until the local etcd has written the
   * change to disk. At its next start, etcd reads the member list from its own data.
   */
  void announce(CurrentCluster cluster, Member own) throws E2dException {
    String url = control.config().peerUrl();
    String here = own.clientUrls().get(0);
    client.readdress(cluster.endpoints(), own.id(), url, DEADLINE);
    for (long left = DEADLINE.toMillis(); left > 0; left -= POLL_MILLIS) {
      boolean known =
          client.known(here, ANSWER).stream()
              .anyMatch(m -> m.id() == own.id() && m.peerUrls().contains(url));
      if (known) {
        client.settle(here, DEADLINE);
        return;
      }
      control.pause(POLL_MILLIS, "etcd keeps running here");
    }
    throw new E2dException(
        ErrorCode.REFUSED_FOR_NOW,
        "order",
        here,
        "the local etcd does not know its new peer URL yet, "
            + url
            + "; the change will be retried");
  }
}
