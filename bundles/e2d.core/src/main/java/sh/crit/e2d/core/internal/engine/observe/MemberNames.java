package sh.crit.e2d.core.internal.engine.observe;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

/**
 * Checks that the existing members and a member with a new address can resolve each other's host
 * names. A member that the others cannot resolve would count toward the quorum size without being
 * able to vote.
 */
public final class MemberNames {
  /** The topic of the request that asks a node whether it can resolve a host name (yes or no). */
  public static final String TOPIC = "resolves";

  private static final String NO = "no";
  private static final int PEER_PORT = 2380;

  /** The timeout of that request. It is long because resolvers retry unresponsive name servers. */
  private static final Duration ANSWER = Duration.ofSeconds(15);

  private MemberNames() {}

  /** Answers another node's question whether this machine can resolve a host. */
  public static String answer(String host) {
    return resolves(host) ? "yes" : NO;
  }

  /**
   * Checks name resolution on this machine and on the members' nodes. Nodes that are unreachable or
   * do not support the request are skipped.
   *
   * @param peerUrl the new peer URL of this node's member
   * @param reachable the nodes that are reachable by gossip
   * @throws E2dException REFUSED_FOR_NOW if a name cannot be resolved; the message says where
   */
  public static void require(
      Questions questions, String peerUrl, List<Member> members, List<NodeInfo> reachable)
      throws E2dException {
    List<NodeInfo> others =
        reachable.stream()
            .filter(p -> !p.peerUrl().equals(peerUrl))
            .filter(p -> members.stream().anyMatch(m -> m.isAt(p.peerUrl())))
            .toList();
    String unknown =
        others.stream()
            .map(p -> host(p.peerUrl()))
            .filter(host -> !resolves(host))
            .collect(Collectors.joining(", "));
    if (!unknown.isEmpty()) {
      throw refused(peerUrl, "this machine cannot resolve " + unknown, "here");
    }
    String without = String.join(", ", without(questions, host(peerUrl), others));
    if (!without.isEmpty()) {
      throw refused(
          peerUrl, "these nodes cannot resolve " + host(peerUrl) + ": " + without, "there");
    }
  }

  private static List<String> without(Questions questions, String host, List<NodeInfo> others) {
    if (isAddress(host)) {
      return List.of();
    }
    Map<String, CompletableFuture<Reply>> replies = new LinkedHashMap<>();
    others.forEach(p -> replies.put(p.name(), questions.ask(p, TOPIC, host, ANSWER)));
    return replies.entrySet().stream()
        .filter(each -> isNo(each.getValue().join()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isNo(Reply reply) {
    return reply.outcome() == Outcome.ANSWERED && reply.text().equals(NO);
  }

  private static E2dException refused(String peerUrl, String what, String where) {
    return new E2dException(
        ErrorCode.REFUSED_FOR_NOW,
        "core.names",
        peerUrl,
        what + "; add it to DNS or to /etc/hosts " + where + ", or use addresses in host");
  }

  private static String host(String url) {
    return address(url).host();
  }

  /**
   * Returns the host and port of a URL. Java's URI class is not used, because it returns no host if
   * the name contains an underscore.
   */
  public static HostPort address(String url) {
    return HostPort.parse(url.substring(url.indexOf("://") + 3), PEER_PORT);
  }

  private static boolean isAddress(String host) {
    return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
  }

  private static boolean resolves(String host) {
    try {
      return InetAddress.getByName(host) != null;
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
