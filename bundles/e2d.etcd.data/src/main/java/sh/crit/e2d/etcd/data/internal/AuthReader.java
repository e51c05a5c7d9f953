package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.bbolt.BoltBucket;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.FileErrors;

/**
 * Reads the authentication version from a database that etcd is writing to. This number grows with
 * each change of users or roles.
 */
public final class AuthReader {
  private static final int ATTEMPTS = 200;

  /**
   * How long to wait for etcd's next write. etcd writes pending changes to its database file every
   * 100 milliseconds.
   */
  private static final Duration NEXT_WRITE = Duration.ofMillis(250);

  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final long PAUSE_MILLIS = 10;

  private record Reading(long version, long revision, long index) {}

  private AuthReader() {}

  /** Implements {@link sh.crit.e2d.internal.etcd.client.EtcdContent#authVersion(Path)}. */
  public static long version(Path database) throws E2dException {
    return read(database).version();
  }

  /**
   * Implements {@link sh.crit.e2d.internal.etcd.client.EtcdContent#authVersion(Path, long, long)}.
   */
  public static long versionAfter(Path database, long revision, long index) throws E2dException {
    long begin = System.nanoTime();
    for (long waited = 0; waited < PATIENCE.toNanos(); waited = System.nanoTime() - begin) {
      Reading now = read(database);
      if (now.revision() >= revision && (now.index() >= index || waited > NEXT_WRITE.toNanos())) {
        return now.version();
      }
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    return 0;
  }

  private static Reading read(Path database) throws E2dException {
    DatabaseReader metadata = new DatabaseReader(database);
    String problem = database + " changes too fast to be read";
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try (BoltFile file = BoltFile.open(database)) {
        Optional<BoltBucket> auth = file.root().bucket("auth");
        Optional<BoltBucket> meta = file.root().bucket("meta");
        Reading reading =
            new Reading(
                auth.isPresent() ? versionIn(auth.get()) : 0,
                metadata.revision(file.root(), meta),
                metadata.number(meta, "consistent_index"));
        if (file.isUnchanged()) {
          return reading;
        }
      } catch (CorruptDataException e) {
        // Retry: etcd may have changed or extended the file during the read.
        problem = e.getMessage();
      } catch (IOException e) {
        problem = FileErrors.fileAndReason(e);
        break;
      }
    }
    throw new E2dException(ErrorCode.STORAGE_UNUSABLE, "etcd.read", database.toString(), problem);
  }

  /**
   * Derives the version from etcd's auth revision, which begins at 1, and the enabled flag. The
   * flag is needed because the revision counts every change except enabling authentication.
   */
  private static long versionIn(BoltBucket auth) throws IOException, CorruptDataException {
    boolean enabled =
        auth.get("authEnabled").filter(flag -> flag.length == 1 && flag[0] == 1).isPresent();
    return auth.get("authRevision")
        .filter(revision -> revision.length == Long.BYTES)
        .map(revision -> 2 * ByteBuffer.wrap(revision).getLong() - (enabled ? 0 : 1))
        .orElse(0L);
  }
}
