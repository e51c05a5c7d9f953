package sh.crit.e2d.itests.chaos.trial;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.StatusAnswer;
import sh.crit.e2d.itests.chaos.fault.Excuses;
import sh.crit.e2d.itests.chaos.fault.Stage;
import sh.crit.e2d.itests.harness.Repeater;
import sh.crit.e2d.itests.harness.Waits;

/** Asks each running node for its status again and again, and demands an answer within seconds. */
final class StatusPoller implements AutoCloseable {
  private static final int ANSWER_SECONDS = 8;

  /** A node answers only when it has started. */
  private static final int START_SECONDS = 15;

  /** There is about one question in this time for the whole cluster. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private final Stage stage;
  private final Excuses excuses;
  private final List<Repeater> askers = new ArrayList<>();

  StatusPoller(Stage stage, Excuses excuses) {
    this.stage = stage;
    this.excuses = excuses;
    List<ChaosNode> nodes = stage.cluster().known();
    Duration pause = PAUSE.multipliedBy(nodes.size());
    for (int i = 0; i < nodes.size(); i++) {
      ChaosNode node = nodes.get(i);
      askers.add(new Repeater(PAUSE.multipliedBy(i + 1), pause, () -> ask(node)));
    }
  }

  private void ask(ChaosNode node) {
    if (!mustAnswer(node)) {
      return;
    }
    Duration bound = stage.bound(ANSWER_SECONDS);
    long start = System.nanoTime();
    boolean answered = StatusAnswer.of(node, bound).answered();
    if (!answered && Waits.since(start).compareTo(bound) > 0 && mustAnswer(node)) {
      stage
          .clients()
          .history()
          .violate(node.name() + " has not answered e2d status within " + bound.toSeconds() + " s");
    }
  }

  private boolean mustAnswer(ChaosNode node) {
    return node.isOn()
        && node.sinceStart().compareTo(stage.bound(START_SECONDS)) > 0
        && !excuses.isMute(node.name());
  }

  @Override
  public void close() {
    askers.forEach(Repeater::close);
  }
}
