package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

class FileSourceTest {
  @TempDir Path directory;

  private String problem(Path file) {
    LoadResult result = Loading.loader().load(new ConfigurationSource.File(file), Map.of());
    E2dException thrown = Loading.thrown(result);
    assertEquals(ErrorCode.BAD_CONFIGURATION, thrown.code());
    assertEquals(2, thrown.code().exitCode());
    assertFalse(result.problems().isEmpty());
    return thrown.getMessage();
  }

  @Test
  void namesTheFileInEveryLine() throws IOException {
    Path file = Files.writeString(directory.resolve("e2d.yaml"), "name: a\nhots: b\nkind: C\n");
    assertEquals(file + ":3: kind: C is not known; write Configuration", problem(file));
    Files.writeString(file, "hots: b\ndataDir: /\n");
    assertEquals(
        file
            + ":1: hots: is not a known key; did you mean host?\n"
            + file
            + ":2: dataDir: / is the root directory; write another directory",
        problem(file));
  }

  @Test
  void aRootPasswordIsOneLineAndTheOnlyLogin() throws IOException {
    Path file = Files.writeString(directory.resolve("e2d.yaml"), "etcd: {rootPasswordFile: pw}\n");
    assertTrue(problem(file).contains("pw is unusable: No such file"), problem(file));
    for (String text : List.of("", "\n", "hush\nhush", "hush".repeat(19))) {
      Files.writeString(directory.resolve("pw"), text);
      assertTrue(problem(file).contains("must hold one line"), problem(file));
      assertFalse(problem(file).contains("hush"));
    }
    Files.writeString(directory.resolve("pw"), "hush\r\n");
    assertEquals(List.of(), warnings(file));
    Files.writeString(file, "etcd: {rootPasswordFile: pw, user: a, password: b}\n");
    assertTrue(problem(file).contains("remove etcd.user"), problem(file));
  }

  @Test
  void warnsOfAPasswordThatEveryUserCanRead() throws IOException {
    Path file =
        Files.writeString(directory.resolve("e2d.yaml"), "etcd: {user: e2d, password: secret}\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    assertEquals(
        List.of(
            file
                + ":1: etcd.password: can be read by every user of this machine; give the file to"
                + " the group of the user that e2d runs as and chmod 640 it, or set"
                + " E2D_ETCD_PASSWORD"),
        warnings(file));

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertEquals(List.of(), warnings(file));
  }

