package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** Work that must fail is refused before anything large is read. */
class EarlyRefusalTest {
  private static final int PAGES = 2000;

  @TempDir Path dir;

  private static long reads(Bench bench) {
    return bench.faults.calls.stream().filter(call -> call.startsWith("bytes of ")).count();
  }

  @ParameterizedTest
  @ValueSource(strings = {"OWN", "E2D"})
  void aCopyWithAnotherKeyOrNone(BackupFormat.Family family) throws Exception {
    Bench bench = new Bench(dir);
    bench.etcd.pages = PAGES;
    bench.form = BackupFormat.unpadded(family, true, CompressionSettings.NONE);
    BackupView made = bench.backup(bench.node(), 7);
    Bench away = new Bench(dir.resolve("away"), bench.timing);

    for (Optional<Path> key : List.of(SampleSnapshots.OTHER_KEY, Optional.<Path>empty())) {
      bench.caKey = key;
      BackupNode node = bench.node();
      node.service().list();
      bench.faults.calls.clear();
      E2dException thrown =
          assertThrows(E2dException.class, () -> node.service().copy("", away.url(), line -> {}));

      assertEquals(
          key.isPresent() ? ErrorCode.WRONG_KEY : ErrorCode.BAD_CONFIGURATION, thrown.code());
      assertTrue(thrown.getMessage().startsWith(bench.url()), thrown.getMessage());
      assertTrue(thrown.getMessage().contains("set caKey"), thrown.getMessage());
      assertTrue(thrown.getMessage().contains(made.keyId()), "names the key that is needed");
      assertTrue(reads(bench) < 20, () -> reads(bench) + " reads");
      assertEquals(Map.of(), away.files());
    }
  }

  /** Makes the catalog report this size for a database. */
  private static void pretend(Path sidecar, long bytes) throws Exception {
    String written = Files.readString(sidecar);
    String other =
        written
            .substring(0, written.lastIndexOf(','))
            .replace("\"databaseSize\": 32768", "\"databaseSize\": " + bytes);
    String check = Sha256.of(other.getBytes(StandardCharsets.UTF_8));
    Files.writeString(sidecar, other + ", \"check\": \"" + check + "\"}");
  }

  private static ErrorCode probed(Bench bench, String id, Path to) {
    return assertThrows(E2dException.class, () -> bench.node().offers().probe(id, to)).code();
  }

  /** A node only offers a backup if it could take part in its restore. */
  @Test
  void aRestoreThatThisNodeCannotJoin() throws Exception {
    Bench bench = new Bench(dir);
    bench.etcd.pages = PAGES;
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    String id = bench.backup(bench.node(), 7).id();
    Path to = dir.resolve("unpacked");
    bench.faults.calls.clear();
    bench.node().offers().probe(id, to);
    assertTrue(reads(bench) < 20, () -> reads(bench) + " reads");

    assertEquals(ErrorCode.NOT_FOUND, probed(bench, "20260101T100000Z-7-00000001", to));
    assertEquals(ErrorCode.NOT_FOUND, probed(bench, "20260101T100000Z-7-00000001@9", to));
    bench.caKey = SampleSnapshots.OTHER_KEY;
    assertEquals(ErrorCode.WRONG_KEY, probed(bench, id, to));
    bench.caKey = SampleSnapshots.KEY;
    bench.faults.failsAt = 0;
    bench.faults.forGood = true;
    assertEquals(ErrorCode.UNREACHABLE, probed(bench, id, to));
    assertTrue(Files.notExists(to));
  }

  /** It also reads only the beginning of another program's backup, or of a copy on another disk. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aProbeReadsOnlyTheBeginning(boolean ours) throws Exception {
    Bench bench = new Bench(dir);
    bench.etcd.pages = PAGES;
    if (ours) {
      bench.backup(bench.node(), 7);
      Files.delete(bench.history().resolve("newest.json"));
    } else {
      Files.write(bench.newest(), bench.etcd.snapshotBytes());
    }
    String id = bench.node().offers().newest().orElseThrow().id();
    bench.faults.calls.clear();

    bench.node().offers().probe(id, dir.resolve("unpacked"));

    assertTrue(reads(bench) < 20, () -> reads(bench) + " reads");
  }

  /** The existing data is deleted before anything is unpacked. */
  @Test
  void leftoversOfAnEarlierRestoreCountAsFreeSpace() throws Exception {
    Bench bench = new Bench(dir);
    String id = bench.backup(bench.node(), 7).id();
    long disk = dir.toFile().getUsableSpace();
    pretend(bench.history(id, ".json"), disk);
    Path to = Files.createDirectory(dir.resolve("restore"));
    assertEquals(ErrorCode.STORAGE_UNUSABLE, probed(bench, id, to));

    try (RandomAccessFile sparse = new RandomAccessFile(to.resolve("proof.db").toFile(), "rw")) {
      sparse.setLength(3 * disk);
    }

    bench.node().offers().probe(id, to);
  }

  /** The data directory needs the size of the database once more. */
  @Test
  void aRestoreWithoutSpaceForTheDataDirectory() throws Exception {
    Bench bench = new Bench(dir);
    BackupView made = bench.backup(bench.node(), 7);
    pretend(bench.history(made.id(), ".json"), dir.toFile().getUsableSpace() / 4 * 3);
    Path to = dir.resolve("unpacked");
    bench.faults.calls.clear();

    assertEquals(ErrorCode.STORAGE_UNUSABLE, probed(bench, made.id(), to));
    for (int i = 0; i < 2; i++) {
      boolean fetch = i == 0;
      E2dException thrown =
          assertThrows(
              E2dException.class,
              () -> {
                if (fetch) {
                  bench.node().offers().fetch(made.id(), to);
                } else {
                  bench.node().service().unpack("", null, to, line -> {});
                }
              });
      assertEquals(ErrorCode.STORAGE_UNUSABLE, thrown.code(), thrown.getMessage());
      assertTrue(thrown.getMessage().startsWith("not enough space to unpack"), thrown.getMessage());
      assertTrue(thrown.getMessage().contains("too little"), thrown.getMessage());
      assertTrue(Files.notExists(to));
      assertFalse(bench.faults.calls.stream().anyMatch(call -> call.matches("read.*\\.db")));
    }
  }
}
