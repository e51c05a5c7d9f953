package sh.crit.e2d.snapshot.internal.keys;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.BackupKeyFile;
import sh.crit.e2d.internal.crypto.BackupKey;
import sh.crit.e2d.internal.crypto.SnapshotCipher;

/**
 * Reads {@code snapshot.keyFile} at each use. While the file is missing or invalid, the keys of its
 * last valid content stay in use, so that backups continue. Thread-safe.
 */
final class KeyFileReader {
  private final SnapshotCipher cipher;
  private final Path file;
  private volatile List<BackupKey> keys = List.of();
  private volatile String problem = "";

  KeyFileReader(SnapshotCipher cipher, Path file) {
    this.cipher = cipher;
    this.file = file;
    read();
  }

  private void read() {
    try {
      keys = BackupKeyFile.read(file).stream().map(cipher::keyOf).toList();
      problem = "";
    } catch (IOException e) {
      problem = "snapshot.keyFile: " + e.getMessage();
    }
  }

  List<BackupKey> keys() throws E2dException {
    read();
    if (keys.isEmpty()) {
      throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "snapshot.keys", file.toString(), problem);
    }
    return keys;
  }

  /** Returns a warning if the last read has failed. */
  Optional<String> problem() {
    return Optional.of(problem)
        .filter(text -> !text.isEmpty())
        .map(text ->
            text
                + ". Until then, this node "
                + (keys.isEmpty() ? "takes no backups" : "keeps its previous keys"));
  }
}
