package sh.crit.e2d.itests.appliance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Ports;
import sh.crit.e2d.testkit.slots.Slots;

@Tag("long")
@Slots(Slots.CLUSTER)
class ReportIT {
  /** It looks like any word, and is short, so that only its place tells that it is a secret. */
  private static final String SECRET = "zebra";

  @TempDir Path dir;

  @Test
  void aReportHasAllNodesThatAnswerAndNoSecret() throws IOException {
    String store = "snapshot: {file: 'file://" + dir + "/azebra/etcd'}\n";
    try (ThreeNodes cluster =
        new ThreeNodes(dir, "name: n-" + ThreeNodes.OWN_HOST + "\n" + store)) {
      List<Node> nodes = cluster.all();
      Map<String, String> environment = environment();
      nodes.forEach(node -> node.environment(environment));
      cluster.form();
      nodes.get(1).put("/bzebra", "czebra");
      nodes.get(1).get("dzebra");
      nodes.get(1).ask("test-alert");
      nodes.get(1).ask("snapshot").orFail();
      Files.writeString(
          nodes.get(1).config(), "bootstrapTimeout: ezebra\n", StandardOpenOption.APPEND);
      await()
          .until(() ->
              Stream.of("b", "d", "e", "j")
                  .allMatch(place -> nodes.get(1).log().contains(place + SECRET)));
      assertTrue(
          Files.readString(nodes.get(1).dataDir().resolve("e2d/log/etcd.log")).contains("mzebra"));
      nodes.forEach(node -> assertFalse(node.log().contains("f" + SECRET), "the token is logged"));

      report(nodes.get(0), "whole.zip").orFail();
      assertWhole(read("whole.zip"));
      assertTrue(report(nodes.get(0), "whole.zip").err().contains("exists already"));

      nodes.get(1).ask("pause").orFail();
      nodes.get(2).powerOff();
      nodes.get(1).killEtcd();
      Commands.Result partial = report(nodes.get(0), "partial.zip");

      assertEquals(1, partial.exit(), partial.err());
      assertTrue(partial.out().contains("- n-127.0.0.3: "), partial.out());
      Map<String, String> files = read("partial.zip");
      assertTrue(files.get("n-127_0_0_1/health.json").contains("\"healthy\": false"));
      assertTrue(files.containsKey("n-127_0_0_2/status.json"));
      assertTrue(files.get("nodes.json").contains("n-127.0.0.3"));
    }
  }

  private static Map<String, String> environment() {
    // etcd logs the keys of the requests that it takes for slow.
    Commands.Result help = Commands.attempt(List.of(Distribution.etcd("etcd"), "--help"));
    String flag = "warning-apply-duration";
    String slow = (help.out() + help.err()).contains("--" + flag) ? flag : "experimental-" + flag;
    int closed = Ports.free(ThreeNodes.HOSTS).client();
    return Map.of(
        "E2D_CLUSTER_TOKEN", "fzebra",
        "E2D_ALERTS_WEBHOOK", "http://me:gzebra@127.0.0.1:" + closed + "/hzebra?t=izebra",
        "E2D_ALERTS_COMMAND", "echo jzebra; exit 1",
        "E2D_AWS_SECRET_KEY", "kzebra",
        "ANYTHING", "lzebra",
        "E2D_ETCD_FLAGS", slow + "=1ns,cors=http://mzebra:80");
  }

  private static void assertWhole(Map<String, String> files) {
    Map<String, String> expected =
        Map.of(
            "status.json", "\"state\": \"running\"",
            "decisions.json", "bootstrap cluster",
            "configuration.json", "1ns",
            "history/events.jsonl", "\"kind\"",
            "log/e2d-recent.log", "applied the configuration",
            "log/etcd.log", "apply request took too long",
            "metrics/e2d.txt", "e2d_",
            "metrics/etcd.txt", "etcd_server_has_leader 1");
    for (String node : List.of("n-127_0_0_1/", "n-127_0_0_2/", "n-127_0_0_3/")) {
      expected.forEach((file, text) ->
          assertTrue(files.getOrDefault(node + file, "").contains(text), node + file));
    }
  }

  /** Runs the command in another directory than that of the nodes. */
  private Commands.Result report(Node node, String file) {
    return Commands.attempt(
        List.of(
            "sh",
            "-c",
            "cd \"$0\" && exec \"$@\"",
            dir.toString(),
            Distribution.bin("e2d"),
            "report",
            file,
            "-c",
            node.config().toString()));
  }

  private Map<String, String> read(String archive) throws IOException {
    Path file = dir.resolve(archive);
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    Map<String, String> files = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        String text = new String(zip.readAllBytes(), UTF_8);
        assertEquals(
            List.of(),
            text.lines().filter(line -> line.contains(SECRET)).toList(),
            entry.getName());
        files.put(entry.getName().substring("e2d-report/".length()), text);
      }
    }
    return files;
  }
}
