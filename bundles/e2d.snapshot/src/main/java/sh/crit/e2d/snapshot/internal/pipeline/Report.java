package sh.crit.e2d.snapshot.internal.pipeline;

import java.util.Optional;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.snapshot.internal.codec.Compression;

/**
 * Describes a backup object after it was completely written or read.
 *
 * @param seal how it is encrypted, if at all
 * @param sealVersion the version of that format; 0 if it has none or is unknown
 * @param keyId the ID of the encryption key
 */
public record Report(
    DbDigest database,
    Stored stored,
    Compression compression,
    Optional<SealFormat> seal,
    int sealVersion,
    Optional<String> keyId) {
  /** Returns a report on the same object, with another database that was made from it. */
  public Report with(DbDigest made) {
    return new Report(made, stored, compression, seal, sealVersion, keyId);
  }

  /** What is known about an object that was not read. */
  public static Report unread(long bytes, Compression compression, Optional<SealFormat> seal) {
    return new Report(
        DbDigest.UNKNOWN, new Stored(bytes, ""), compression, seal, 0, Optional.empty());
  }

  /** Whether it was compressed and padded before it was encrypted. */
  public boolean isPadded() {
    return sealVersion == SealFormat.PADDED_VERSION;
  }

  /** Whether only a newer version of e2d can decrypt it. */
  public boolean isOfNewerVersion() {
    return seal.filter(format -> sealVersion > format.newestVersion()).isPresent();
  }
}
