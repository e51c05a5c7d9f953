package sh.crit.e2d.internal.crypto;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;

/**
 * Creates the files of a cluster's own CA, and of the certificates and keys under that CA.
 *
 * <p><b>Lifecycle.</b> Stateless; also found by {@link java.util.ServiceLoader}, because it works
 * without an e2d process. <b>Threading.</b> May be called from any thread; of two concurrent calls
 * for the same directory, one fails. <b>Errors.</b> {@link E2dException} with BAD_USAGE for invalid
 * hosts, BAD_CONFIGURATION for files that do not belong together, STORAGE_UNUSABLE for files that
 * cannot be read or written; the message includes the file's name, but never a private key.
 * <b>Cancellation.</b> Not needed, as all work is local.
 */
public interface CertificateFiles {
  /**
   * Creates whichever of {@code ca}, {@code server}, {@code peer} and {@code client} are missing,
   * each as a {@code .crt} and a {@code .key} file in PEM; only the owner can read keys. Existing
   * files are never changed; an existing CA signs the new certificates. Nothing is written before
   * all existing files were read and checked.
   */
  Report init(Request request) throws E2dException;

  /**
   * A request for certificates.
   *
   * @param directory the directory of the files; created if it is missing
   * @param keys the type of new keys
   * @param hosts the host names and IP addresses for the server and peer certificates; not empty
   * @param caLife how long a new CA is valid
   * @param life how long new certificates are valid, but never longer than their CA
   */
  record Request(Path directory, KeyType keys, Set<String> hosts, Duration caLife, Duration life) {
    public Request {
      hosts = Set.copyOf(hosts);
      if (hosts.isEmpty() || life.isNegative() || life.isZero() || caLife.compareTo(life) < 0) {
        throw new IllegalArgumentException("hosts " + hosts + ", " + caLife + ", " + life);
      }
    }
  }

  /** The types of keys, in sizes that are considered safe for years. */
  enum KeyType {
    /** An ECDSA key on the curve P-256. */
    ECDSA,
    /** An RSA key of 3072 bits. */
    RSA
  }

  /**
   * The result of a request.
   *
   * @param written the new files, in the order in which they were written
   * @param kept the files that existed already
   * @param warnings problems of the files that were kept, one line each
   */
  record Report(List<Path> written, List<Path> kept, List<String> warnings) {
    public Report {
      written = List.copyOf(written);
      kept = List.copyOf(kept);
      warnings = List.copyOf(warnings);
    }
  }
}
