package sh.crit.e2d.launcher.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.framework.TestInstallation;
import sh.crit.e2d.testkit.net.FreePorts;

/** A user's mistake causes one line and exit code 2, and changes nothing on disk. */
@Timeout(60)
class BadInputTest {
  private static final String HOST = "127.0.0.1";

  @TempDir Path dir;
  private InstallLayout layout;

  private record Result(int exit, String out, String err) {}

  @BeforeEach
  void unpack() throws IOException {
    // The program switches logging off unless it has been set up, also for the tests that follow.
    LoggerFactory.getILoggerFactory();
    TestInstallation nodeService = new TestInstallation(dir.resolve("home"));
    nodeService.bundle("static", false, false, "E2D-Discovery-Types", "static");
    layout = nodeService.layout();
  }

  private Result e2d(String... words) {
    return e2d(Map.of(), words);
  }

  private Result e2d(Map<String, String> environment, String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> variables = new HashMap<>(environment);
    variables.put("PATH", System.getProperty("e2d.etcd.dir"));
    ProcessEnvironment around =
        new ProcessEnvironment(
            layout,
            dir,
            variables,
            InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            false);
    int exit =
        new Program(around, new LibraryChecker(layout, variables), around::err).run(List.of(words));
    return new Result(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private Result run(String yaml) throws IOException {
    return run(yaml, Map.of());
  }

  private Result run(String yaml, Map<String, String> environment) throws IOException {
    Path config = Files.writeString(dir.resolve("e2d.yaml"), yaml);
    return e2d(environment, "run", "-c", config.toString());
  }

  private String base() {
    return "dataDir: %s%nhost: %s%nclientAddr: %s:%d%npeerAddr: %s:%d%ngossipAddr: %s:%d%n"
        .formatted(
            dir.resolve("data"),
            HOST,
            HOST,
            FreePorts.next(),
            HOST,
            FreePorts.next(),
            HOST,
            FreePorts.next());
  }

  private void assertRefused(Result result, String... named) {
    assertEquals(2, result.exit(), result.out() + result.err());
    assertEquals(1, result.err().lines().count(), result.err());
    for (String word : named) {
      assertTrue(result.err().contains(word), word + " is not in: " + result.err());
    }
    assertFalse(result.err().contains("\tat "), result.err());
    assertFalse(Files.exists(dir.resolve("data")), "something was written");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          'discovery: {type: acme/labels}'       | discovery.type      | acme/labels
          'etcd: {binary: /nowhere/etcd}'        | etcd.binary         | /nowhere/etcd
          caCert: /nowhere/ca.crt                | caCert              | /nowhere/ca.crt
          'name: [a'                             | e2d.yaml:7          | YAML
          """)
  void namesFileKeyAndValue(String line, String key, String value) throws IOException {
    assertRefused(run(base() + line + "\n"), dir.resolve("e2d.yaml").toString(), key, value);
  }

  @Test
  void anAddressThatIsNotOurs() throws IOException {
    String notOurs = base().replaceFirst("peerAddr: .*", "peerAddr: 192.0.2.7:2380");

    assertRefused(run(notOurs), "peerAddr", "192.0.2.7");
  }

  @Test
  void aTakenPort() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = HOST + ":" + taken.getLocalPort();

      assertRefused(
          run(base().replaceFirst("clientAddr: .*", "clientAddr: " + address)),
          "clientAddr",
          address);
    }
  }

  @Test
  void anImpossibleDataDirectory() throws IOException {
    Path file = Files.writeString(dir.resolve("file"), "");

    assertRefused(
        run(base().replaceFirst("dataDir: .*", "dataDir: " + file.resolve("data"))),
        "dataDir",
        file.toString());
  }

  @Test
  void aMissingFileAndAWrongVerb() {
    Path missing = dir.resolve("missing.yaml");

    assertRefused(e2d("run", "-c", missing.toString()), missing.toString());
    assertRefused(e2d("statsu"), "statsu", "status");
  }

  @Test
  void aMissingVerb() {
    Result result = e2d();

    assertEquals(2, result.exit());
    assertEquals("", result.out());
    assertTrue(result.err().startsWith("usage: e2d COMMAND"), result.err());
  }

  @Test
  void aPathThatOnlyAShellUnderstands() throws IOException {
    assertRefused(run(base().replaceFirst("dataDir: .*", "dataDir: ~/data")), "dataDir", "~/data");
  }

  @Test
  void aDirectoryInThePlaceOfTheControlSocket() throws IOException {
    Path socket = dir.resolve("data/e2d/control.sock");
    Files.createDirectories(socket);

    for (String verb : List.of("run", "start")) {
      Path config = Files.writeString(dir.resolve("e2d.yaml"), base());
      Result result = e2d(verb, "-c", config.toString());

      assertEquals(2, result.exit(), result.out() + result.err());
      assertTrue(
          result.err().contains("e2d: a directory is in the place of the control socket"),
          result.err());
    }
  }

  /** All that can be seen in the texts is told at once. */
  @Test
  void severalMistakesAreOneLineEach() throws IOException {
    String yaml =
        base().replaceFirst("clientAddr: .*", "clientAddr: 127.0.0.1:99999")
            + "requiredClusterSize: 2\nrequiredClusterSise: 3\nhealthCheckInterval: soon\n";

    Result result = run(yaml, Map.of("E2D_BOOTSTRAP_TIMEOUT", "never"));

    assertEquals(2, result.exit(), result.out() + result.err());
    List<String> lines = result.err().lines().toList();
    for (String told :
        List.of(
            "clientAddr: 127.0.0.1:99999 has a port",
            "requiredClusterSize: 2 is not a valid cluster size",
            "did you mean requiredClusterSize",
            "healthCheckInterval: soon is not a duration",
            "environment: E2D_BOOTSTRAP_TIMEOUT: never is not a duration")) {
      assertEquals(1, lines.stream().filter(l -> l.contains(told)).count(), result.err());
    }
    assertEquals(5, lines.size(), result.err());
  }

  /** Works without a running node, and does not contact one that may use these ports. */
  @Test
  void validatesAConfigurationBeforeItIsUsed() throws IOException {
    Path good = Files.writeString(dir.resolve("good.yaml"), base());
    Path bad = Files.writeString(dir.resolve("bad.yaml"), base() + "healthCheckTimout: 5m\n");

    Result fine = e2d("config", "validate", "-c", good.toString());
    Result wrong = e2d("config", "validate", "-c", bad.toString());
    String shown = e2d("config", "show", "-c", good.toString()).out();

    assertEquals(0, fine.exit(), fine.err());
    assertEquals(good + " is valid\n", fine.out());
    assertEquals(2, wrong.exit());
    assertTrue(wrong.err().contains("healthCheckTimeout"), wrong.err());
    assertTrue(shown.lines().anyMatch(l -> l.matches("requiredClusterSize +1 +default")), shown);
    assertTrue(shown.contains(good + ":"), shown);
  }
}
