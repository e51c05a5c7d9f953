package sh.crit.e2d.itests.chaos;

import org.junit.jupiter.api.Test;
import java.util.List;
import static org.junit.jupiter.api.Assertions.assertTrue;
import org.junit.jupiter.api.Tag;
import sh.crit.e2d.testkit.room.Seats;

/** A few minutes of crossings. Each commit gets other ones, and the same each time. */
@Tag("long")
@Seats(Seats.CLUSTER)
class ChaosIT {
  /** The round that is under way after this time is still played to its end. */
  private static final String SECONDS = "150";

  /** Other tests run at the same time, so no bound for quiet cores applies. */
  private static final String SLACK = "3";

  @Test
  void crossingsHarmNobody() throws Exception {
    Namespaces.requireNamespaces();
    List<String> options = List.of("--seed", seed(), "--seconds", SECONDS, "--slack", SLACK);
    System.out.println("crossings: " + String.join(" ", options));
    String text = Namespaces.run(0, Chaos.class, "crossings", options);
    assertTrue(text.contains("rounds with violations: 0"), text);
    assertTrue(text.contains("whole after"), text);
  }

  /** Returns the first digits of the commit; sources without a repository always get the same. */
  private static String seed() {
    String commit = Commands.attempt(List.of("sh", "-c", "git rev-parse HEAD")).output().strip();
    return commit.matches("\\p{XDigit}{40,}")
        ? Integer.toString(Integer.parseInt(commit.substring(0, 6), 16))
        : "1";
  }
}
