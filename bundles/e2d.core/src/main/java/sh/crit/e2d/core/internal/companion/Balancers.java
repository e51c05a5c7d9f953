package sh.crit.e2d.core.internal.companion;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Recognizes load balancers among the configured endpoints. A load balancer's URL must not be used
 * to address a specific member, because the next request may reach a different member.
 */
final class Balancers {
  /**
   * Matches loopback URLs. A loopback URL that several members advertise is not a load balancer:
   * members on different machines can all advertise the same one, as they do in k0s.
   */
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)https?://(localhost|127\\.0\\.0\\.1|\\[::1]):\\d+/?");

  private final List<String> configured;
  private final Map<String, Long> lastMember = new HashMap<>();
  private final Set<String> found = new HashSet<>();

  Balancers(List<String> configured) {
    this.configured = configured;
  }

  /**
   * Records an endpoint as a load balancer if different members answer there over time, or if
   * several members advertise it.
   */
  void learn(EndpointSurvey survey, ClusterReading cluster) {
    for (String url : survey.ofCluster(cluster.clusterId()).filter(configured::contains).toList()) {
      long id = survey.answers().get(url).memberId();
      Long before = lastMember.put(url, id);
      boolean alternates = before != null && before != id && cluster.member(before).isPresent();
      boolean ownUrl = cluster.member(id).filter(member -> member.isServedAt(url)).isPresent();
      if (alternates || (before == null && !ownUrl && isShared(url, survey.advertised(url)))) {
        found.add(url);
      }
    }
  }

  private static boolean isShared(String url, List<Member> members) {
    return !LOOPBACK.matcher(url).matches()
        && members.stream().filter(member -> member.isServedAt(url)).count() > 1;
  }

  /** Returns the configured endpoints that are not known to be balancers. */
  List<String> direct() {
    return configured.stream().filter(url -> !found.contains(url)).toList();
  }
}
