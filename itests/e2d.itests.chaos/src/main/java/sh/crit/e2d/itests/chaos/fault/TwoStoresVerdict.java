package sh.crit.e2d.itests.chaos.fault;

import java.util.regex.Pattern;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.ChaosStore;
import sh.crit.e2d.itests.harness.Commands;

/** Checks that each of two stores is complete without the other. */
public record TwoStoresVerdict(Stage stage) {
  private static final int TESTED_SECONDS = 120;
  private static final Pattern REVISION = Pattern.compile("\"revision\": *(\\d+)");

  /**
   * Demands that a new write reaches both stores, and a restore test of each.
   *
   * @throws IllegalStateException if that takes too long
   */
  public void afterRound() {
    CompanionVerdict verdict = new CompanionVerdict(stage);
    long revision = verdict.awaitStored();
    ChaosNode tester =
        stage.cluster().awaitMembers().stream()
            .filter(ChaosNode::hasAppliance)
            .findFirst()
            .orElseThrow();
    for (ChaosStore store : stage.cluster().stores()) {
      String what = "a restore test of " + store.label() + " reaches revision " + revision;
      verdict.say(
          what, verdict.await(TESTED_SECONDS, what, () -> restores(tester, store, revision)));
    }
  }

  private boolean restores(ChaosNode tester, ChaosStore store, long revision) {
    Commands.Result test =
        tester.e2d(stage.cluster().onStore(tester, store, "snapshot", "drill", "-o", "json"));
    return test.exit() == 0
        && REVISION
            .matcher(test.output())
            .results()
            .anyMatch(found -> Long.parseLong(found.group(1)) >= revision);
  }
}
