package sh.crit.e2d.etcd.restore.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.BoltWriter;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.internal.etcd.restore.DatabaseWriter;

/** Which databases the writer gets, and which are left to a temporary etcd. */
class WriterChoiceTest {
  @TempDir Path dir;

  private Path etcd(String version) throws Exception {
    RestoreBench.withScript(dir, "etcdutl", "exit 1");
    return RestoreBench.withScript(dir, "etcd", "echo 'etcd Version: " + version + "'");
  }

  private boolean isWritten(Path etcd, String storage, int valueBytes) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BoltWriter out = new BoltWriter(bytes, 4096);
    out.bucket("cluster", bucket -> bucket.put(new byte[1], new byte[valueBytes]));
    out.bucket("key", bucket -> {});
    out.bucket("lease", bucket -> {});
    out.bucket(
        "meta", bucket -> bucket.put("storageVersion".getBytes(UTF_8), storage.getBytes(UTF_8)));
    byte[] meta = out.finish();
    Path database =
        Files.write(dir.resolve("db"), ByteBuffer.wrap(bytes.toByteArray()).put(meta).array());
    try (EtcdRestorer restorer = RestoreBench.restorer(dir, etcd, path -> FreeSpace.UNKNOWN)) {
      Optional<DatabaseWriter> writer = restorer.writer(database, false, share -> {});
      writer.ifPresent(DatabaseWriter::close);
      return writer.isPresent();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "3.6.17,3.7.0,false",
    "3.6.17,3.6.0,true",
    "3.6.17,'',true",
    "3.7.4,3.6.0,true",
    "3.5.16,3.7.0,true"
  })
  void aStorageVersionThatEtcdRefusesIsLeftToIt(String etcd, String storage, boolean written)
      throws Exception {
    assertEquals(written, isWritten(etcd(etcd), storage, 0));
  }

  @Test
  void aLaterStorageVersionIsRefusedWithItsCause() throws Exception {
    Path etcd = etcd("3.6.17");
    assertFalse(isWritten(etcd, "3.7.0", 0));
    try (EtcdRestorer restorer = RestoreBench.restorer(dir, etcd, path -> FreeSpace.UNKNOWN)) {
      restorer.requireSupported("");
      restorer.requireSupported("3.6.0");
      String later = restorer.storageVersion(dir.resolve("db"));
      E2dException e = assertThrows(E2dException.class, () -> restorer.requireSupported(later));
      assertEquals(ErrorCode.ETCD_MISSING, e.code());
      assertEquals(
          "the backup is from etcd 3.7, and etcd 3.6.17 cannot start on it; download etcd 3.7 from etcd.io, and set etcd.binary to its path",
          e.getMessage());
    }
  }

  @Test
  void aMissingToolShowsBeforeAnythingIsWritten() throws Exception {
    Path etcd = etcd("3.6.17");
    Files.delete(etcd.resolve("etcdutl"));
    E2dException e = assertThrows(E2dException.class, () -> isWritten(etcd, "3.6.0", 0));
    assertEquals(ErrorCode.ETCD_MISSING, e.code());
  }

  @Test
  void theLargestValueIsTheSameWithEveryHeap() throws Exception {
    Path etcd = etcd("3.6.17");
    assertTrue(isWritten(etcd, "3.6.0", 11 << 20));
    assertFalse(isWritten(etcd, "3.6.0", (11 << 20) + 1));
  }
}
