package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;

/** A helm from {@code .ci/fetch helm}, which knows no cluster but that of the test. */
final class Helm {
  private final Path program;
  private final Path home;

  /** Skips the test without that version. The directory holds the file {@code kubeconfig}. */
  Helm(int major, Path home) {
    String cache =
        System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache");
    this.program = Path.of(cache, "e2d", "helm-" + major, "bin", "helm");
    this.home = home;
    assumeTrue(Files.isExecutable(program), "SKIPPED: no helm; run .ci/fetch helm " + major);
  }

  /** Returns the chart as the build has packed it. */
  static Path chart() {
    return Path.of(Distribution.home() + ".tgz");
  }

  /** Runs a command whose words are separated by spaces, followed by further arguments. */
  Commands.Result run(String words, Object... more) {
    List<String> line = new ArrayList<>(List.of("env", "-i", "HOME=" + home));
    line.addAll(List.of("KUBECONFIG=" + home.resolve("kubeconfig"), program.toString()));
    line.addAll(List.of(words.split(" ", -1)));
    List.of(more).forEach(each -> line.add(each.toString()));
    return Commands.attempt(line);
  }

  /** Runs a command on the chart, with the one value that it needs. */
  Commands.Result onChart(String words, Object... more) {
    List<Object> all =
        new ArrayList<>(List.of(chart(), "--set", "image.repository=registry.example/e2d"));
    all.addAll(List.of(more));
    return run(words, all.toArray());
  }

  /** Returns the objects that a command has rendered. */
  static List<JsonObject> objects(Commands.Result rendered) {
    List<JsonObject> objects = new ArrayList<>();
    for (Object document : new Yaml().loadAll(rendered.orFail())) {
      objects.add(new Gson().toJsonTree(document).getAsJsonObject());
    }
    return objects;
  }
}