  @Test
  void warnsOfAReceiverOfAlertsThatEveryUserCanRead() throws IOException {
    Path file = directory.resolve("e2d.yaml");
    String yaml = "apiVersion: e2d.crit.sh/v1beta1\nalerts:\n  webhook: %s\n  command: '%s'\n";
    Files.writeString(file, yaml.formatted("https://127.0.0.1/secret", "notify --key secret"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    String words =
        ": can be read by every user of this machine; give the file to the group of the user that"
            + " e2d runs as and chmod 640 it, or set ";
    assertEquals(
        List.of(
            file + ":3: alerts.webhook" + words + "E2D_ALERTS_WEBHOOK",
            file + ":4: alerts.command" + words + "E2D_ALERTS_COMMAND"),
        warnings(file));

    Files.writeString(file, yaml.formatted("off", ""));
    assertEquals(List.of(), warnings(file));
  }

  private static List<String> warnings(Path file) {
    return Loading.lines(withFile(Set.of()).load(source(file), Map.of()).warnings());
  }

  @Test
  void reportsAMissingFile() {
    Path file = directory.resolve("none.yaml");
    assertEquals(
        file
            + ": does not exist; create it, or select another one with -c, which bin/start"
            + " remembers; use -c /dev/null for the defaults",
        problem(file));
  }

  /** The suggestion in the message must work. */
  @Test
  void nullDeviceMeansTheDefaults() throws E2dException {
    LoadResult result =
        Loading.loader().load(new ConfigurationSource.File(Path.of("/dev/null")), Map.of());
    assertEquals(Loading.valid(""), result.configuration());
  }

  @Test
  void refusesADirectory() {
    assertEquals(directory + ": is a directory; write the path of a YAML file", problem(directory));
  }

  @Test
  void reportsAnUnreadableFile() throws IOException {
    Path file = Files.writeString(directory.resolve("e2d.yaml"), "name: a\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("---------"));
    assumeFalse(Files.isReadable(file), "the superuser may read everything");
    assertEquals(
        file + ": is not readable for this user; give the user read permission", problem(file));
  }

  @Test
  void refusesTextThatIsNotUtf8() throws IOException {
    Path file = Files.write(directory.resolve("e2d.yaml"), new byte[] {'\n', 'n', (byte) 0xff});
    assertEquals(
        file + ":2: has a character that is not in UTF-8; save the file as UTF-8", problem(file));
  }

  @Test
  void refusesAFileThatIsTooLong() {
    assertEquals(
        "/dev/zero: is longer than 1 MiB; a configuration needs a few hundred lines at most",
        problem(Path.of("/dev/zero")));
  }

  @Test
  void brokenFileHidesMistakesOfTheEnvironment() throws IOException {
    Path file = Files.writeString(directory.resolve("e2d.yaml"), "name: [\n");
    LoadResult result =
        Loading.loader()
            .load(new ConfigurationSource.File(file), Map.of("E2D_REQUIRED_CLUSTER_SIZE", "9"));
    assertEquals(1, result.problems().size());
  }

  @Test
  void relativePathCountsFromTheDirectoryOfTheFile() throws IOException {
    Path file = Files.writeString(directory.resolve("e2d.yaml"), "dataDir: ../data\n");
    LoadResult result = Loading.loader().load(new ConfigurationSource.File(file), Map.of());
    assertTrue(result instanceof LoadResult.Loaded, () -> "refused: " + result.problems());
    assertEquals(
        Optional.of(directory.resolveSibling("data")), dataDir("dataDir: ../data\n", Map.of()));
  }

  @Test
  void pathsWithinOtherKeysAreReadAlike() throws IOException {
    Path peers = directory.resolve("peers.txt");
    String yaml = "discovery: {type: file, matches: {path: %s}}\n";
    Path file = Files.writeString(directory.resolve("e2d.yaml"), yaml.formatted("peers.txt"));
    String key = file + ":1: discovery.matches.path: ";
    assertEquals(
        List.of(key + peers + " does not exist; create it, or write another path"), warnings(file));
    Files.writeString(peers, "10.0.0.1\n");
    assertEquals(List.of(), warnings(file));
    LoadResult read = withFile(Set.of("file;needs=path")).load(source(file), Map.of());
    assertEquals(
        Map.of("path", peers.toString()),
        ((LoadResult.Loaded) read).configuration().get(Keys.DISCOVERY_MATCHES));

    Files.writeString(file, yaml.formatted("~/peers.txt"));
    assertTrue(
        Loading.lines(withFile(Set.of("file;needs=path")).load(source(file), Map.of()).problems())
            .get(0)
            .startsWith(key + "~/peers.txt begins with ~, which only a shell understands"));
    LoadResult borne = withFile(Set.of()).load(source(file), Map.of());
    assertEquals(List.of(), borne.problems(), "a node with data starts");
  }

  private static ConfigurationLoader withFile(Set<String> types) {
    return Loading.loader().with(types, scheme -> true, "");
  }

  private static ConfigurationSource source(Path file) {
    return new ConfigurationSource.File(file);
  }

  @Test
  void refusesAPathWithATilde() throws IOException {
    Path file = Files.writeString(directory.resolve("e2d.yaml"), "dataDir: ~/data\n");
    assertEquals(
        file
            + ":1: dataDir: ~/data begins with ~, which only a shell understands; write "
            + System.getProperty("user.home")
            + "/data",
        problem(file));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "dataDir: /d\nrequiredClusterSise: 3\n",
        "requiredClusterSize: 2\ndataDir: /d\n",
        "dataDir: /d\ncaKey: /nowhere/ca.key\ncaCert: /nowhere/ca.crt\n",
        "dataDir: /d # here\nname: [a\n",
        "dataDir: \"/d\"\n\tname: a\n",
      })
  void theDataDirectoryIsFoundDespiteOtherMistakes(String yaml) throws IOException {
    assertEquals(Optional.of(Path.of("/d")), dataDir(yaml, Map.of("E2D_DATA_DIR", "/other")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "dataDri: /d\n",
        "dataDir: d\n---\n",
        "dataDir: /d\ndataDir: /e\n",
        "dataDir: [/d]\n",
        "dataDir: /d\ndataDir: /e\nname: [a\n",
        "kind: Cluster\n",
      })
  void noDataDirectoryIsGuessed(String yaml) throws IOException {
    assertEquals(Optional.empty(), dataDir(yaml, Map.of("E2D_DATA_DIR", "/other")));
  }

  @Test
  void environmentNamesTheDataDirectoryIfTheFileDoesNot() throws IOException {
    Map<String, String> environment = Map.of("E2D_DATA_DIR", "/d", "E2D_HOST", "http://no");
    assertEquals(Optional.of(Path.of("/d")), dataDir("name: a\n", environment));
    assertEquals(Optional.empty(), dataDir("name: a\n", Map.of("E2D_DATA_DIR", "d")));
  }

  private Optional<Path> dataDir(String yaml, Map<String, String> environment) throws IOException {
    Path file = Files.writeString(directory.resolve("e2d.yaml"), yaml);
    return Loading.loader().dataDir(new ConfigurationSource.File(file), environment);
  }
}
