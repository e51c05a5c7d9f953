package sh.crit.e2d.snapshot.internal.pipeline;

import java.util.Optional;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.snapshot.internal.codec.Compression;

/**
 * Describes a backup object after it was completely written or read.
 *
 * @param seal the encryption format; empty if the backup is not encrypted
 * @param sealVersion the version of the encryption format; 0 if there is none or it is unknown
 * @param keyId the ID of the encryption key
 */
public record Report(
    DbDigest database,
    Stored stored,
    Compression compression,
    Optional<SealFormat> seal,
    int sealVersion,
    Optional<String> keyId) {
  /** Returns a copy of this report for a database that was derived from the same backup. */
  public Report with(DbDigest made) {
    return new Report(made, stored, compression, seal, sealVersion, keyId);
  }

  /** Returns a partial report on an object whose content was not read. */
  public static Report unread(long bytes, Compression compression, Optional<SealFormat> seal) {
    return new Report(
        DbDigest.UNKNOWN, new Stored(bytes, ""), compression, seal, 0, Optional.empty());
  }

  /** Whether the backup was compressed and padded before it was encrypted. */
  public boolean isPadded() {
    return sealVersion == SealFormat.PADDED_VERSION;
  }

  /** Whether only a newer version of e2d can decrypt the backup. */
  public boolean isOfNewerVersion() {
    return seal.filter(format -> sealVersion > format.newestVersion()).isPresent();
  }
}
