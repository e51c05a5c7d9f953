package sh.crit.e2d.brain;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.PodSet;
import sh.crit.e2d.internal.cluster.PodSet.Pod;

/**
 * Decides how the cluster follows changes to its StatefulSet: which outdated pod is replaced next,
 * and which member is removed after a scale-down. Every node applies the same rules, so that an
 * update never depends on a node that the update has broken.
 *
 * @param self the name of the node that decides
 * @param stopping whether that node is shutting down, and so will not join again
 * @param unchanged for how long each pod has been in its current state
 * @param cluster the cluster's state; empty without a quorum
 * @param nodes the reachable nodes, including this one, by name
 * @param answering the names of the members whose etcd answers, with or without a quorum
 * @param serving the members that answer a quorum read, and so have caught up
 * @param paused the nodes that were paused when they were last reachable
 */
public record Rollout(
    String self,
    boolean stopping,
    PodSet set,
    Map<Pod, Duration> unchanged,
    Optional<ClusterReading> cluster,
    Map<String, Peer> nodes,
    Set<String> answering,
    Set<String> serving,
    List<String> paused) {

  /**
   * A delay that gives a Service time to route traffic to a new pod, and that reveals whether the
   * pod fails right after its start.
   */
  private static final Duration SETTLING = Duration.ofSeconds(10);

  /**
   * How long to wait for a node that runs but does not serve, because it may be starting or
   * catching up.
   */
  private static final Duration SERVING_TIMEOUT = Duration.ofMinutes(2);

  /**
   * The state that a node reports.
   *
   * @param restoring whether the node takes part in a restore
   * @param unreached the members that the node cannot reach by their names
   */
  public record Peer(boolean etcdRunning, boolean restoring, List<String> unreached) {}

  /** The next action of the rollout. */
  public sealed interface Move {}

  /** Nothing can be done yet. {@code line} gives the reason. */
  public record Defer(String line) implements Move {}

  /** Evicts a pod, which Kubernetes then recreates. */
  public record Replace(Pod pod) implements Move {}

  /** Removes the member of a surplus pod, which the StatefulSet has dropped in a scale-down. */
  public record Retire(Member member) implements Move {}

  /** Returns the next move; empty if the cluster matches the StatefulSet. */
  public Optional<Move> next() {
    List<Member> surplus = members().filter(m -> set.isSurplus(podOf(m))).toList();
    if (surplus.isEmpty()) {
      return update();
    }
    Move shrinking = shrink(surplus);
    // A broken pod may be what blocks the removal, so allow a pod to be replaced first.
    return shrinking instanceof Defer
        ? update().filter(Replace.class::isInstance).or(() -> Optional.of(shrinking))
        : Optional.of(shrinking);
  }

  /**
   * Returns the name of a member's pod. If the member never started, the name is only in its peer
   * URL.
   */
  public static String podOf(Member member) {
    return member.name().isEmpty()
        ? member.peerUrls().get(0).replaceFirst("^[a-z]+://([^.:]*).*", "$1")
        : member.name();
  }

  /** Returns the serving voters whose pods the StatefulSet keeps. */
  public List<Member> staying() {
    return voters().filter(m -> !set.isSurplus(podOf(m)) && serving.contains(podOf(m))).toList();
  }

  /**
   * Picks the next surplus member to remove. Members that are down go first, so that the proportion
   * of working voters never drops below its final value. A serving member is removed only by its
   * own node, as that node stops, because a running node would join again.
   */
  private Move shrink(List<Member> surplus) {
    String removal =
        "the removal of " + String.join(", ", surplus.stream().map(Rollout::podOf).toList()) + ": ";
    if (paused.contains(self)) {
      return new Defer(removal + "this node is paused; run e2d resume to continue");
    }
    long remaining = voters().filter(m -> !surplus.contains(m)).count();
    if (staying().size() < ClusterSpec.quorum(remaining)) {
      return new Defer(removal + "too few of the remaining members are healthy to form a quorum");
    }
    return Stream.concat(
            surplus.stream().filter(m -> !serving.contains(podOf(m)) && !leads(podOf(m))),
            surplus.stream().filter(m -> stopping && podOf(m).equals(self)))
        .findFirst()
        .<Move>map(Retire::new)
        .orElse(new Defer(removal + "each member leaves when its pod stops"));
  }

  /**
   * Picks the next pod to update: broken pods first, the leader last, and otherwise the highest
   * ordinal first.
   */
  private Optional<Move> update() {
    List<Pod> outdated =
        wantedPods()
            .filter(pod -> pod.outdated() && !pod.terminating() && !stopping)
            .sorted(
                Comparator.comparing((Pod pod) -> !isDown(pod))
                    .thenComparing(Pod::ready)
                    .thenComparing(pod -> leads(pod.name()))
                    .thenComparing(Pod::name, Comparator.reverseOrder()))
            .toList();
    return outdated.stream()
        .filter(pod -> pod.equals(outdated.get(0)) || isDown(pod))
        .filter(pod -> obstacle(pod).isEmpty())
        .findFirst()
        .<Move>map(Replace::new)
        .or(() -> outdated.stream().findFirst().map(this::defer));
  }

  private Move defer(Pod pod) {
    return new Defer("the update of pod " + pod.name() + ": " + obstacle(pod).orElseThrow());
  }

  /**
   * Whether the pod is down, so that stopping it harms neither the quorum nor the chance to regain
   * one.
   */
  private boolean isDown(Pod pod) {
    // Also rely on the pod's status in Kubernetes. That its member or node is unreachable proves
    // too little, because this node may be the one that is cut off.
    if (cluster.isPresent()) {
      long others = voters().map(Rollout::podOf).filter(serving::contains).count();
      return !pod.ready()
          && !serving.contains(pod.name())
          && !leads(pod.name())
          && others >= ClusterSpec.quorum(voters().count());
    }
    boolean runs =
        nodes.containsKey(pod.name()) ? nodes.get(pod.name()).etcdRunning() : pod.running();
    return !pod.ready() && !runs && !answering.contains(pod.name());
  }

  private Optional<String> obstacle(Pod pod) {
    Optional<String> pausing = set.wanted().stream().filter(paused::contains).findFirst();
    if (pausing.isPresent()) {
      return Optional.of(pausing.get() + " is paused; run e2d resume there to continue the update");
    }
    if (nodes.values().stream().anyMatch(Peer::restoring)) {
      return Optional.of("a restore is in progress");
    }
    if (cluster.isPresent() ? !serving.contains(self) : wantedPods().anyMatch(Pod::ready)) {
      return Optional.of("this node's member is not serving, so the other nodes decide");
    }
    return (isDown(pod) ? whileItMayRecover(pod) : whileNeeded(pod)).or(this::whileUnproven);
  }

  private Optional<String> whileItMayRecover(Pod pod) {
    Duration time = nodes.containsKey(pod.name()) ? SERVING_TIMEOUT : SETTLING;
    return hasLasted(pod, time)
        ? Optional.empty()
        : Optional.of("it is not ready, and has " + HumanText.duration(time) + " to recover");
  }

  /** Blocks the update of a second pod until the new template has worked in one pod. */
  private Optional<String> whileUnproven() {
    boolean proven =
        wantedPods()
            .filter(pod -> !pod.outdated())
            .anyMatch(pod -> cluster.isPresent() ? pod.ready() : nodes.containsKey(pod.name()));
    return set.wanted().stream()
        .filter(name -> set.pod(name).filter(p -> p.outdated() && !p.terminating()).isEmpty())
        .findFirst()
        .filter(name -> !proven)
        .map(name -> "the new pod " + name + " does not work yet");
  }

  private Optional<String> whileNeeded(Pod pod) {
    if (cluster.isEmpty()) {
      return Optional.of("the cluster has no quorum");
    }
    return Stream.concat(set.wanted().stream(), members().map(Rollout::podOf))
        .filter(name -> !name.equals(pod.name()))
        .distinct()
        .sorted(Comparator.comparing(serving::contains))
        .flatMap(name -> flaw(name, pod).map(flaw -> name + " " + flaw).stream())
        .findFirst()
        .or(() ->
            Optional.of("a cluster of two voters loses its quorum if one stops")
                .filter(any -> voters().count() == 2));
  }

  /** Returns why the cluster cannot rely on the given node while the pod {@code away} is down. */
  private Optional<String> flaw(String name, Pod away) {
    Optional<Pod> pod = set.pod(name);
    if (pod.isEmpty() || pod.get().terminating() || set.isSurplus(name)) {
      return Optional.of(pod.isEmpty() ? "has no pod" : "is terminating");
    }
    if (voters().noneMatch(m -> podOf(m).equals(name))) {
      return Optional.of("is not a voter yet");
    }
    if (!serving.contains(name)) {
      return Optional.of(answering.contains(name) ? "is catching up" : "does not answer");
    }
    // Require readiness only if the pod to replace is ready. Otherwise pods that serve but fail a
    // misconfigured readiness probe would wait for each other.
    if (!pod.get().ready() && away.ready()) {
      return Optional.of("is not ready");
    }
    if (!nodes.containsKey(name)) {
      return Optional.of("has an e2d that does not answer");
    }
    return nodes.get(name).unreached().stream()
        .filter(other -> !other.equals(away.name()))
        .findFirst()
        .map(other -> "cannot reach " + other + ", whose old address may still be in DNS")
        .or(() ->
            Optional.of("must be stable for " + SETTLING.toSeconds() + " s")
                .filter(any -> !hasLasted(pod.get(), SETTLING)));
  }

  private boolean hasLasted(Pod pod, Duration time) {
    return unchanged.getOrDefault(pod, Duration.ZERO).compareTo(time) >= 0;
  }

  /** Whether the member of this pod is the leader. */
  public boolean leads(String pod) {
    return cluster
        .flatMap(c -> c.member(c.leaderId()))
        .filter(m -> podOf(m).equals(pod))
        .isPresent();
  }

  private Stream<Pod> wantedPods() {
    return set.wanted().stream().flatMap(name -> set.pod(name).stream());
  }

  private Stream<Member> members() {
    return cluster.stream().flatMap(c -> c.members().stream());
  }

  private Stream<Member> voters() {
    return members().filter(m -> !m.learner());
  }
}
