package sh.crit.e2d.itests.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * A few minutes of crossings. The commit gives the seed, which chooses the crossings, their victims
 * and their times. The lists hold only what is short and bears a slow machine; {@code itests/chaos}
 * draws from everything.
 */
@Tag("long")
@Slots(Slots.ALONE)
class ChaosIT {
  /** Most have silent clients, because on busy cores requests delay the restart. */
  private static final List<String> DEADLOCKS =
      List.of(
          "--set passwords=on --play hung-leader,kill-etcd+isolate,wipe",
          "--set clients=silent,backups=on --play hung-follower,total-loss",
          "--set clients=silent,spares=1 --play hung-follower+order-move-leader,one-way",
          "--set clients=silent,passwords=on --play hung-follower,corrupt,majority-returns");

  /** Their number has no divisor in common with that of the others, so that all pairs occur. */
  private static final List<String> WITHOUT_IPV4 =
      List.of(
          "--set size=5,family=ipv6 --play split,power-cycle",
          "--set size=1,family=ipv6,tls=on --play swap-bundles,full-disk,new-addresses,grow-and-shrink",
          "--set family=ipv6,checks=on --play wipe,one-way,kill-both");

  /**
   * This makes each bound of these crossings longer than a minute, so that it only guards against
   * hanging. {@code itests/chaos} judges the times.
   */
  private static final String SLACK = "9";

  @BeforeAll
  static void requireNamespaces() {
    Namespaces.requireNamespaces();
  }

  @Test
  void threeNodesHealADeadlock() throws Exception {
    assertUnharmed("deadlock", DEADLOCKS);
  }

  @Test
  void clustersWithoutIPv4LoseNothing() throws Exception {
    assertUnharmed("without-ipv4", WITHOUT_IPV4);
  }

  private static void assertUnharmed(String report, List<String> crossings) throws Exception {
    int seed = seed();
    List<String> options = new ArrayList<>(List.of("--seed", "" + seed, "--slack", SLACK));
    options.addAll(List.of(crossings.get(seed % crossings.size()).split(" ", -1)));
    System.out.println("itests/chaos 0 " + String.join(" ", options));
    String text = Namespaces.run(0, Chaos.class, report, options);
    assertTrue(text.contains("rounds with violations: 0"), text);
    assertTrue(text.contains("well after"), text);
  }

  /** Returns the first digits of the commit; sources without a repository always get the same. */
  private static int seed() {
    String commit = Commands.attempt(List.of("sh", "-c", "git rev-parse HEAD")).output().strip();
    return commit.matches("\\p{XDigit}{40,}") ? Integer.parseInt(commit.substring(0, 6), 16) : 1;
  }
}
