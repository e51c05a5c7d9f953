package sh.crit.e2d.snapshot.internal.pipeline;

import java.util.Optional;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;

/**
 * The format of a backup.
 *
 * @param family the basic format, which determines the tools that can read the backup
 * @param packing the compression. For a backup that is encrypted but not padded, it is replaced
 *     with uncompressed gzip framing, because encrypted data does not shrink
 * @param padded whether the data is compressed and padded before it is encrypted
 */
public record BackupFormat(
    Family family, boolean encrypted, CompressionSettings packing, boolean padded) {

  public enum Family {
    /** e2d's own format, with etcd's hash at the end of the database. */
    OWN,
    /** The format of e2d's Go version, without etcd's hash. */
    E2D
  }

  public BackupFormat {
    if (family == Family.E2D && packing.compression() == Compression.ZSTD) {
      throw new IllegalArgumentException("the Go version of e2d cannot read zstd");
    }
    if (padded
        && (!encrypted || family == Family.E2D || packing.compression() == Compression.NONE)) {
      throw new IllegalArgumentException("only compressed and sealed backups are padded");
    }
    if (encrypted && !padded && packing.compression() != Compression.NONE) {
      packing = CompressionSettings.GZIP_STORED;
    }
  }

  /** Returns a format in which nothing is compressed before it is encrypted. */
  public static BackupFormat unpadded(
      Family family, boolean encrypted, CompressionSettings packing) {
    return new BackupFormat(family, encrypted, packing, false);
  }

  /** Returns the compression that is applied last, after any encryption. */
  public CompressionSettings outerPacking() {
    return padded ? CompressionSettings.NONE : packing;
  }

  /** Returns the compression that is applied before the encryption. */
  CompressionSettings innerPacking() {
    return padded ? packing : CompressionSettings.NONE;
  }

  int sealVersion() {
    return padded ? SealFormat.PADDED_VERSION : seal().map(SealFormat::version).orElse(0);
  }

  public Optional<SealFormat> seal() {
    SealFormat format = family == Family.OWN ? SealFormat.SEALED : SealFormat.E2D;
    return encrypted ? Optional.of(format) : Optional.empty();
  }

  /** Whether the backup is a plain etcd snapshot, neither compressed nor encrypted. */
  boolean bare() {
    return !encrypted && packing.compression() == Compression.NONE;
  }

  boolean keepsHash() {
    return family == Family.OWN;
  }
}
