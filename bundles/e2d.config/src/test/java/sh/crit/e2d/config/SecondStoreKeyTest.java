package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;
import sh.crit.e2d.config.internal.values.SlowFiles;

/** The key {@code snapshot.secondary}. */
class SecondStoreKeyTest {
  private static final String HEADER = "apiVersion: e2d.crit.sh/v1beta1\n";
  private static final String SPACE = "https://fra1.digitaloceanspaces.com/space/etcd";
  private static final String MINIO = "snapshot.s3.endpoint: https://minio:9000";

  @TempDir Path dir;

  private String yaml(String first, String second, String more) {
    return (HEADER + "dataDir: DIR/data%nsnapshot.file: '%s'%nsnapshot.secondary: '%s'%n%s%n")
        .formatted(first, second, more)
        .replace("DIR", dir.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | s3://far/etcd | '' | needs a first store",
        "off | s3://far/etcd | '' | needs a first store",
        "s3://near/etcd.snapshot | S3://near | '' | is the same store as snapshot.file",
        "s3://near/e | s3://near/e?endpoint=https://minio:9000/ | "
            + MINIO
            + " | is the same store",
        "DIR/real/etcd.snapshot | file://DIR/link/ | '' | is the same store as snapshot.file",
        "s3://near/e | s3://far/e | snapshot.restoreFrom: s3://far/e | as snapshot.restoreFrom",
        "s3://near/e | s3://far/e | follow: s3://far/e | is the same store as follow",
        "s3://near/e | far | '' | is not a URL",
        "s3://near/e | ftp://far/e | '' | has a scheme that no installed storage supports"
      })
  void isRefusedInOneLine(String first, String second, String more, String words)
      throws IOException {
    Files.createSymbolicLink(dir.resolve("link"), Files.createDirectory(dir.resolve("real")));
    List<String> problems = Loading.problems(yaml(first, second, more), Map.of());
    assertEquals(1, problems.size(), problems.toString());
    assertTrue(problems.get(0).contains("snapshot.secondary: "), problems.get(0));
    assertTrue(problems.get(0).contains(words), problems.get(0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DIR/file/etcd | is not a directory that this user can write to",
        "s3://Far/etcd | has no valid bucket name",
        "https://fra1.digitaloceanspaces.com | has no valid bucket name",
        "s3://far//etcd | must not have an empty segment",
        "s3://far/etcd?endpoint=minio:9000 | invalid or duplicate endpoint",
        "s3://far/etcd?pathStyle=yes | invalid or duplicate pathStyle",
        "s3://far/etcd?caCert=DIR/missing | which this user cannot read"
      })
  void anUnusableOneIsRefusedOnlyWhenItIsSet(String second, String words) throws IOException {
    Files.createFile(dir.resolve("file"));
    LoadResult.Loaded without = Loading.loaded(yaml("s3://near/e", "", ""), Map.of());
    LoadResult.Loaded with = Loading.loaded(yaml("s3://near/e", second, ""), Map.of());
    Preflight machine = new Preflight(Optional.empty(), Map.of("PATH", ""));
    List<Key<?>> key = List.of(Keys.SNAPSHOT_SECONDARY);

    String refused =
        aboutKey(machine.checkChange(Optional.of(without), with, key, dir).problems()).toString();
    assertTrue(refused.contains(words), refused);

    Preflight.Report start = machine.check(with);
    assertEquals(List.of(), aboutKey(start.problems()));
    assertTrue(start.warnings().toString().contains(words), start.warnings().toString());
    assertEquals(
        List.of(),
        aboutKey(machine.checkChange(Optional.of(with), with, List.of(Keys.ZONE), dir).problems()));
  }

  private static List<ConfigurationProblem> aboutKey(List<ConfigurationProblem> all) {
    return all.stream().filter(each -> each.isAbout(List.of(Keys.SNAPSHOT_SECONDARY))).toList();
  }

  @Test
  void aDirectoryThatHangsIsNotAwaited() {
    CompletableFuture<String> answer = new CompletableFuture<>();
    assertEquals("late", SlowFiles.within(Duration.ofMillis(10), answer::join, "late"));
    answer.complete("");
  }

  @ParameterizedTest
  @CsvSource({"/backups/etcd", SPACE, "s3://near/etcd?profile=near"})
  void theS3KeysApplyToItWhateverTheFirstStoreIs(String first) {
    LoadResult.Loaded loaded =
        Loading.loaded(yaml(first, "s3://far/etcd", MINIO + "\nsnapshot.s3.region: eu"), Map.of());
    Map<String, Object> s3 =
        ConfigAdminProperties.of(loaded.configuration()).get("sh.crit.e2d.storage.s3");
    assertEquals(List.of(), loaded.warnings());
    assertEquals("https://minio:9000", s3.get("endpoint"));
    assertEquals("", s3.get("spacesEndpoint"));
  }

  @Test
  void aCompanionHasItToo() {
    Configuration read =
        Loading.valid(
            yaml("s3://near/e", "s3://far/e", "companion.endpoints: [http://10.0.0.1:1]"));
    assertEquals(
        "s3://far/e", ConfigAdminProperties.of(read).get("sh.crit.e2d.snapshot").get("secondary"));
  }

  @Test
  void aCommandWithoutANodeReadsOneStore() throws Exception {
    ConfigurationSource source =
        new ConfigurationSource.StandardInput(yaml(SPACE, "s3://far/etcd", MINIO));
    for (Optional<String> url : List.of(Optional.<String>empty(), Optional.of("s3://far/etcd"))) {
      Map<String, Map<String, Object>> pids =
          new StoreAccess(source, url, Optional.empty())
              .properties(dir, Map.of(), new PluginSettings(List.of()));
      assertEquals("", pids.get("sh.crit.e2d.snapshot").get("secondary"));
      assertEquals("", pids.get("sh.crit.e2d.storage.s3").get("spacesEndpoint"));
      assertEquals(
          url.isPresent() ? "https://minio:9000" : "",
          pids.get("sh.crit.e2d.storage.s3").get("endpoint"));
    }
  }
}
