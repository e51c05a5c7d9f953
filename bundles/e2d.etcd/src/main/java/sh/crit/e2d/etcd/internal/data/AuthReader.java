package sh.crit.e2d.etcd.internal.data;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.data.bbolt.BoltBucket;
import sh.crit.e2d.etcd.internal.data.bbolt.BoltFile;
import sh.crit.e2d.files.FileErrors;

/** Reads how often users and roles were changed, from a database that etcd is writing to. */
public final class AuthReader {
  private static final int ATTEMPTS = 200;

  private AuthReader() {}

  /** Implements {@link sh.crit.e2d.spi.etcd.EtcdContent#authVersion}. */
  public static long version(Path database) throws E2dException {
    String problem = database + " changes too fast to be read";
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try (BoltFile file = BoltFile.open(database)) {
        Optional<BoltBucket> auth = file.root().bucket("auth");
        long version = auth.isPresent() ? versionIn(auth.get()) : 0;
        if (file.isUnchanged()) {
          return version;
        }
      } catch (CorruptDataException e) {
        // The file may have grown or changed under the reader.
        problem = e.getMessage();
      } catch (IOException e) {
        problem = FileErrors.fileAndReason(e);
        break;
      }
    }
    throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "etcd.read", database.toString(), problem);
  }

  /** The revision begins at 1, and counts every change except that authentication is enabled. */
  private static long versionIn(BoltBucket auth) throws IOException, CorruptDataException {
    boolean enabled =
        auth.get("authEnabled").filter(flag -> flag.length == 1 && flag[0] == 1).isPresent();
    return auth.get("authRevision")
        .filter(revision -> revision.length == Long.BYTES)
        .map(revision -> 2 * ByteBuffer.wrap(revision).getLong() - (enabled ? 0 : 1))
        .orElse(0L);
  }
}
