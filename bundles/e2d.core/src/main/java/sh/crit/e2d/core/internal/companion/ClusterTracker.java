package sh.crit.e2d.core.internal.companion;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.snapshot.RestoreTime;

/**
 * Finds a member of an externally managed cluster to read from. Not thread-safe.
 *
 * <p>The tracker keeps following the same cluster, even after e2d restarts, and also polls members
 * that it knows only from the member list. It accepts a new cluster at the configured endpoints
 * only when the followed cluster is gone. The two clusters may have the same IDs, because an
 * initial member that restarts without data gets its previous cluster and member IDs again. Such a
 * member is recognized by its lower revision, and by a member list that lacks the other members.
 */
final class ClusterTracker {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterTracker.class);

  /**
   * If newly configured endpoints lead to two different clusters within this many polling rounds,
   * the configuration is rejected as a mistake. After that, a second cluster only causes a warning.
   */
  private static final int FIRST_ROUNDS = 10;

  private final EtcdCluster client;
  private final List<String> configured;
  private final Balancers balancers;
  private final ClusterMemory memory;
  private final InstantSource clock;
  private final boolean remembered;
  private Optional<ClusterReading> followed;
  private Optional<PreviousCluster> previous;

  /** The endpoints at which another cluster answered while the followed cluster had a quorum. */
  private List<String> strangers = List.of();

  private long rounds;

  ClusterTracker(EtcdCluster client, List<String> configured, Path file, InstantSource clock) {
    this.client = client;
    this.configured = List.copyOf(configured);
    this.clock = clock;
    balancers = new Balancers(this.configured);
    memory = new ClusterMemory(file, this.configured);
    Optional<ClusterMemory.Saved> saved = memory.load();
    remembered = saved.isPresent();
    followed = saved.map(ClusterMemory.Saved::followed);
    previous = saved.flatMap(all -> all.former().stream().findFirst());
  }

  /** Polls the endpoints, which takes a few seconds if one of them is unreachable. */
  ClusterView poll() {
    EndpointSurvey survey = new EndpointSurvey(client, urls());
    if (rounds++ == 0 && !survey.answers().keySet().containsAll(urls())) {
      // Retry once, because the first request has to load the TLS classes.
      survey = new EndpointSurvey(client, urls());
    }
    return judge(survey);
  }

  /**
   * Returns the URLs to poll, in order of preference: the configured endpoints that are not load
   * balancers, the members' client URLs, and then the load balancers.
   */
  private List<String> urls() {
    Stream<String> listed =
        Stream.concat(followed.stream(), previous.map(PreviousCluster::last).stream())
            .flatMap(cluster -> cluster.members().stream())
            .flatMap(member -> member.clientUrls().stream());
    return Stream.of(balancers.direct().stream(), listed, configured.stream())
        .flatMap(urls -> urls)
        .distinct()
        .toList();
  }

  private ClusterView judge(EndpointSurvey survey) {
    List<String> answering = configured.stream().filter(survey.answers()::containsKey).toList();
    boolean split =
        answering.stream().map(url -> survey.answers().get(url).clusterId()).distinct().count() > 1;
    if (split && !remembered && rounds <= FIRST_ROUNDS) {
      followed = Optional.empty();
      memory.forget();
    }
    returnToPrevious(survey);
    Optional<ClusterReading> reading =
        followed.flatMap(last ->
            continued(survey, last).filter(now -> !isPrevious(survey, last, now.endpoint())));
    if (reading.isEmpty()) {
      reading = answering.stream().flatMap(url -> survey.read(url).stream()).findFirst();
      if (split
          || reading.map(survey::foreignEndpoints).orElse(List.of()).stream()
              .anyMatch(configured::contains)) {
        String reason =
            "companion.endpoints belong to different clusters%s: %s; specify only one"
                .formatted(split ? "" : " with the same ID", survey.describe(answering));
        return view(NodeStatus.REFUSED, reason, "", survey, List.of());
      }
    }
    return reading
        .map(now ->
            followed.flatMap(last -> stay(survey, last, now)).orElseGet(() -> follow(survey, now)))
        .orElseGet(() -> withoutQuorum(survey));
  }

  /**
   * Whether a URL belongs to the cluster that was followed before the current one. The two must not
   * be confused, although the previous cluster may list the current cluster's members.
   */
  private boolean isPrevious(EndpointSurvey survey, ClusterReading last, String url) {
    return last.member(survey.answers().get(url).memberId()).isEmpty()
        && !configured.contains(url)
        && previous.isPresent();
  }

  private void returnToPrevious(EndpointSurvey survey) {
    if (followed.isEmpty() || previous.filter(PreviousCluster::preferred).isEmpty()) {
      return;
    }
    ClusterReading last = previous.get().last();
    Optional<ClusterReading> back =
        continued(survey, last)
            .filter(now -> PreviousCluster.leftOut(last, now).size() <= last.voters() / 2);
    if (back.isPresent()) {
      LOG.warn("the previous cluster is back at {}, and is read again", back.get().endpoint());
      followed = back;
      previous = Optional.empty();
      strangers = List.of();
    }
  }

  /**
   * Reads the current state of the cluster that {@code last} describes. Among the answers with the
   * same cluster ID and no lower revision, returns the one that still lists the most of its voters.
   */
  private static Optional<ClusterReading> continued(EndpointSurvey survey, ClusterReading last) {
    List<ClusterReading> changed = new ArrayList<>();
    for (String url : survey.ofCluster(last.clusterId()).toList()) {
      Optional<ClusterReading> reading =
          survey
              .read(url)
              .filter(
                  now -> now.clusterId() == last.clusterId() && now.revision() >= last.revision());
      if (reading.filter(now -> PreviousCluster.leftOut(last, now).isEmpty()).isPresent()) {
        return reading;
      }
      reading.ifPresent(changed::add);
    }
    return changed.stream()
        .min(Comparator.comparingInt(now -> PreviousCluster.leftOut(last, now).size()));
  }

  private boolean breaksWith(ClusterReading last, ClusterReading now) {
    return now.revision() < last.revision() || strangers.contains(now.endpoint());
  }

  /**
   * Decides whether to keep following {@code last} instead of {@code now}. Returns a DEGRADED view
   * if enough voters that {@code now} omits still answer, and otherwise empty. Those voters have no
   * quorum, but they may only be holding an election, or have data that the new cluster lacks.
   */
  private Optional<ClusterView> stay(
      EndpointSurvey survey, ClusterReading last, ClusterReading now) {
    List<String> alive =
        PreviousCluster.leftOut(last, now).stream()
            .flatMap(member -> survey.ofMember(last, member).limit(1))
            .toList();
    if (alive.size() <= (breaksWith(last, now) ? 0 : last.voters() / 2)) {
      return Optional.empty();
    }
    String reason =
        "the cluster has no quorum, and %s has started a new cluster; if the new one should replace it, stop etcd at %s"
            .formatted(now.endpoint(), String.join(", ", alive));
    return Optional.of(
        view(NodeStatus.DEGRADED, reason, survey.freshest(alive.stream()), survey, List.of()));
  }

  private ClusterView follow(EndpointSurvey survey, ClusterReading now) {
    followed.ifPresent(last -> noteChange(last, now));
    previous = previous.flatMap(left -> left.after(survey, now, clock.millis()));
    strangers = survey.foreignEndpoints(now);
    balancers.learn(survey, now);
    followed = Optional.of(survey.reachable(now, balancers.direct()));
    memory.save(followed.get(), previous);
    String reason = "this node is a companion to an externally managed etcd";
    return view(NodeStatus.RUNNING, reason, now.endpoint(), survey, warnings(survey, now));
  }

  private void noteChange(ClusterReading last, ClusterReading now) {
    boolean mayReturn = PreviousCluster.leftOut(last, now).size() > last.voters() / 2;
    if (mayReturn || now.clusterId() != last.clusterId() || now.revision() < last.revision()) {
      LOG.warn(
          "cluster {} with {} and revision {} replaces cluster {} with {} and revision {}",
          HexId.format(now.clusterId()),
          HumanText.count(now.members().size(), "member"),
          now.revision(),
          HexId.format(last.clusterId()),
          HumanText.count(last.members().size(), "member"),
          last.revision());
    }
    if (mayReturn) {
      previous = Optional.of(new PreviousCluster(last, breaksWith(last, now), clock.millis()));
    }
    if (now.revision() - last.revision() > RestoreTime.BUMP / 2) {
      // Only a restore raises the revision this much. The operator has therefore chosen the new
      // cluster, so do not switch back if the previous one returns.
      previous = previous.map(left -> new PreviousCluster(left.last(), false, left.seenMillis()));
    }
  }

  private List<Notice> warnings(EndpointSurvey survey, ClusterReading now) {
    List<Notice> warnings = new ArrayList<>();
    previous
        .filter(PreviousCluster::preferred)
        .ifPresent(left -> warnings.add(WarningCode.SPLIT_BRAIN.of(left.warning(now))));
    if (!strangers.isEmpty()) {
      warnings.add(
          WarningCode.SPLIT_BRAIN.of(
              ("two different clusters answer: this node reads the one at %s, and not the one at %s;"
                      + " stop the wrong one, or correct companion.endpoints")
                  .formatted(now.endpoint(), String.join(", ", strangers))));
    }
    // Suggest other endpoints only if all members answer. If a member is down, a separate warning
    // reports that.
    List<String> found =
        now.members().stream().flatMap(member -> survey.ofMember(now, member).limit(1)).toList();
    if (found.size() == now.members().size()
        && configured.stream().noneMatch(survey.answers()::containsKey)) {
      warnings.add(
          WarningCode.COMPANION_SETTINGS.of(
              "no member answers at companion.endpoints; set it to " + String.join(", ", found)));
    }
    return warnings;
  }

  /**
   * Returns the view of a cluster without a quorum. A member is still selected for backups, because
   * it may have the last good data.
   */
  private ClusterView withoutQuorum(EndpointSurvey survey) {
    // Certificate errors are reported only for the configured endpoints, because the companion's
    // TLS settings need not fit the other members. Login errors are reported for any member,
    // because all members have the same users.
    Stream<E2dException> logins =
        survey.failures(urls()).filter(e -> e.getMessage().contains("etcd.user"));
    Optional<String> mistake =
        Stream.concat(survey.failures(configured), logins)
            .flatMap(e -> AccessMistakes.of(e).stream())
            .findFirst();
    if (mistake.isPresent()) {
      return view(NodeStatus.REFUSED, mistake.get(), "", survey, List.of());
    }
    String source =
        survey.freshest(
            followed
                .map(last ->
                    survey
                        .ofCluster(last.clusterId())
                        .filter(url -> !isPrevious(survey, last, url)))
                .orElseGet(() -> survey.answers().keySet().stream())
                .filter(url -> !strangers.contains(url)));
    String why =
        survey
            .failures(configured)
            .map(e -> ": " + AccessMistakes.withHint(e))
            .findFirst()
            .orElse("");
    String what = survey.answers().isEmpty() ? "no member answers" : "the cluster has no quorum";
    return view(
        NodeStatus.DEGRADED,
        WaitingState.WATCHED_ETCD.of(what + why).line(),
        source,
        survey,
        List.of());
  }

  private ClusterView view(
      NodeStatus state,
      String reason,
      String source,
      EndpointSurvey survey,
      List<Notice> warnings) {
    return new ClusterView(state, reason, followed, source, survey.answers(), warnings);
  }
}
