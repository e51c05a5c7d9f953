package sh.crit.e2d.internal.cluster;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The StatefulSet in which the nodes run. A node and its etcd member have the name of their pod.
 *
 * @param replicas the desired number of pods; they are numbered from 0
 * @param pods the pods that exist
 */
public record PodSet(String name, int replicas, List<Pod> pods) {
  public PodSet {
    pods = List.copyOf(pods);
  }

  /**
   * One of the pods.
   *
   * @param uid distinguishes the pod from earlier and later pods of the same name
   * @param outdated whether the pod was made from an earlier template, and e2d has to replace it
   * @param running whether all containers of the pod run
   * @param terminating whether the pod was deleted; its etcd may still serve for a while
   */
  public record Pod(
      String name,
      String uid,
      boolean outdated,
      boolean running,
      boolean ready,
      boolean terminating) {}

  /** The names of the wanted pods, from the lowest number up. */
  public List<String> wanted() {
    return IntStream.range(0, replicas).mapToObj(number -> name + "-" + number).toList();
  }

  public Optional<Pod> pod(String podName) {
    return pods.stream().filter(pod -> pod.name().equals(podName)).findFirst();
  }

  /**
   * Whether a scale-down has made this pod surplus. A StatefulSet with zero replicas counts as
   * switched off, not as scaled down.
   */
  public boolean isSurplus(String podName) {
    return replicas > 0
        && podName.matches(Pattern.quote(name) + "-[0-9]+")
        && !wanted().contains(podName);
  }

  /** Whether any of the wanted pods is outdated and still has to be replaced. */
  public boolean isUpdating() {
    return pods.stream().anyMatch(pod -> pod.outdated() && wanted().contains(pod.name()));
  }
}
