package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.testkit.cloud.RealS3;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * One node backs up to a real S3 server, loses its disk and restores. That three nodes agree on
 * what they are offered is shown by {@link RestoreIT}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slots(2)
class LostDiskIT {
  private Path dir;
  private RealS3 server;
  private Node node;
  private int cases;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    GoBackup.makeCa(dir);
    Files.createDirectories(dir.resolve("objects/backups"));
    server = new RealS3(dir.resolve("objects"), dir.resolve("s3-server.log"));
    node = Node.of(dir.resolve("node"), Loopback.free(), ca());
    node.environment(RealS3.ENVIRONMENT);
    node.run();
    node.awaitServing(1);
    Content.fill(node);
  }

  private String ca() {
    return "caCert: %s%ncaKey: %s%ncertLife: 0%n"
        .formatted(dir.resolve("ca.crt"), dir.resolve("ca.key"));
  }

  @AfterAll
  void close() throws IOException {
    node.close();
    server.close();
  }

  /** Its disk is new, and neither the bucket's secret nor anything else had to be given again. */
  @ParameterizedTest
  @CsvSource({"s3, zstd, false", "spaces, gzip, true"})
  void everythingIsBackAfterTheLossOfTheDisk(String store, String compression, boolean encrypted)
      throws IOException {
    backUp(store, compression, encrypted);
    String before = Content.of(node);
    String cluster = node.reports("clusterId");

    node.powerOff();
    node.wipe();
    node.run();
    node.awaitServing(1);

    assertEquals(before, Content.of(node));
    assertNotEquals(cluster, node.reports("clusterId"));
    assertNoSecret();
  }

  @Test
  void anOrderlyStopStoresTheLatestChanges() throws IOException {
    String url = Files.createDirectories(dir.resolve("store")).toUri() + "etcd.snapshot";
    node.configure(
        ca() + "snapshot: {file: \"%s\", interval: 1h, deltaInterval: 5m}%n".formatted(url));
    String backup = awaitBackup(url).get("id").getAsString();
    await("the recording").until(() -> node.log().contains("recording changes after revision"));
    node.put("after", backup);

    node.stop().orFail();
    node.wipe();
    node.run();

    node.awaitServing(1);
    assertEquals(backup, node.get("after"));
  }

  private void assertNoSecret() {
    assertFalse(node.log().contains(RealS3.SECRET));
    assertFalse(node.ask("status").orFail().contains(RealS3.SECRET));
    // The running node may rename a file while the directory is read.
    List<Path> found =
        await()
            .ignoreExceptionsMatching(e ->
                e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException)
            .until(this::filesWithSecret, any -> true);
    assertEquals(List.of(), found);
  }

  private List<Path> filesWithSecret() throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(node.files().home())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(RealS3.SECRET)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private void backUp(String store, String compression, boolean encrypted) {
    String url = folder(store) + "etcd.snapshot." + cases++;
    node.configure(
        ca()
            + ("snapshot: {file: \"%s\", interval: 1h, compression: %s, encryption: %s,"
                    + " s3: {endpoint: \"%s\", pathStyle: true}}%n")
                .formatted(url, compression, encrypted, server.endpoint()));
    JsonObject made = awaitBackup(url);
    assertEquals(compression, made.get("compression").getAsString());
    assertEquals(encrypted ? "sealed" : "none", made.get("encryption").getAsString());
  }

  private String folder(String store) {
    return store.equals("s3")
        ? "s3://backups/forms/"
        : "https://fra1.digitaloceanspaces.com/backups/forms/";
  }

  /** Waits until the new configuration is in effect. */
  private JsonObject awaitBackup(String url) {
    return await(url)
        .until(
            () -> {
              Commands.Result said = node.ask("snapshot");
              return said.exit() == 0 ? said.json() : new JsonObject();
            },
            made -> made.has("url") && made.get("url").getAsString().startsWith(url));
  }
}
