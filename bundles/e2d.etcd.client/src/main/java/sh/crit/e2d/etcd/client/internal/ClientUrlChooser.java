package sh.crit.e2d.etcd.client.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.MemberUrls;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/**
 * Chooses one client URL for each member that advertises several, because some of them may belong
 * to a load balancer, or be unreachable from this machine. Thread-safe.
 */
final class ClientUrlChooser {
  private static final Logger LOG = LoggerFactory.getLogger(ClientUrlChooser.class);
  private static final Duration LONGEST_PROBE = Duration.ofSeconds(1);
  private static final ThreadFactory THREADS = DaemonThreads.named("e2d-etcd-probe");

  /** Requests the status from whichever server listens at a URL. */
  interface Probe {
    MemberStatus status(String url, Duration deadline) throws E2dException;
  }

  private enum Answer {
    MEMBER,
    OTHER,
    NONE
  }

  private final Probe probe;

  /** The URL at which each member last answered, by member ID. */
  private final Map<Long, String> confirmed = new ConcurrentHashMap<>();

  ClientUrlChooser(Probe probe) {
    this.probe = probe;
  }

  /**
   * Returns a copy of {@code reading} in which each member has at most one client URL. Probes only
   * members with several candidate URLs.
   */
  ClusterReading narrow(ClusterReading reading, Deadline deadline) {
    Duration time = Duration.ofNanos(Math.min(deadline.leftNanos(), LONGEST_PROBE.toNanos()));
    Map<Member, Map<String, CompletableFuture<Answer>>> probes = new LinkedHashMap<>();
    for (Member member : reading.members()) {
      List<String> urls = candidates(member, reading.members());
      Map<String, CompletableFuture<Answer>> answers = new LinkedHashMap<>();
      for (String url : urls) {
        answers.put(
            url,
            urls.size() > 1
                ? start(url, reading.clusterId(), member, time)
                : CompletableFuture.completedFuture(Answer.NONE));
      }
      probes.put(member, answers);
    }
    return reading.with(
        reading.members().stream()
            .map(member ->
                member.withClientUrls(choose(member, probes.get(member)).stream().toList()))
            .toList());
  }

  /**
   * Returns the member's client URLs that no other member advertises, or all of them if each is
   * shared. URLs on the same host as a peer URL come first.
   */
  private List<String> candidates(Member member, List<Member> members) {
    List<String> unshared =
        member.clientUrls().stream()
            .filter(url -> members.stream().filter(each -> each.isServedAt(url)).count() == 1)
            .toList();
    String last = confirmed.get(member.id());
    return (unshared.isEmpty() ? member.clientUrls() : unshared)
        .stream()
            .sorted(
                Comparator.comparing(
                        (String url) -> !MemberUrls.containHost(member.peerUrls(), url))
                    .thenComparing(url -> !url.equals(last)))
            .toList();
  }

  /**
   * Returns the first URL at which the member answered. If the member is down, returns the URL at
   * which it is most likely to answer again.
   */
  private Optional<String> choose(Member member, Map<String, CompletableFuture<Answer>> answers) {
    for (Map.Entry<String, CompletableFuture<Answer>> answer : answers.entrySet()) {
      if (answer.getValue().join() == Answer.MEMBER) {
        confirmed.put(member.id(), answer.getKey());
        return Optional.of(answer.getKey());
      }
    }
    String last = confirmed.get(member.id());
    return answers.keySet().stream()
        .min(
            Comparator.comparing((String url) -> answers.get(url).join() == Answer.OTHER)
                .thenComparing(url -> !url.equals(last)));
  }

  private CompletableFuture<Answer> start(String url, long cluster, Member member, Duration time) {
    return CompletableFuture.supplyAsync(
            () -> ask(url, cluster, member, time), task -> THREADS.newThread(task).start())
        .completeOnTimeout(Answer.NONE, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  private Answer ask(String url, long cluster, Member member, Duration time) {
    try {
      MemberStatus status = probe.status(url, time);
      return status.clusterId() == cluster && status.memberId() == member.id()
          ? Answer.MEMBER
          : Answer.OTHER;
    } catch (E2dException e) {
      LOG.debug("{} does not answer at {}: {}", member.name(), url, e.getMessage());
      return Answer.NONE;
    }
  }
}
