package sh.crit.e2d.brain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.PodSet;
import sh.crit.e2d.internal.cluster.PodSet.Pod;

/**
 * A case lists the pods from p-0 up, each with the words for how it differs from a healthy voter.
 * There is a quorum if one of them leads. Unless another is stopping, p-0 decides.
 */
class RolloutTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          new leads, new, new                       | nothing
          old leads, old, old                       | replace p-2
          old, old, old leads                       | replace p-1
          new, new, old leads                       | replace p-2
          old leads                                 | replace p-0
          old leads, old                            | a cluster of two voters loses its quorum if one stops
          old leads, old, old terminating           | p-2 is terminating
          old leads, old, gone                      | p-2 has no pod
          old leads, old, new down                  | p-2 does not answer
          old leads, old, new, new, new down        | p-4 does not answer
          old leads, old, new behind                | p-2 is catching up
          old leads, old, new learner               | p-2 is not a voter yet
          old leads, new removed, new removed       | p-1 is not a voter yet
          old leads, old, new unready               | p-2 is not ready
          old leads, old, new fresh                 | p-2 must be stable for 10 s
          old leads, old, new unheard               | p-2 has an e2d that does not answer
          old leads, new misses-p-2, new            | p-1 cannot reach p-2
          new leads, new misses-p-2, old            | replace p-2
          old leads misses-p-2, old, new down       | p-2 does not answer
          old leads, old paused, old                | p-1 is paused
          old leads, old restoring, old             | a restore is in progress
          old behind, old leads, old                | the other nodes decide
          old leads stopping, old, old              | nothing
          """)
  void stopsAHealthyMemberOnlyWhileAllOthersAreWell(String pods, String expected) {
    assertDecides(expected, pods.split(",", -1).length, pods);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          old leads, old down, old                  | replace p-1
          old leads, old down fresh, old            | has 10 s to recover
          new leads, new, old down removed          | replace p-2
          new leads, new, old crashing fresh        | has 2 min to recover
          new leads, new, old crashing              | replace p-2
          new leads, old unready, old unready       | replace p-2
          new leads, new down, old unready          | p-1 does not answer
          new leads, new down, old unready apart    | p-1 does not answer
          new leads, new paused, old down           | p-1 is paused
          old leads, old, old, old down, new down   | the new pod p-4 does not work yet
          new leads, new, new, old down, new down   | replace p-3
          new unready, old down, old down           | replace p-2
          old crashing                              | replace p-0
          old unready, old down, new down           | the new pod p-2 does not work yet
          old unready, new crashing, new down       | the cluster has no quorum
          new crashing, old unready apart, new down | the cluster has no quorum
          new unready, new apart, old down          | the other nodes decide
          """)
  void replacesWhatIsBrokenWithoutSpreadingIt(String pods, String expected) {
    assertDecides(expected, pods.split(",", -1).length, pods);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          3 | old leads, old, old, old, old              | each member leaves when its pod stops
          3 | new leads, new, new, gone, gone            | remove p-3
          3 | new leads, new, new, gone learner          | remove p-3
          3 | new leads, new, new, down removed          | nothing
          3 | new leads, down, new, new, stopping        | remove p-4
          3 | new leads, down, down, new, stopping       | too few of the remaining members
          3 | new leads, old down, down, new, new        | replace p-1
          1 | new, new, leads stopping                   | remove p-2
          1 | new leads, stopping, down                  | remove p-2
          1 | removed, new leads, stopping               | too few of the remaining members
          1 | new leads, new, paused stopping            | this node is paused
          0 | old leads, old stopping, gone              | nothing
          """)
  void removesSurplusMembers(int replicas, String pods, String expected) {
    assertDecides(expected, replicas, pods);
  }

  @Test
  void aSmallerSizeKeepsThePodsWithTheLowestNumbers() {
    UnhealthyCluster cluster = new UnhealthyCluster();
    cluster.spec = ClusterSpec.of(1, "e2d", Duration.ofMinutes(30), Duration.ofMinutes(5));
    cluster.hosts = id -> "etcd-" + (3 - id) + ".etcd-peers.shop.svc.cluster.local";
    cluster.elect(cluster.n1);
    assertEquals("move leadership to n3", cluster.stepWithin(5));
  }

  private static void assertDecides(String expected, int replicas, String pods) {
    Facts facts = new Facts();
    String[] each = pods.split(",", -1);
    for (int number = 0; number < each.length; number++) {
      facts.add(number, List.of(each[number].strip().split(" ", -1)));
    }
    String decided = facts.rollout(replicas).next().map(RolloutTest::text).orElse("nothing");
    assertTrue(decided.contains(expected), pods + ": " + decided);
  }

  private static String text(Rollout.Move move) {
    if (move instanceof Rollout.Replace replace) {
      return "replace " + replace.pod().name();
    }
    return move instanceof Rollout.Retire retire
        ? "remove " + Rollout.podOf(retire.member())
        : ((Rollout.Defer) move).line();
  }

  private static final class Facts {
    private final Map<Pod, Duration> pods = new HashMap<>();
    private final List<Member> members = new ArrayList<>();
    private final Map<String, Rollout.Peer> nodes = new HashMap<>();
    private final Set<String> answering = new HashSet<>();
    private final Set<String> serving = new HashSet<>();
    private final List<String> paused = new ArrayList<>();
    private Optional<Integer> leader = Optional.empty();
    private Optional<String> stopping = Optional.empty();

    void add(int number, List<String> is) {
      String name = "p-" + number;
      boolean up = !is.contains("down") && !is.contains("gone");
      boolean runs = up && !is.contains("crashing") && !is.contains("removed");
      boolean learner = is.contains("learner");
      if (!is.contains("gone")) {
        boolean ready = runs && !learner && !is.contains("unready");
        pods.put(
            new Pod(name, name, is.contains("old"), up, ready, is.contains("terminating")),
            Duration.ofSeconds(is.contains("fresh") ? 9 : 120));
      }
      if (!is.contains("removed")) {
        List<String> urls = List.of("https://" + name + ".peers:2380");
        members.add(new Member(number, learner ? "" : name, urls, urls, learner));
      }
      if (up && !is.contains("unheard") && !is.contains("apart")) {
        List<String> unreached = is.contains("misses-p-2") ? List.of("p-2") : List.of();
        nodes.put(name, new Rollout.Peer(runs, is.contains("restoring"), unreached));
      }
      if (runs && !is.contains("apart")) {
        answering.add(name);
      }
      if (answering.contains(name) && !learner && !is.contains("behind")) {
        serving.add(name);
      }
      if (is.contains("paused")) {
        paused.add(name);
      }
      leader = is.contains("leads") ? Optional.of(number) : leader;
      stopping = is.contains("stopping") ? Optional.of(name) : stopping;
    }

    Rollout rollout(int replicas) {
      return new Rollout(
          stopping.orElse("p-0"),
          stopping.isPresent(),
          new PodSet("p", replicas, List.copyOf(pods.keySet())),
          pods,
          leader.map(id -> new ClusterReading(1, members, id, 1, 1, "")),
          nodes,
          answering,
          leader.isPresent() ? serving : Set.of(),
          paused);
    }
  }
}
