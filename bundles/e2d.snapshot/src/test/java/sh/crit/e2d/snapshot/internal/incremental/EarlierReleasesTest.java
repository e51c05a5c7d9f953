package sh.crit.e2d.snapshot.internal.incremental;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcd.jetcd.api.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;

/**
 * Restores what the e2d processes of earlier releases have stored; see {@code stored/README.md}.
 */
@Tag("long")
class EarlierReleasesTest {
  @TempDir static Path dir;
  private static DeltaBench bench;

  @BeforeAll
  static void start() throws Exception {
    bench = new DeltaBench(dir, false);
  }

  @AfterAll
  static void stop() {
    bench.close();
  }

  private static void putIntoTheStore(Path sample) throws IOException {
    Path store = dir.resolve("store");
    FileTree.deleteGradually(store);
    try (Stream<Path> files = Files.walk(sample)) {
      for (Path file : files.toList()) {
        Files.copy(file, store.resolve(sample.relativize(file)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "7116d5c2-gzip",
        "7116d5c2-sealed",
        "9f2437a6-zstd",
        "9f2437a6-sealed",
        "be149ace-sealed",
        "7d19fb9d-sealed",
        "9ab1348d-sealed",
        "b18ea122-sealed"
      })
  void theWriterRestoresEveryKeyAndRevision(String name, @TempDir Path work) throws Exception {
    Path sample = Path.of(getClass().getResource("/stored/" + name).toURI());
    RangeResponse keys = RangeResponse.parseFrom(Files.readAllBytes(sample.resolve("keys.bin")));
    long revision = keys.getHeader().getRevision();
    putIntoTheStore(sample);

    BackupNode node = bench.node();
    Backups.Offer offer = node.offers().newest().orElseThrow();
    assertEquals(revision, offer.revision());
    assertFalse(node.offers().fetch(offer.id(), work.resolve("db")).hashed(), "an etcd made it");
    node.service().unpack(offer.id(), null, work.resolve("data"), line -> {});

    try (LiveEtcd etcd = new LiveEtcd(work)) {
      assertEquals(new LiveEtcd.State(revision, keys.getKvsList()), etcd.state());
      assertEquals(
          Long.parseLong(Files.readString(sample.resolve("hash")).strip()),
          bench.client.content().prove(etcd.url, revision, Duration.ofSeconds(20)).hash());
    }
  }
}
