package sh.crit.e2d.core.internal.companion;

import java.time.Duration;
import java.util.ArrayList;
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
import sh.crit.e2d.api.model.ClusterReading;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.api.model.NodeStatus;
import sh.crit.e2d.core.internal.service.Inquiry;
import sh.crit.e2d.spi.etcd.EtcdCluster;
import sh.crit.e2d.spi.etcd.EtcdCluster.MemberStatus;

/**
 * Finds a member of somebody else's cluster to read from. One thread at a time may use it.
 *
 * <p>It stays with the cluster that it follows as long as any member of that has a quorum, also one
 * that only the member list has named. So a member that restarts empty does not take the place of
 * the others. Only when that cluster is gone does it accept the one at the configured endpoints,
 * which its owner has then restored.
 */
final class ClusterTracker {

  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** Two clusters are a mistake in the configuration if they show so soon. Later they only warn. */
  private static final int FIRST_ROUNDS = 10;

  private final EtcdCluster client;
  private final List<String> configured;
  private Optional<ClusterReading> followed = Optional.empty();

  private long rounds;

  ClusterTracker(EtcdCluster client, List<String> configured) {
    this.client = client;
    this.configured = List.copyOf(configured);
  }

  /** Asks the endpoints, and waits some seconds for those that are silent. */
  ClusterView look() {
    Map<String, E2dException> failures = new ConcurrentHashMap<>();
    Map<String, MemberStatus> answers = statuses(failures);
    if (rounds++ == 0 && !answers.keySet().containsAll(configured)) {
      // The first call has to load the classes of TLS.
      failures.clear();
      answers = statuses(failures);
    }
    return judge(answers, failures);
  }

  private ClusterView judge(Map<String, MemberStatus> answers, Map<String, E2dException> failures) {
    List<String> answering = configured.stream().filter(answers::containsKey).toList();
    Optional<String> split = split(answering, answers);
    if (split.isPresent() && rounds <= FIRST_ROUNDS) {
      followed = Optional.empty();
    }
    Optional<ClusterReading> reading = continued(answers, failures);
    if (reading.isEmpty() && split.isPresent()) {
      return view(NodeStatus.REFUSED, split.get(), "", answers, List.of());
    }
    reading = reading.or(() -> read(answering.stream(), failures).findFirst());
    if (reading.isEmpty()) {
      return withoutQuorum(answers, failures);
    }
    followed = reading.map(found -> reachable(found, answers));
    List<String> warnings = split.stream().toList();
    String reason = "looks after an etcd that somebody else runs";
    return view(NodeStatus.RUNNING, reason, reading.get().endpoint(), answers, warnings);
  }

  /** The configured endpoints come first, in their order. */
  private Map<String, MemberStatus> statuses(Map<String, E2dException> failures) {
    Stream<String> listed =
        followed.stream()
            .flatMap(cluster -> cluster.members().stream())
            .flatMap(member -> member.clientUrls().stream().limit(1));
    Map<String, CompletableFuture<Optional<MemberStatus>>> asked = new LinkedHashMap<>();
    Stream.concat(configured.stream(), listed)
        .distinct()
        .forEach(url -> asked.put(url, Inquiry.start(DEADLINE, time -> status(url, failures))));
    Map<String, MemberStatus> answers = new LinkedHashMap<>();
    asked.forEach((url, answer) -> answer.join().ifPresent(status -> answers.put(url, status)));
    return answers;
  }

  private MemberStatus status(String url, Map<String, E2dException> failures) throws E2dException {
    try {
      return client.status(url, DEADLINE);
    } catch (E2dException e) {
      failures.put(url, e);
      throw e;
    }
  }

  /** A restored or emptied cluster may have the former ID, but then its revision has gone back. */
  private Optional<ClusterReading> continued(
      Map<String, MemberStatus> answers, Map<String, E2dException> failures) {
    return followed.flatMap(
        last ->
            read(ofCluster(answers, last.clusterId()), failures)
                .filter(now -> now.clusterId() == last.clusterId())
                .filter(now -> now.revision() >= last.revision())
                .findFirst());
  }

  private static Stream<String> ofCluster(Map<String, MemberStatus> answers, long id) {
    return answers.keySet().stream().filter(url -> answers.get(url).clusterId() == id);
  }

  /** Asks each endpoint only when its reading is wanted. */
  private Stream<ClusterReading> read(Stream<String> urls, Map<String, E2dException> failures) {
    return urls.flatMap(
        url -> {
          try {
            return Stream.of(client.read(List.of(url), DEADLINE));
          } catch (E2dException e) {
            failures.put(url, e);
            return Stream.empty();
          }
        });
  }

  private static Optional<String> split(List<String> urls, Map<String, MemberStatus> answers) {
    if (urls.stream().map(url -> answers.get(url).clusterId()).distinct().count() < 2) {
      return Optional.empty();
    }
    return Optional.of(
        urls.stream()
            .map(url -> url + " is of " + HexId.format(answers.get(url).clusterId()))
            .collect(
                Collectors.joining(
                    ", ",
                    "companion.endpoints belong to different clusters: ",
                    "; name only one")));
  }

  /** Gives members the configured URLs at which they answer, because their own may be closed. */
  private ClusterReading reachable(ClusterReading cluster, Map<String, MemberStatus> answers) {
    List<Member> members = new ArrayList<>();
    for (Member member : cluster.members()) {
      List<String> urls =
          ofCluster(answers, cluster.clusterId())
              .filter(url -> configured.contains(url) && answers.get(url).memberId() == member.id())
              .toList();
      members.add(
          urls.isEmpty()
              ? member
              : new Member(member.id(), member.name(), member.peerUrls(), urls, member.learner()));
    }
    return new ClusterReading(
        cluster.clusterId(),
        members,
        cluster.leaderId(),
        cluster.term(),
        cluster.revision(),
        cluster.endpoint());
  }

  /** A member without a quorum is still backed up, because it may have the last good data. */
  private ClusterView withoutQuorum(
      Map<String, MemberStatus> answers, Map<String, E2dException> failures) {
    List<E2dException> causes =
        configured.stream().map(failures::get).filter(Objects::nonNull).toList();
    Optional<String> mistake =
        causes.stream().flatMap(e -> AccessMistakes.of(e).stream()).findFirst();
    if (mistake.isPresent()) {
      return view(NodeStatus.REFUSED, mistake.get(), "", answers, List.of());
    }
    String source =
        followed
            .map(last -> ofCluster(answers, last.clusterId()))
            .orElseGet(() -> answers.keySet().stream())
            .findFirst()
            .orElse("");
    String why = causes.stream().map(e -> ": " + AccessMistakes.withHint(e)).findFirst().orElse("");
    String what = answers.isEmpty() ? "no member answers" : "the cluster has no quorum";
    return view(NodeStatus.DEGRADED, what + why, source, answers, List.of());
  }

  private ClusterView view(
      NodeStatus state,
      String reason,
      String source,
      Map<String, MemberStatus> answers,
      List<String> warnings) {
    return new ClusterView(state, reason, followed, source, answers, warnings);
  }
}
