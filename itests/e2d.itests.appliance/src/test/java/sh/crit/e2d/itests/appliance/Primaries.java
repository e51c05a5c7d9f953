package sh.crit.e2d.itests.appliance;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import sh.crit.e2d.itests.harness.Repeater;

/** Checks that two servers are never primaries at the same time. */
final class Primaries implements AutoCloseable {
  private static final Duration BETWEEN = Duration.ofMillis(200);

  private final Queue<String> twoAtOnce = new ConcurrentLinkedQueue<>();
  private final Repeater checks;

  Primaries(List<PatroniServer> two) {
    checks = new Repeater(BETWEEN, () -> check(two.get(0), two.get(1)));
  }

  private void check(PatroniServer one, PatroniServer other) {
    Optional<JsonObject> before = reign(one);
    Optional<JsonObject> between = reign(other);
    if (before.isPresent() && between.isPresent() && sameReign(before, reign(one))) {
      twoAtOnce.add(before.get() + " and " + between.get());
    }
  }

  private static Optional<JsonObject> reign(PatroniServer server) {
    return server.status().filter(PatroniServer::isPrimary);
  }

  /**
   * A primary that steps down restarts, so one with the same start time was the primary all the
   * time.
   */
  private static boolean sameReign(Optional<JsonObject> before, Optional<JsonObject> after) {
    return after.isPresent() && started(before.get()).equals(started(after.get()));
  }

  private static String started(JsonObject status) {
    return status.get("postmaster_start_time").getAsString();
  }

  List<String> twoAtOnce() {
    return List.copyOf(twoAtOnce);
  }

  @Override
  public void close() {
    checks.close();
  }
}
