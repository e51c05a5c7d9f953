package sh.crit.e2d.snapshot.internal.testing;

import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.keys.KeyRing;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;

/** Creates chunk stores that spool to the system's temporary directory. */
public final class TestChunks {
  private TestChunks() {}

  public static ChunkStore store(SnapshotCipher cipher, Optional<Path> caKey, boolean encrypted) {
    return new ChunkStore(
        KeyRing.of(cipher, caKey),
        BackupFormat.unpadded(BackupFormat.Family.OWN, encrypted, CompressionSettings.NONE),
        Path.of(System.getProperty("java.io.tmpdir")));
  }
}
