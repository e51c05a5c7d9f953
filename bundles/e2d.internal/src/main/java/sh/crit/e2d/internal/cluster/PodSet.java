package sh.crit.e2d.internal.cluster;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The StatefulSet in which the nodes run. A node and its member have the name of their pod.
 *
 * @param replicas how many pods are wanted; they are numbered from 0
 * @param pods those that exist
 */
public record PodSet(String name, int replicas, List<Pod> pods) {
  public PodSet {
    pods = List.copyOf(pods);
  }

  /**
   * One of the pods.
   *
   * @param uid distinguishes it from earlier and later pods of the same name
   * @param outdated whether it was made from an earlier template, and it is up to e2d to replace it
   * @param running whether all its containers run
   * @param terminating whether it was deleted; its etcd may still serve for a while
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
   * Whether the StatefulSet was scaled down below this pod. Zero replicas count as switched off,
   * not as scaled down.
   */
  public boolean isSurplus(String podName) {
    return replicas > 0
        && podName.matches(Pattern.quote(name) + "-[0-9]+")
        && !wanted().contains(podName);
  }

  /** Whether a pod is still to be replaced. */
  public boolean isUpdating() {
    return pods.stream().anyMatch(pod -> pod.outdated() && wanted().contains(pod.name()));
  }
}
