package sh.crit.e2d.itests.chaos.pods;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/** The program behind {@code itests/checks/chart}. It must run in namespaces of its own. */
public final class ChartCases {
  private final Map<String, Journal.Work> cases = new LinkedHashMap<>();
  private final List<String> chosen;
  private PlayedCluster cluster;

  private ChartCases(List<String> names) {
    cases.put("update", () -> new ReleaseCases(cluster, "etcd", false).updates());
    cases.put("resize", () -> new ReleaseCases(cluster, "resized-etcd", true).resizes());
    cases.put("company-ca", () -> new CompanyCase(cluster).play());
    cases.put("move", () -> new MoveCases(cluster, "three-etcd").inPlace());
    cases.put("move-single", () -> new MoveCases(cluster, "one-etcd").single());
    cases.put("move-snapshot", () -> new MoveCases(cluster, "saved-etcd").bySnapshot());
    chosen = names.isEmpty() ? List.copyOf(cases.keySet()) : names;
  }

  /** Arguments: the appliance, the chart, how much faster the played parts are, and the cases. */
  public static void main(String[] words) throws IOException {
    ChartCases all = new ChartCases(List.of(words).subList(3, words.length));
    if (!all.cases.keySet().containsAll(all.chosen)) {
      System.err.println("the cases are " + String.join(", ", all.cases.keySet()));
      System.exit(2);
    }
    Path dir = Files.createTempDirectory("e2d-pods");
    System.out.println("Logs and volumes are in " + dir + ", and stay there after a failure.");
    try {
      all.cluster =
          new PlayedCluster(Path.of(words[0]), Path.of(words[1]), dir, Integer.parseInt(words[2]));
      for (String name : all.chosen) {
        all.play(name);
      }
      all.cleanUp();
    } catch (Exception | AssertionError e) {
      all.explain(e);
      System.exit(1);
    }
    System.exit(0);
  }

  private void play(String name) throws Exception {
    cluster.journal.say("== " + name);
    long begin = System.nanoTime();
    cases.get(name).run();
    cluster.journal.requireNoFailure();
    cluster.journal.say("PASSED %s in %d s".formatted(name, Waits.since(begin).toSeconds()));
  }

  private void cleanUp() {
    cluster.journal.close();
    List<PlayedPod> pods = cluster.kubelet.pods();
    pods.forEach(pod -> cluster.kubelet.down.add(pod.name));
    Waits.until("the end of the pods", () -> pods.stream().noneMatch(PlayedPod::running));
    Trees.delete(cluster.dir);
  }

  private void explain(Throwable failure) {
    if (cluster != null) {
      cluster.journal.close();
      for (PlayedPod pod : cluster.kubelet.lives) {
        List<String> lines = pod.output().lines().toList();
        System.out.println("--- " + pod.log);
        lines.stream().skip(Math.max(0, lines.size() - 30)).forEach(System.out::println);
      }
    }
    System.out.print("FAILED: ");
    failure.printStackTrace(System.out);
  }
}
