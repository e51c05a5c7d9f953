package sh.crit.e2d.core.internal.companion;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.service.Inquiry;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/** The responses of etcd's endpoints in one polling round. Not thread-safe. */
final class EndpointSurvey {

  private static final Duration DEADLINE = Duration.ofSeconds(3);

  private final EtcdCluster client;
  private final Map<String, MemberStatus> answers = new LinkedHashMap<>();
  private final Map<String, E2dException> failures = new ConcurrentHashMap<>();
  private final Map<String, Optional<ClusterReading>> readings = new HashMap<>();

  /** Requests the status from all URLs, which takes a few seconds if one is unreachable. */
  EndpointSurvey(EtcdCluster client, List<String> urls) {
    this.client = client;
    Map<String, CompletableFuture<Optional<MemberStatus>>> asked = new LinkedHashMap<>();
    urls.forEach(url -> asked.put(url, Inquiry.start(DEADLINE, time -> status(url))));
    asked.forEach((url, answer) -> answer.join().ifPresent(status -> answers.put(url, status)));
  }

  private MemberStatus status(String url) throws E2dException {
    try {
      return client.status(url, DEADLINE);
    } catch (E2dException e) {
      failures.put(url, e);
      throw e;
    }
  }

  /** The status of each endpoint that answered, in the order of the URLs. */
  Map<String, MemberStatus> answers() {
    return answers;
  }

  Stream<E2dException> failures(List<String> urls) {
    return urls.stream().map(failures::get).filter(Objects::nonNull);
  }

  /**
   * Reads the cluster's state linearizably through an endpoint, and caches the result. Empty if the
   * read fails, or if the endpoint did not answer the status request.
   */
  Optional<ClusterReading> read(String url) {
    return answers.containsKey(url) ? readings.computeIfAbsent(url, this::ask) : Optional.empty();
  }

  private Optional<ClusterReading> ask(String url) {
    try {
      return Optional.of(client.read(List.of(url), DEADLINE));
    } catch (E2dException e) {
      failures.put(url, e);
      return Optional.empty();
    }
  }

  /** Returns an endpoint's member list, with all advertised client URLs; empty on failure. */
  List<Member> advertised(String url) {
    try {
      return client.known(url, DEADLINE);
    } catch (E2dException e) {
      failures.put(url, e);
      return List.of();
    }
  }

  Stream<String> ofCluster(long id) {
    return answers.keySet().stream().filter(url -> answers.get(url).clusterId() == id);
  }

  /** Returns the URLs at which the given member of the given cluster answered. */
  Stream<String> ofMember(ClusterReading cluster, Member member) {
    return ofCluster(cluster.clusterId()).filter(url -> answers.get(url).memberId() == member.id());
  }

  /** Returns the URL with the highest revision (the first in a tie), or "" if there are no URLs. */
  String freshest(Stream<String> urls) {
    return urls.reduce(
            (best, url) -> answers.get(url).revision() > answers.get(best).revision() ? url : best)
        .orElse("");
  }

  /** Returns the endpoints that belong to another cluster, even if it has the same cluster ID. */
  List<String> foreignEndpoints(ClusterReading cluster) {
    return answers.keySet().stream().filter(url -> isStranger(url, cluster)).toList();
  }

  private boolean isStranger(String url, ClusterReading cluster) {
    MemberStatus status = answers.get(url);
    if (status.clusterId() != cluster.clusterId()) {
      return true;
    }
    MemberStatus source = answers.get(cluster.endpoint());
    // A different leader alone does not prove another cluster, because leaders also differ during
    // an election. Members of the same cluster still list each other.
    return status.leaderId() != 0
        && status.leaderId() != source.leaderId()
        && read(url)
            .filter(other ->
                other.member(source.memberId()).isEmpty()
                    || cluster.member(status.memberId()).isEmpty())
            .isPresent();
  }

  /** Describes which cluster each of these endpoints belongs to. */
  String describe(List<String> urls) {
    return urls.stream()
        .map(url -> url + " belongs to " + HexId.format(answers.get(url).clusterId()))
        .collect(Collectors.joining(", "));
  }

  /**
   * Replaces each member's client URLs with the configured URLs at which it answers, because the
   * advertised ones may be unreachable.
   */
  ClusterReading reachable(ClusterReading cluster, List<String> configured) {
    List<Member> members = new ArrayList<>();
    for (Member member : cluster.members()) {
      List<String> urls = ofMember(cluster, member).filter(configured::contains).toList();
      members.add(urls.isEmpty() ? member : member.withClientUrls(urls));
    }
    return cluster.with(members);
  }
}
