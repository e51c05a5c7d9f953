package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;

/** What happens to an object at the published name. Backups are made in any case. */
class PublishedTest {
  private static final BackupFormat GO =
      BackupFormat.unpadded(
          BackupFormat.Family.E2D, true, new CompressionSettings(Compression.GZIP, 6));

  @TempDir Path dir;
  private Bench bench;

  @BeforeEach
  void begin() {
    bench = new Bench(dir);
  }

  private byte[] published() throws Exception {
    return Files.readAllBytes(bench.newest());
  }

  private byte[] stored(BackupView backup) throws Exception {
    return Files.readAllBytes(Path.of(java.net.URI.create(backup.url())));
  }

  private List<Path> kept() throws Exception {
    try (Stream<Path> all = Files.list(bench.history())) {
      return all.filter(f -> f.toString().endsWith(".unread")).toList();
    }
  }

  private String warnings(BackupNode node) {
    return String.join("\n", node.warnings());
  }

  @Test
  void everyFormIsStoredAndReadBack() throws Exception {

    for (BackupFormat form : SampleSnapshots.forms()) {
      bench = new Bench(dir.resolve("form" + form.toString().hashCode()));
      bench.form = form;

      BackupView made = bench.backup(bench.node(), 8);
      Path to = dir.resolve("back");
      bench.node().offers().fetch(made.id(), to);
      byte[] expected = FakeEtcd.database(0xc1, 8, 8);
      assertArrayEquals(expected, Arrays.copyOf(Files.readAllBytes(to), expected.length));
      Files.delete(to);
      assertEquals(
          form.encrypted() ? Optional.of(32) : Optional.of(0), Optional.of(made.keyId().length()));
    }
  }

  @Test
  void aFileThatIsNotABackupIsKept() throws Exception {
    Files.writeString(bench.newest(), "<html>the file of somebody else</html>");
    for (boolean ordered : new boolean[] {false, true}) {
      BackupNode node = bench.node();
      bench.etcd.revision++;
      BackupView made = node.service().make(ordered, line -> {});
      assertEquals("<html>the file of somebody else</html>", Files.readString(bench.newest()));
      assertEquals(made.id(), bench.node().offers().newest().orElseThrow().id());
      assertTrue(warnings(node).contains("Set snapshot.file to another name"), warnings(node));
      assertEquals("", node.service().state().problem(), "a backup was made");
    }
  }

  /** As when a full store had no space for the next copy. */
  @Test
  void aCopyOfADeletedBackupIsReplaced() throws Exception {
    bench.backup(bench.node(), 8);
    BackupView deleted = bench.backup(bench.node(), 9);
    Files.delete(bench.history(deleted.id(), ".json"));
    Files.delete(bench.history(deleted.id(), ".db"));
    BackupNode node = bench.node();
    BackupView made = bench.backup(node, 10);

    assertArrayEquals(stored(made), published());
    assertEquals(List.of(), node.warnings());
  }

  @Test
  void anotherProgramsBackupIsReplacedByOrderAndKeptInTheHistory() throws Exception {
    byte[] foreign = SampleSnapshots.backup(GO, bench.etcd.snapshotBytes());
    Files.write(bench.newest(), foreign);
    BackupNode node = bench.node();
    BackupView made = bench.backup(node, 8);
    assertArrayEquals(foreign, published());
    assertTrue(warnings(node).contains("--replace-newer"), warnings(node));
    assertEquals(List.of("newest", made.id()), ids());

    node.service().make(true, line -> {});
    assertArrayEquals(stored(made), published());
    BackupView kept =
        bench.node().service().list().stream()
            .filter(b -> b.revision() == 0)
            .findFirst()
            .orElseThrow();
    assertArrayEquals(foreign, stored(kept));
    assertEquals(kept.id(), bench.node().service().verify(kept.id(), line -> {}).id());
    assertEquals("", warnings(node));
  }

  private List<String> ids() throws Exception {
    return bench.node().service().list().stream().map(BackupView::id).toList();
  }

  @Test
  void theBackupThatTheClusterWasRestoredFromIsReplaced() throws Exception {
    Files.write(bench.newest(), FakeEtcd.database(0xc0, 5, 8));
    String id = bench.node().offers().newest().orElseThrow().id();
    bench.etcd.keys.put("/_e2d/snapshot", "{\"backup\":\"" + id + "\",\"revision\":5}");
    BackupView made = bench.backup(bench.node(), 8);
    assertArrayEquals(stored(made), published());
    assertEquals(2, ids().size());
  }

  @Test
  void aDamagedPublishedCopyIsKeptAsideAndReplaced() throws Exception {
    bench.backup(bench.node(), 7);
    byte[] damaged = published();
    damaged[damaged.length / 2] ^= 1;
    for (byte[] harmed : List.of(damaged, Arrays.copyOf(damaged, 100), new byte[damaged.length])) {
      Files.write(bench.newest(), harmed);
      BackupNode node = bench.node();
      BackupView made = bench.backup(node, bench.etcd.revision + 1);
      assertArrayEquals(stored(made), published());
      assertTrue(
          kept().stream().anyMatch(f -> Arrays.equals(harmed, read(f))), () -> "" + harmed.length);
      assertTrue(warnings(node).contains("could not be read"), warnings(node));
    }
    bench.timing.pass(Duration.ofDays(400));
    bench.backup(bench.node(), 99);
    assertEquals(3, kept().size(), "never deleted");
    Files.write(bench.newest(), new byte[0]);
    assertArrayEquals(stored(bench.backup(bench.node(), 100)), published());
    assertEquals(3, kept().size(), "nothing to keep");
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (java.io.IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void anObjectWithAnotherKeyIsKeptWhenItIsReplacedByOrder() throws Exception {
    BackupFormat sealed =
        BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    byte[] foreign = SampleSnapshots.backup(sealed, bench.etcd.snapshotBytes());
    Files.write(bench.newest(), foreign);
    bench.caKey = SampleSnapshots.OTHER_KEY;
    BackupNode node = bench.node();
    BackupView made = bench.backup(node, 8);
    assertArrayEquals(foreign, published());
    assertTrue(warnings(node).contains("caKey"), warnings(node));
    node.service().make(true, line -> {});
    assertArrayEquals(stored(made), published());
    assertArrayEquals(foreign, read(kept().get(0)));
  }
}
