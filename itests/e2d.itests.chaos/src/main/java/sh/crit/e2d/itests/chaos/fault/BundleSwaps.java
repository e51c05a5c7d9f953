package sh.crit.e2d.itests.chaos.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;

/** Bundles that an operator updates in the shell of a running node. */
final class BundleSwaps {
  private static final Pattern ACTIVE =
      Pattern.compile("(\\d+)\\|Active *\\| *\\d+\\|(e2d\\.\\S+)");

  /** These replace the engine, while the supervisor stays and knows how old its etcd is. */
  private static final List<String> OF_THE_ENGINE =
      List.of("e2d.brain", "e2d.core", "e2d.gossip", "e2d.standby");

  private static final int FURTHER_BUNDLES = 2;

  private record Bundle(String id, String name) {}

  private BundleSwaps() {}

  static void play(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.excuses().mute(victim.name());
    Optional<ProcessHandle> etcd = victim.etcd();
    if (victim.hasAppliance()) {
      for (Bundle bundle : draw(victim, scene.random())) {
        scene.say("swapping " + bundle.name());
        swap(victim, bundle);
      }
    }
    scene.last();
    if (scene.isAlone() && !victim.etcd().equals(etcd)) {
      scene.violate("a bundle swap has stopped the etcd of " + victim.name());
    }
  }

  private static List<Bundle> draw(ChaosNode node, Random random) {
    List<Bundle> active =
        new ArrayList<>(
            ACTIVE
                .matcher(ask(node, "lb -s"))
                .results()
                .map(row -> new Bundle(row.group(1), row.group(2)))
                .toList());
    Collections.shuffle(active, random);
    Bundle first =
        active.stream()
            .filter(bundle -> OF_THE_ENGINE.contains(bundle.name()))
            .findFirst()
            .orElseThrow();
    return Stream.concat(Stream.of(first), active.stream().limit(FURTHER_BUNDLES)).toList();
  }

  /**
   * The shell does not survive the swap of a bundle that it needs, so the exit codes say nothing.
   */
  private static void swap(ChaosNode node, Bundle bundle) {
    String modified = "($.context bundle " + bundle.id() + ") lastModified";
    String before = ask(node, modified);
    Waits.until(
        "the update of " + bundle.name(),
        () -> {
          node.e2d("shell", "update " + bundle.id());
          return !ask(node, modified).equals(before);
        });
  }

  private static String ask(ChaosNode node, String line) {
    AtomicReference<Commands.Result> answer = new AtomicReference<>();
    Waits.until(
        "the shell of " + node.name(),
        () -> {
          answer.set(node.e2d("shell", line));
          return answer.get().exit() == 0;
        });
    return answer.get().output();
  }
}
