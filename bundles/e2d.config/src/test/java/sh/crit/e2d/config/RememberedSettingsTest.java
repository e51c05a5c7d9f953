package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.internal.values.RememberedSettings;

/** Leaving a key out never weakens what a node had. */
class RememberedSettingsTest {
  private static final String KEY = "tls: {caCert: /etc/hostname, caKey: /etc/hostname}";
  private static final List<String> GIVEN =
      List.of(
          "cluster.size: 5",
          "snapshot.file: s3://b/k",
          "snapshot.s3.endpoint: https://minio:9000",
          "snapshot.encryption: true");

  @TempDir Path dir;

  private NodeMemory memory() {
    return new NodeMemory(dir.resolve("data"), List.of(dir.resolve("outside")));
  }

  private LoadResult load(String tls, List<String> lines) {
    String text =
        """
        apiVersion: e2d.crit.sh/v1beta1
        dataDir: %s
        host: 127.0.0.1
        discovery: {initialPeers: [127.0.0.2]}
        %s
        %s
        """
            .formatted(memory().dataDir(), tls, String.join("\n", lines));
    return new ConfigurationLoader(Set.of())
        .remembering(dataDir -> memory())
        .load(new ConfigurationSource.StandardInput(text), Map.of());
  }

  private Configuration start(List<String> lines) throws IOException {
    LoadResult result = load(KEY, lines);
    LoadResult.Loaded loaded =
        assertInstanceOf(LoadResult.Loaded.class, result, () -> result.problems().toString());
    new RememberedSettings(memory()).keep(loaded);
    return loaded.configuration();
  }

  @Test
  void noSequenceOfOmissionsAndLostDirectoriesWeakensANode() throws IOException {
    Configuration first = start(GIVEN);
    Random random = new Random(1);
    for (int round = 0; round < 40; round++) {
      List<String> lines = new ArrayList<>(GIVEN);
      lines.removeIf(line -> random.nextBoolean());
      if (lines.contains(GIVEN.get(1)) && !lines.contains(GIVEN.get(2))) {
        // A URL that is set decides its own settings.
        lines.add(GIVEN.get(2));
      }
      FileTree.delete(dir.resolve(List.of("data", "outside", "nothing").get(random.nextInt(3))));
      assertEquals(first, start(lines), "round " + round + " with " + lines);
    }
  }

  @Test
  void anExplicitValueReplacesTheMemory() throws IOException {
    start(GIVEN);
    start(List.of("cluster.size: 3", "snapshot.encryption: false"));
    Configuration plain = start(List.of());
    assertEquals(3, plain.requiredClusterSize());
    assertFalse(plain.get(Keys.SNAPSHOT_ENCRYPTION));
    assertEquals(Optional.of("s3://b/k"), plain.get(Keys.SNAPSHOT_FILE));

    assertEquals(Optional.empty(), start(List.of("snapshot.file: /b/k")).get(Keys.S3_ENDPOINT));
    assertEquals(List.of(), load(KEY, List.of("snapshot.file: off")).warnings());
    start(List.of("snapshot.file: off"));
    assertEquals(Optional.empty(), start(List.of()).get(Keys.SNAPSHOT_FILE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot.file: ''", "snapshot.file:", "snapshot:"})
  void anEmptyValueIsAnOmission(String line) throws IOException {
    assertEquals(start(GIVEN), start(List.of(line)));
  }

  @Test
  void theSecondStoreIsKeptWithItsS3SettingsUntilItIsOff() throws IOException {
    String first = "snapshot.file: /b/k";
    Configuration both = start(List.of(first, "snapshot.secondary: s3://far/k", GIVEN.get(2)));
    assertEquals(both, start(List.of(first)));
    assertEquals(both, start(List.of()));
    start(List.of(first, "snapshot.secondary: off"));
    assertEquals(Optional.empty(), start(List.of()).get(Keys.SNAPSHOT_SECONDARY));
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot.file: off", "snapshot.file: s3://far/k"})
  void aRememberedSecondStoreGivesWayToTheFirst(String line) throws IOException {
    start(List.of("snapshot.file: /b/k", "snapshot.secondary: s3://far/k"));
    assertEquals(List.of(), load(KEY, List.of(line)).warnings());
    assertEquals(Optional.empty(), start(List.of(line)).get(Keys.SNAPSHOT_SECONDARY));
    assertEquals(
        Optional.empty(), start(List.of("snapshot.file: /b/k")).get(Keys.SNAPSHOT_SECONDARY));
  }

  @Test
  void aDefaultIsNotRemembered() throws IOException {
    start(List.of());
    assertEquals(Set.of(Keys.CLUSTER_SIZE, Keys.SNAPSHOT_ENCRYPTION), start(List.of()).undecided());
    assertEquals(Set.of(), start(GIVEN).undecided());
  }

  @Test
  void encryptedBackupsNeedTheKeyOrAnExplicitValue() throws IOException {
    start(GIVEN);
    String problem = load("", List.of()).problems().toString();
    assertTrue(problem.contains("remembered by this node: snapshot.encryption"), problem);
    assertTrue(problem.contains("or set snapshot.encryption to false"), problem);
  }

  @Test
  void anEmptyNodeThatHasUsedTlsNeedsACommandToGoWithout() throws Exception {
    start(GIVEN);
    List<String> plain = List.of("snapshot.encryption: false");
    String problem = load("", plain).problems().get(0).message();
    assertTrue(problem.startsWith("is not set, but this node has used TLS"), problem);
    String command = problem.replaceFirst(".* run ", "");
    assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor());
    assertEquals(List.of(), load("", plain).problems());
  }

  @Test
  void aCloneDoesNotRecallItsOriginalsStore() throws IOException {
    start(GIVEN);
    for (Path copy : memory().store().copies()) {
      Files.write(
          copy,
          Stream.concat(Stream.of("other"), Files.readAllLines(copy).stream().skip(1)).toList());
    }
    assertEquals(Optional.empty(), start(List.of()).get(Keys.SNAPSHOT_FILE));
  }

  @Test
  void aMemberThatHasLostItsOwnFilesStillUsesTls() throws IOException {
    Configuration first = start(GIVEN);
    Files.createDirectory(memory().dataDir().resolve("member"));
    FileTree.delete(memory().dataDir().resolve("e2d"));
    assertEquals(first.certificates(), start(GIVEN).certificates());
  }

  @Test
  void configShowNamesTheSource() throws IOException {
    start(GIVEN);
    assertEquals(
        new Setting("cluster.size", "5", "remembered by this node"),
        Setting.of((LoadResult.Loaded) load(KEY, List.of()), Keys.CLUSTER_SIZE));
  }
}
