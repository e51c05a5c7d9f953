package sh.crit.e2d.recoverybundle.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/** The destination of a recovery bundle. */
interface BundleTarget {
  /**
   * A recovery bundle that was written and read back.
   *
   * @param size the size in bytes
   */
  record Written(String url, long size) {}

  /** Writes the bundle and reads it back. Leaves nothing behind after a failure. */
  Written put(BundleWriter bundle, String passphrase, Consumer<String> progress)
      throws E2dException;

  /**
   * Reads a recovery bundle back. The OpenPGP integrity check proves that it is complete and
   * unchanged.
   */
  static void verify(InputStream in, String source, BundleWriter written, String passphrase)
      throws IOException, E2dException {
    if (!BundleReader.verify(in, source, passphrase).description().equals(written.description())) {
      throw BundleErrors.of(
          ErrorCode.SNAPSHOT_DAMAGED, source, source + " is not the bundle that was written");
    }
  }
}
